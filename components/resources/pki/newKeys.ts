import { createPrivateKey, X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { caIds, encryptionKeyId, publicKeyIds } from "../../observe/keys";
import { CA_NAMES } from "../../spec/ownCas";
import { generationOf, type Key } from "../../spec/rotation";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { certificatesIn } from "../../spec/validators/certificates";
import type { NewKeys } from "../../steps/rotationOperations";
import { encryptionConfig } from "../controlplane/apiFiles";
import type { KeyPair } from "./certificates";
import type { Pki } from "./pki";

type Files = Record<string, pulumi.Output<string>>;

/** The keys of the config, for a rotation. In a function, as an Output would copy an object without its methods. */
export function newKeysOf(cluster: ClusterSpec, pki: Pki): pulumi.Output<() => NewKeys> {
  const pair = (name: string, { certPem, keyPem }: KeyPair): Files => ({
    [`${name}.crt`]: certPem,
    [`${name}.key`]: keyPem,
  });
  const ofMember = (host: HostSpec): Files => ({
    ...pair("server", pki.member(host).server),
    ...pair("peer", pki.member(host).peer),
    ...pair("admin", pki.etcdAdmin),
  });
  // By itself, so that a preview checks an own CA although other keys are not known yet.
  const checked = (ca: (typeof CA_NAMES)[number]) =>
    pulumi.output(pki[ca].signer).apply((signer) => {
      if (cluster.rotation?.raised.includes(ca)) requireUsable(ca, signer);
      // Without the comments and blank lines that an own CA may have, as hosts find it in their files by its text.
      return { ...signer, certPem: `${certificatesIn(signer.certPem)[0]}\n` };
    });
  const { serviceAccounts } = pki;
  const all = pulumi.output({
    signers: {
      clusterCa: checked("clusterCa"),
      frontProxyCa: checked("frontProxyCa"),
      etcdCa: checked("etcdCa"),
      serviceAccountKey: { certPem: serviceAccounts.publicPem, keyPem: serviceAccounts.keyPem },
    },
    encryptionKey: pki.laterEncryptionKeys[0] ?? "",
    etcdClient: pair("apiserver-etcd-client", pki.apiserverEtcdClient),
    members: Object.fromEntries(cluster.hosts.etcd.map((host) => [host.name, ofMember(host)])),
  });
  return all.apply(({ signers, encryptionKey, etcdClient, members }) => {
    const pairs: Partial<Record<Key, { certPem: string; keyPem: string }>> = signers;
    const ids = {
      admin: String(generationOf(cluster, "admin")),
      ...(encryptionKey !== "" && { encryptionKey: encryptionKeyId(encryptionKey) }),
      serviceAccountKey: publicKeyIds(signers.serviceAccountKey.certPem)[0],
      ...Object.fromEntries(CA_NAMES.map((ca) => [ca, caIds(signers[ca].certPem)[0]])),
    };
    return (): NewKeys => ({
      ids,
      trusted: Object.fromEntries(Object.entries(signers).map(([key, { certPem }]) => [key, certPem])),
      secretsFor: (key, { name, role }) => {
        if (role === "etcd") return members[name] ?? {};
        const signer = role === "master" ? pairs[key] : undefined;
        return { ...(signer && { [`${key}.key`]: signer.keyPem }), ...(key === "etcdCa" && etcdClient) };
      },
      encryptionConfig: (inUse, first) => {
        const wanted = encryptionKey === "" ? [] : [encryptionKey];
        return encryptionConfig([...new Set(first ? [...wanted, ...inUse] : [...inUse, ...wanted])]);
      },
    });
  });
}

/** The ids of serverAuth and clientAuth. A CA passes its own limits on to all that it signs. */
const TLS_USES = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];

/** @throws unless the hosts could sign with this CA */
export function requireUsable(
  name: string,
  { certPem, keyPem }: { certPem: string; keyPem: string },
  now = new Date(),
): void {
  const certificate = new X509Certificate(certPem);
  const fits = (): boolean => {
    try {
      return certificate.checkPrivateKey(createPrivateKey(keyPem));
    } catch {
      return false;
    }
  };
  // Node's types don't tell that it is absent without such an extension.
  const uses = (certificate.keyUsage as string[] | undefined) ?? TLS_USES;
  const problems: [boolean, string][] = [
    [certificatesIn(certPem).length > 1, "has more than one certificate"],
    [!certificate.ca, "is not the certificate of a CA"],
    [new Date(certificate.validTo) < now, `has expired on ${certificate.validTo}`],
    [
      !TLS_USES.every((use) => uses.includes(use)),
      "has an extended key usage that lacks serverAuth or clientAuth",
    ],
    [!fits(), `does not match the key in ${name}Key`],
  ];
  const [, problem] = problems.find(([found]) => found) ?? [];
  if (problem !== undefined)
    throw new pulumi.RunError(
      `ha-kubernetes:${name}Cert ${problem}, so no host has got it. Next: pulumi config set ${name}Cert < ca.crt; pulumi config set --secret ${name}Key < ca.key`,
    );
}
