/** Which keys the hosts trust and sign with. A rotation stores no other progress. */
import { createHash, createPublicKey, X509Certificate } from "node:crypto";
import { join } from "node:path";
import { seenIn } from "../host/advisedError";
import { callerOf } from "../host/oneOff";
import type { Remote } from "../host/remote";
import { GENERATIONS_FILE, generationsIn, type Generations, type Key } from "../spec/rotation";
import { certificatesIn } from "../spec/validators/certificates";
import { reconnecting } from "./hosts";
import type { Held, HostKeys, HostStage } from "./keyFacts";

const call = callerOf([join(__dirname, "scripts/keys.sh")]);

/** Asks a host for its keys. One that has not joined has none. */
export async function keysOn(remote: Remote): Promise<HostKeys> {
  const { name, role } = remote.host;
  try {
    return { name, keys: keysIn(await reconnecting(remote, call(remote, "tell_keys", role))) };
  } catch (error) {
    return { name, keys: {}, problem: seenIn(error).split("\n").at(-1) };
  }
}

/** By host, the counters of the keys with which these control plane nodes sign; none of one that does not answer. */
export async function generationsOn(remotes: readonly Remote[]): Promise<Map<string, Generations>> {
  const ask = async (remote: Remote): Promise<[string, Generations]> => [
    remote.host.name,
    generationsIn(await remote.run(`cat ${GENERATIONS_FILE} 2>/dev/null || true`).catch(() => "")),
  ];
  return new Map(await Promise.all(remotes.map(ask)));
}

/** Ids of the keys under which etcd has Secrets. @param remote a control plane node @param address of a healthy member */
export async function keysOfSecrets(remote: Remote, address: string): Promise<string[]> {
  const names = await call(remote, "secret_prefixes", address);
  return [...new Set(names.split("\n").filter(Boolean))].map((name) => name.replace(/^key-/, ""));
}

/** Ids of the certificates in a text. */
export function caIds(pem: string): string[] {
  return certificatesIn(pem).map((one) => idOf(new X509Certificate(one).raw));
}

/** Ids of the public keys in a text. Kubernetes names a key by the same checksum. */
export function publicKeyIds(pem: string): string[] {
  const keys = pem.match(/-----BEGIN PUBLIC KEY-----[^]*?-----END PUBLIC KEY-----/g) ?? [];
  return keys.map((one) => idOf(createPublicKey(one).export({ type: "spki", format: "der" })));
}

/** Id of a key that encrypts Secrets, as in its name. */
export function encryptionKeyId(key: string): string {
  return idOf(key).slice(0, 8);
}

/** Id of the key that has signed a token; "unknown" for one so old that its header names none. */
export function signerOfToken(token: string): string {
  const header = Buffer.from(token.split(".")[0] ?? "", "base64url").toString();
  const [, kid] = /"kid":"([\w-]+)"/.exec(header) ?? [];
  return kid === undefined ? "unknown" : Buffer.from(kid, "base64url").toString("hex").slice(0, 16);
}

/** Reads what `tell_keys` prints. */
export function keysIn(output: string): HostKeys["keys"] {
  const facts = new Map(
    output.split(/^=== /m).map((part) => [part.split("\n", 1)[0], part.slice(part.indexOf("\n") + 1)]),
  );
  const fact = (name: string): string => facts.get(name) ?? "";
  const lines = (name: string): string[] => fact(name).split("\n").filter(Boolean);
  const generations = generationsIn(fact("generations"));
  const issuers = (ca: string): string[] => {
    const trusted = certificatesIn(fact(ca));
    return certificatesIn(fact(`${ca}.leaves`)).flatMap((pem) => {
      const leaf = new X509Certificate(pem);
      return caIds(trusted.find((one) => leaf.verify(new X509Certificate(one).publicKey)) ?? "");
    });
  };
  const admin = certificatesIn(fact("admin")).map(
    (pem) => /:admins:(\d+)/.exec(new X509Certificate(pem).subject)?.[1] ?? "0",
  );
  const seen: Record<Key, Pick<Held, "trusted" | "uses" | "limited">> = {
    admin: { trusted: admin, uses: [] },
    encryptionKey: { trusted: lines("encryptionKey"), uses: [] },
    serviceAccountKey: {
      trusted: publicKeyIds(fact("serviceAccountKey")),
      uses: lines("tokens").map(signerOfToken),
    },
    clusterCa: {
      trusted: caIds(fact("clusterCa")),
      uses: issuers("clusterCa"),
      ...(fact("limits").includes("pathlen:0") && { limited: true }),
    },
    frontProxyCa: { trusted: caIds(fact("frontProxyCa")), uses: [] },
    etcdCa: { trusted: caIds(fact("etcdCa")), uses: issuers("etcdCa") },
  };
  return Object.fromEntries(
    (Object.entries(seen) as [Key, (typeof seen)[Key]][])
      .filter(([, { trusted, uses }]) => trusted.length + uses.length > 0)
      .map(([key, held]) => {
        const note = new RegExp(`/${key}:(\\w+)$`, "m").exec(fact("stages"))?.[1] as
          | HostStage
          | "done"
          | undefined;
        return [key, { ...held, generation: generations[key] ?? 0, ...(note && { stage: note }) }];
      }),
  );
}

function idOf(data: Buffer | string): string {
  return createHash("sha256").update(data).digest("hex").slice(0, 16);
}
