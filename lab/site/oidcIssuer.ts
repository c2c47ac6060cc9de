import { generateKeyPairSync, sign } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "../lab";
import { answersInNetns, startInNetns, waitForAnswer } from "../netnsServer";
import { serverCertificate, siteCa, siteDirectory } from "./certificates";
import { INSIDE } from "./server";

/** A running OpenID Connect issuer. */
export interface OidcIssuer {
  /** For `controlPlane.oidc.issuerUrl`. */
  readonly url: string;
  /** Signs an ID token with these claims, such as `aud`, `sub` and `groups`. It is valid for an hour. */
  token(claims: object): string;
}

/**
 * Starts an issuer with discovery and keys on the lab's bridge, with a certificate of {@link siteCa}; it ends with the lab's network
 * namespace. A DNS name in `url` must be in the /etc/hosts of the control plane nodes, with the address {@link INSIDE}.
 */
export async function serveOidcIssuer(lab: Lab, url = `https://${INSIDE}:8443`): Promise<OidcIssuer> {
  const keyFile = join(await siteDirectory(lab, "oidc"), "signing.key");
  if (!existsSync(keyFile)) {
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    await writeFile(keyFile, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
  }
  const { hostname, port } = new URL(url);
  const curl = ["-fsS", "--cacert", (await siteCa(lab)).cert, "--connect-to", `::${INSIDE}:${port || 443}`];
  const discovery = `${url.replace(/\/$/, "")}/.well-known/openid-configuration`;
  const answers = (): Promise<boolean> => answersInNetns(lab, [...curl, "--noproxy", "*", discovery]);
  if (!(await answers())) {
    const { cert, key } = await serverCertificate(lab, "oidc", [hostname]);
    const server = join(__dirname, "oidcServer.ts");
    startInNetns(lab, process.execPath, ["--import", "tsx", server, url, INSIDE, cert, key, keyFile]);
    await waitForAnswer(`the OIDC issuer at ${url}`, answers);
  }
  const signingKey = await readFile(keyFile, "utf8");
  const token = (claims: object): string => {
    const now = Math.floor(Date.now() / 1000);
    const signed = [
      { alg: "RS256", typ: "JWT" },
      { iss: url, iat: now, exp: now + 3600, ...claims },
    ]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), signingKey).toString("base64url")}`;
  };
  return { url, token };
}
