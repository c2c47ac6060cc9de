import { join } from "node:path";

/** Shell file with `quorum_of`. It is not part of lib.sh, as the checks also run without that. */
export const QUORUM_SCRIPT = join(__dirname, "scripts/quorum.sh");
