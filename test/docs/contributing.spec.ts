import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { code, read, ROOT } from "./markdown";

describe("CONTRIBUTING.md", () => {
  it("names only paths that exist, from the root or from components/", () => {
    const paths = code(read("CONTRIBUTING.md")).filter((text) => /^[\w.-]+(\/[\w.-]+)+$/.test(text));
    assert(paths.length > 20);
    const missing = paths.filter(
      (path) => !["", "components"].some((from) => existsSync(join(ROOT, from, path))),
    );
    assert.deepEqual(missing, []);
  });
});
