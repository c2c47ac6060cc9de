import { basename } from "node:path";
import type { Command } from "commander";
import { artifactBase } from "../../components/spec/artifacts";
import { mirrorOption } from "../charts/charts";
import { Project } from "../plan/project";
import { WORKING_TREE } from "../plan/sources";
import { selectedStack, type StackSelection } from "../shared/stack";
import { PROGRAMS, releasesOf } from "./releases";
import { pinInStack, pinInTable } from "./write";

/** Adds `ha pin`. */
export function addPin(program: Command): void {
  program
    .command("pin")
    .description("write versions and their publishers' checksums into the stack's config")
    .argument("<releases...>", `PROGRAM=VERSION of ${PROGRAMS.join(", ")}`)
    .addOption(mirrorOption())
    .option("--table <file>", "for maintainers: add the checksums to the package's checksums.json instead")
    .addHelpText(
      "after",
      `
Changes only the stack's file, and only if all checksums arrive and the new config is valid. Review it, then run pulumi up.
It trusts the server that it asks, and verifies no signatures.

Examples:
  $ ha pin kubernetes=1.36.7 runc=1.5.4
  $ ha --stack prod pin containerd=2.3.9 --mirror https://mirror.example.com`,
    )
    .action(async (words: string[], options: { mirror?: string; table?: string }, command: Command) => {
      const releases = releasesOf(words);
      const base = options.mirror?.replace(/\/$/, "") ?? artifactBase({ kind: "upstream" });
      const report =
        options.table === undefined
          ? pinInStack(await fileOf(command.optsWithGlobals<StackSelection>()), releases, base)
          : pinInTable(options.table, releases, base);
      process.stdout.write(`${report}\n`);
    });
}

async function fileOf({ stack, configFile }: StackSelection): Promise<string> {
  if (configFile !== undefined) return configFile;
  const name = basename(stack ?? (await selectedStack()));
  return new Project(WORKING_TREE).stacks().get(name) ?? `Pulumi.${name}.yaml`;
}
