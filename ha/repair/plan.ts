import { AdvisedError } from "../../components/host/advisedError";
import type { Topology } from "../../components/spec/types";
import { CERTIFICATES_PAGE, isCa, isDue, isExpired } from "../health/certificates";
import type { HostFacts } from "../health/hostFacts";

const KUBELET_CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem";
export const KUBELET_SERVING = "/var/lib/kubelet/pki/kubelet-server-current.pem";

/** A certificate that kubeadm does not renew, with the CA that has issued it. */
export interface Leaf {
  readonly file: string;
  readonly ca: "ca" | "etcd/ca";
}

/** What a host needs besides the renewal of kubeadm's certificates. */
export interface HostRepair {
  /** Certificates to sign again. */
  readonly leaves: readonly Leaf[];
  /**
   * `issue`: the kubelet gets a new client certificate, and restarts. `restart`: it only restarts, with its rotating file, and then asks for a
   * serving certificate itself if it needs one.
   */
  readonly kubelet?: "issue" | "restart";
}

/** What to do about the certificates of a host that `ha health` fails or warns of. Its role decides what it may get, whatever files it has. */
export function planRepair({ host, certificates, kubelet }: HostFacts, topology: Topology): HostRepair {
  const due = (file: string): boolean => certificates.some((one) => one.file === file && isDue(one));
  const own: Leaf[] = [];
  if (host.role === "master") own.push({ file: "/etc/kubernetes/pki/component.crt", ca: "ca" });
  if (topology === "external" && host.role === "master")
    own.push({ file: "/etc/kubernetes/pki/apiserver-etcd-client.crt", ca: "etcd/ca" });
  if (host.role === "etcd")
    for (const name of ["server", "peer", "admin"])
      own.push({ file: `/etc/etcd/pki/${name}.crt`, ca: "etcd/ca" });
  const leaves = own.filter(({ file }) => due(file));

  if (kubelet === undefined || (host.role !== "master" && host.role !== "worker")) return { leaves };
  if (due(KUBELET_CLIENT) || !certificates.some(({ file }) => file === KUBELET_CLIENT))
    return { leaves, kubelet: "issue" };
  // A kubelet waits up to 5 minutes before it starts a static pod again that has failed often, but not after its own restart.
  const hasFailed = host.role === "master" && certificates.some(isExpired);
  return kubelet === "embedded" || due(KUBELET_SERVING) || hasFailed
    ? { leaves, kubelet: "restart" }
    : { leaves };
}

/** @throws if a CA has expired, as nobody would accept what it signs */
export function requireValidCas(facts: readonly HostFacts[]): void {
  for (const { host, certificates } of facts) {
    const ca = certificates.find((one) => isCa(one) && isExpired(one));
    if (ca)
      throw new AdvisedError({
        seen: `the CA ${ca.file} on ${host.name} has expired, and nothing was changed. Likely cause: its validity has ended, or the host's clock is wrong`,
        next: `ha health; then read "A CA expires" in ${CERTIFICATES_PAGE}`,
      });
  }
}
