import { readFileSync } from "node:fs";
import { join } from "node:path";

/** A checkout runs the TypeScript; the compiled files of an installed package are one level deeper, in dist. */
const ROOT = __filename.endsWith(".ts") ? join(__dirname, "..") : join(__dirname, "..", "..");

/** Version of this package. */
export const RELEASE = (JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { version: string })
  .version;
