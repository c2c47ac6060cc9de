import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import type { Lab } from "../lab";
import { run } from "../run";

/** Paths of a certificate and its key, in PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Makes a directory for the files of one of the site's servers, and gives its path. */
export async function siteDirectory(lab: Lab, name: string): Promise<string> {
  const directory = join(lab.dir, "site", name);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  return directory;
}

/** The site's private CA, which is made once for a lab; `pem` is for `trustedCas`. */
export async function siteCa(lab: Lab): Promise<KeyPair & { pem: string }> {
  const pair = await pairOf(lab, "ca");
  if (!existsSync(pair.cert)) await issue(pair, "the site's CA", []);
  return { ...pair, pem: await readFile(pair.cert, "utf8") };
}

/** Issues a server's certificate from {@link siteCa}, for these DNS names and addresses. */
export async function serverCertificate(
  lab: Lab,
  server: string,
  names: readonly string[],
): Promise<KeyPair> {
  const [ca, pair] = [await siteCa(lab), await pairOf(lab, server)];
  const alternatives = names.map((name) => `${isIP(name) ? "IP" : "DNS"}:${name}`).join(",");
  await issue(pair, server, [
    ...["-CA", ca.cert, "-CAkey", ca.key, "-addext", `subjectAltName=${alternatives}`],
    ...["-addext", "basicConstraints=critical,CA:FALSE"],
  ]);
  return pair;
}

async function pairOf(lab: Lab, name: string): Promise<KeyPair> {
  const directory = await siteDirectory(lab, name);
  return { cert: join(directory, "tls.crt"), key: join(directory, "tls.key") };
}

async function issue({ cert, key }: KeyPair, subject: string, more: readonly string[]): Promise<void> {
  await run("openssl", [
    ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "3650"],
    ...["-subj", `/CN=${subject}`, "-keyout", key, "-out", cert, ...more],
  ]);
}
