import { join } from "node:path";
import { DIRECT_SCRIPT } from "../../host/directScript";
import { ROTATION_SCRIPT } from "../pki/rotationScript";

/** Shell files that masters and workers share, in their order. */
export const NODE_SCRIPTS = [
  DIRECT_SCRIPT,
  ROTATION_SCRIPT,
  ...[
    "preflight.sh",
    "defaults.sh",
    "system.sh",
    "containerd.sh",
    "images.sh",
    "kubelet.sh",
    "kubelet-certificate.sh",
    "kubeadm-run.sh",
    "node.sh",
    "render.sh",
    "change.sh",
    "rotation.sh",
    "ready.sh",
    "data-directories.sh",
    "wipe.sh",
  ].map((file) => join(__dirname, "scripts", file)),
];

/** Shell file that keeps a kubelet on its rotating certificate. */
export const KUBELET_CERTIFICATE_SCRIPT = join(__dirname, "scripts/kubelet-certificate.sh");
