/** The server of oidcIssuer.ts: `node --import tsx oidcServer.ts URL ADDRESS CERT KEY SIGNING_KEY`, the last three paths of PEM files. */
import { createPublicKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";

const [issuer = "", address = "", ...files] = process.argv.slice(2);
const [cert, key, signingKey = ""] = files.map((file) => readFileSync(file, "utf8"));
const { pathname, port } = new URL(issuer);
const base = pathname.replace(/\/$/, "");

/** @see https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderMetadata */
const documents = new Map<string | undefined, object>([
  [
    `${base}/.well-known/openid-configuration`,
    {
      issuer,
      jwks_uri: new URL(`${base}/keys`, issuer).href,
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: ["RS256"],
    },
  ],
  [
    `${base}/keys`,
    { keys: [{ ...createPublicKey(signingKey).export({ format: "jwk" }), use: "sig", alg: "RS256" }] },
  ],
]);

createServer({ cert, key }, (request, response) => {
  const document = documents.get(request.url);
  response.writeHead(document ? 200 : 404, { "content-type": "application/json" });
  response.end(JSON.stringify(document ?? {}));
}).listen(Number(port || 443), address);
