import { join } from "node:path";
import { DIRECT_SCRIPT } from "../host/directScript";

/** Shell files that masters and workers share, in their order. */
export const NODE_SCRIPTS = [
  DIRECT_SCRIPT,
  ...[
    "preflight.sh",
    "defaults.sh",
    "system.sh",
    "containerd.sh",
    "kubelet.sh",
    "lease.sh",
    "kubeadm-run.sh",
    "node.sh",
    "ready.sh",
    "data-directories.sh",
    "wipe.sh",
  ].map((file) => join(__dirname, "scripts", file)),
];
