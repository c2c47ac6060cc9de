import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "../../..");

/** What GNU's coreutils do, and the Rust coreutils of Ubuntu 26.04 (0.8.0) don't. */
const DIFFERENCES: Record<string, RegExp> = {
  "install from standard input, which can fail": /\binstall .*\/dev\/stdin/,
  "install -D, which replaces a link to a directory": /\binstall -\w*D/,
  "date with a width for %N, which is ignored": /\bdate .*%\dN/,
  "realpath -q, which succeeds for a missing path": /\brealpath -\w*q/,
};

describe("commands for hosts", () => {
  const lines = ["components", "ha"]
    .flatMap((top) =>
      readdirSync(join(ROOT, top), { recursive: true, encoding: "utf8" }).map((file) => join(top, file)),
    )
    .filter((file) => /\.(sh|ts)$/.test(file))
    .flatMap((file) =>
      readFileSync(join(ROOT, file), "utf8")
        .split("\n")
        .filter((line) => !/^\s*(#|\/\/|\*)/.test(line))
        .map((line) => `${file}: ${line}`),
    );

  for (const [title, pattern] of Object.entries(DIFFERENCES))
    it(`don't use ${title} on Ubuntu 26.04`, () => {
      assert.deepEqual(
        lines.filter((line) => pattern.test(line)),
        [],
      );
    });
});
