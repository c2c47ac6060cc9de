import { X509Certificate } from "node:crypto";
import { showValue, type Problem } from "./problems";

/** The cluster's CAs, by the beginning of their config keys. */
export const CA_NAMES = ["clusterCa", "frontProxyCa", "etcdCa"] as const;

/** The config keys of a CA, as messages and `ClusterSpec.caFingerprints` name them. */
export function caPath(name: string): string {
  return `ha-kubernetes:${name}Cert (with ${name}Key)`;
}

/** The operator's own CAs, certificates in PEM; undefined for a CA that the package makes. */
export type OwnCas = Readonly<Record<(typeof CA_NAMES)[number], { readonly certPem: string } | undefined>>;

/**
 * Fingerprints of the operator's own CAs by their config keys, each as `openssl x509 -noout -fingerprint -sha256` prints it,
 * or "none" for a CA that the package makes; and the CAs whose text is no certificate.
 */
export function caFingerprints(cas: OwnCas): { fingerprints: Record<string, string>; problems: Problem[] } {
  const fingerprints: Record<string, string> = {};
  const problems: Problem[] = [];
  for (const [name, ca] of Object.entries(cas)) {
    try {
      // A certificate whose key is missing in the config is not used.
      fingerprints[caPath(name)] = ca ? `sha256 ${new X509Certificate(ca.certPem).fingerprint256}` : "none";
    } catch {
      problems.push({
        path: `ha-kubernetes:${name}Cert`,
        value: showValue(ca?.certPem),
        message: "is not a certificate in PEM",
        cure: `pulumi config set ${name}Cert < ca.crt`,
      });
    }
  }
  return { fingerprints, problems };
}
