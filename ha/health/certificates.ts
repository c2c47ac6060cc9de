import { X509Certificate } from "node:crypto";
import type { Finding } from "../../components/resources/checks/findings";
import type { Certificate } from "../../components/observe/certificates";
import { CERTIFICATE_DAYS } from "../../components/resources/checks/judgeCluster";
import { fail, listed, ok, warn } from "./findings";
import type { HostFacts } from "./hostFacts";

export const CERTIFICATES_PAGE = "docs/operations/certificates.md";

const REPAIR = "ha repair certificates";

/** Remaining days of a CA below which there is a warning. Its rotation restarts every pod that uses the API, which takes planning. */
const CA_DAYS = 365;

export const isCa = ({ file }: Certificate): boolean => /\/(front-proxy-|ha-kubernetes-)?ca\.crt$/.test(file);

/** Whether a certificate has expired, or does so within a day. */
export const isExpired = ({ days }: Certificate): boolean => days < 1;

/** Whether a certificate has expired, or does so soon. */
export const isDue = (one: Certificate): boolean => one.days < (isCa(one) ? CA_DAYS : CERTIFICATE_DAYS);

/** Findings about the hosts' certificates. Those about CAs and the kubelets' kubeconfigs are left out while all is well. */
export function judgeCertificates(facts: readonly HostFacts[]): Finding[] {
  const all = facts
    .flatMap(({ host, certificates }) =>
      certificates.map((one) => ({ ...one, on: `${one.file} on ${host.name}` })),
    )
    .sort((a, b) => a.days - b.days);
  const [first] = all;
  if (!first) return [warn("certificates", "none was found on any host", CERTIFICATES_PAGE)];
  const expired = all.filter(isExpired);
  const leaf = all.find((one) => !isCa(one) && isDue(one));
  const ca = all.find((one) => isCa(one) && isDue(one) && !isExpired(one));
  const embedding = facts.filter(({ kubelet }) => kubelet === "embedded").map(({ host }) => host.name);
  const aboutCas = `read "A CA expires" in ${CERTIFICATES_PAGE}`;

  const findings: Finding[] = [];
  if (expired.length > 0) {
    const next = expired.some(isCa) ? aboutCas : REPAIR;
    findings.push(fail("certificates", `expired, or expires today: ${expiredFiles(facts)}`, next));
  } else if (leaf) {
    findings.push(warn("certificates", `${leaf.on} expires in ${leaf.days} days`, REPAIR));
  } else {
    const count = `${all.length} on ${facts.filter(({ certificates }) => certificates.length > 0).length} hosts`;
    findings.push(ok("certificates", `${count}, the first to expire in ${first.days} days: ${first.on}`));
  }
  if (ca) findings.push(warn("ca", `${ca.on} expires in ${ca.days} days, and the cluster with it`, aboutCas));
  if (embedding.length > 0) {
    const seen = `kubelet.conf of ${listed(embedding)} embeds a certificate that nothing renews; once it has expired, the kubelet can't start`;
    findings.push(warn("kubelets", seen, REPAIR));
  }
  return findings;
}

/** The expired files, once for all hosts that have the same ones. */
function expiredFiles(facts: readonly HostFacts[]): string {
  const hostsByFiles = new Map<string, string[]>();
  for (const { host, certificates } of facts) {
    const files = listed(certificates.filter(isExpired).map(({ file }) => file));
    if (files !== "") hostsByFiles.set(files, [...(hostsByFiles.get(files) ?? []), host.name]);
  }
  return [...hostsByFiles].map(([files, names]) => `${files} on ${listed(names)}`).join("; ");
}

/** A warning if the certificate in the stack's kubeconfig is due. It is in Pulumi's state, so only `up` can renew it. */
export function judgeKubeconfig(kubeconfig: string, now = Date.now()): Finding[] {
  const [, data] = /client-certificate-data:\s*([\w+/=]+)/.exec(kubeconfig) ?? [];
  if (data === undefined) return [];
  const days = Math.floor(
    (Date.parse(new X509Certificate(Buffer.from(data, "base64")).validTo) - now) / 86_400_000,
  );
  if (days >= CERTIFICATE_DAYS) return [];
  return [
    warn(
      "kubeconfig",
      `the certificate in the stack's kubeconfig ${days < 0 ? "has expired" : `expires in ${days} days`}`,
      "pulumi up, without --refresh; then: pulumi stack output --show-secrets kubeconfig >kubeconfig",
    ),
  ];
}
