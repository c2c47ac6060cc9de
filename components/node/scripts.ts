import { join } from "node:path";

/** Shell files that masters and workers share, in their order. */
export const NODE_SCRIPTS = [
  "preflight.sh",
  "system.sh",
  "containerd.sh",
  "kubelet.sh",
  "lease.sh",
  "node.sh",
  "ready.sh",
  "wipe.sh",
].map((file) => join(__dirname, "scripts", file));
