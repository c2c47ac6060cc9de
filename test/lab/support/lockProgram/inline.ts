/** Runs the program inline, prints "ended", and lives on as a server would: `inline.ts CONFIG_FILE KEY_FILE`. */
import { readFileSync } from "node:fs";
import { LocalWorkspace } from "@pulumi/pulumi/automation";
import { parse } from "yaml";
import { program } from "./program";

const [file = "", key = ""] = process.argv.slice(2).map((path) => readFileSync(path, "utf8"));
const { config } = parse(file) as { config: Record<string, unknown> };

void LocalWorkspace.createOrSelectStack({
  projectName: "inline",
  stackName: "inline",
  program: () => Promise.resolve(program("inline", config["ha-kubernetes:cluster"], key)),
})
  .then((stack) => stack.up())
  .catch(() => undefined)
  .then(() => {
    process.stdout.write("ended\n");
    process.stdin.resume();
  });
