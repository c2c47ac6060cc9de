import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { inLabNetwork, type Lab } from "../lab";
import { answersInNetns, startInNetns, waitForAnswer } from "../netnsServer";
import { run } from "../run";
import { serverCertificate, siteCa, siteDirectory } from "./certificates";
import { INSIDE, needPrograms, type Login } from "./server";

/** Where a registry listens, and whom it lets in. */
export interface RegistryOptions {
  readonly login: Login;
  /** Default: the lab's bridge. */
  readonly address?: string;
  /** Default: 5000. */
  readonly port?: number;
  /** DNS names in its certificate; none by default. */
  readonly names?: readonly string[];
}

/** A running image registry. */
export interface Registry {
  /** "ADDRESS:PORT", as in the name of an image. */
  readonly host: string;
  /** Stores the only image of one of the bundle's archives under a name such as "hub/library/busybox" and a tag. */
  push(archive: string, name: string, tag: string): Promise<void>;
}

/** Starts Debian's docker-registry, empty, with a login and a certificate of the site's CA; it ends with the lab's network namespace. */
export async function serveRegistry(
  lab: Lab,
  { login, address = INSIDE, port = 5000, names = [] }: RegistryOptions,
): Promise<Registry> {
  await needPrograms(lab, {
    "docker-registry": "docker-registry",
    htpasswd: "apache2-utils",
    skopeo: "skopeo",
  });
  const host = `${address}:${port}`;
  const server = `registry-${address}-${port}`;
  const directory = await siteDirectory(lab, server);
  const at = (file: string): string => join(directory, file);
  const { cert, key } = await serverCertificate(lab, server, [address, ...names]);
  await rm(at("data"), { recursive: true, force: true });
  await run("htpasswd", ["-ciB", at("htpasswd"), login.user], { input: login.password });
  const config = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: at("data") } },
    http: { addr: host, tls: { certificate: cert, key } },
    auth: { htpasswd: { realm: "site", path: at("htpasswd") } },
  };
  await writeFile(at("config.yaml"), stringify(config));
  startInNetns(lab, "docker-registry", ["serve", at("config.yaml")]);
  const ca = await siteCa(lab);
  await waitForAnswer(`the registry at ${host}`, () =>
    answersInNetns(lab, [
      "-sS",
      "-o",
      "/dev/null",
      "--noproxy",
      "*",
      "--cacert",
      ca.cert,
      `https://${host}/v2/`,
    ]),
  );
  const auth = Buffer.from(`${login.user}:${login.password}`).toString("base64");
  await writeFile(at("auth.json"), JSON.stringify({ auths: { [host]: { auth } } }), { mode: 0o600 });
  const push = async (archive: string, name: string, tag: string): Promise<void> => {
    const copy = ["skopeo", "--insecure-policy", "copy", "--quiet", "--authfile", at("auth.json")];
    await run(
      "nsenter",
      inLabNetwork(lab, ...copy, `docker-archive:${archive}`, `docker://${host}/${name}:${tag}`),
      {
        env: { PATH: process.env.PATH, SSL_CERT_FILE: ca.cert },
      },
    );
  };
  return { host, push };
}
