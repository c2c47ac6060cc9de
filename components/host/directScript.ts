import { join } from "node:path";

/** Shell file that keeps the host's proxy from a script's programs. It is not part of lib.sh, as users' own phases may need that proxy. */
export const DIRECT_SCRIPT = join(__dirname, "scripts/direct.sh");
