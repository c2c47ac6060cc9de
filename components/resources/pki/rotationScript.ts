import { join } from "node:path";

/** Shell file with the phase `rotate`, for nodes and etcd hosts. */
export const ROTATION_SCRIPT = join(__dirname, "scripts/rotation.sh");
