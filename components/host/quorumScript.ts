import { join } from "node:path";

/** Shell file with `quorum_of`. */
export const QUORUM_SCRIPT = join(__dirname, "scripts/quorum.sh");
