import { join } from "node:path";
import type { Remote } from "../../components/host/remote";
import { KUBELET_CERTIFICATE_SCRIPT } from "../../components/resources/node/scripts";
import { LEAF } from "../../components/resources/pki/validity";
import { callerOf } from "../../components/host/oneOff";
import type { HostRepair } from "./plan";

/** They are sent along: a host's own script may be of an earlier release, and `up` can't replace it while the cluster is down. */
const SCRIPTS = [KUBELET_CERTIFICATE_SCRIPT, join(__dirname, "scripts/certificates.sh")];
const call = callerOf(SCRIPTS);

/** Validity of a kubelet's certificate, as the controller-manager's default. The kubelet rotates it before its end. */
const KUBELET_DAYS = 365;

/** Carries out a host's repair. @param signer a control plane node, which has the keys of the CAs */
export async function reissue(
  remote: Remote,
  { leaves, kubelet }: HostRepair,
  signer: Remote,
): Promise<void> {
  for (const { file, ca } of leaves) {
    const request = await call(remote, "renewal_request", file);
    const signed = await call(signer, "sign_renewal", ca, String(LEAF.validityPeriodHours / 24), request);
    await call(remote, "replace_certificate", file, signed);
  }
  if (kubelet === "issue") {
    const request = await call(remote, "kubelet_request");
    const signed = await call(signer, "sign_kubelet", remote.host.name, String(KUBELET_DAYS), request);
    await call(remote, "kubelet_install", signed);
  }
  if (kubelet !== undefined) await call(remote, "kubelet_use_rotating_file");
}
