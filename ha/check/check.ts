import type { Command } from "commander";
import { groupedByProblem } from "../../components/resources/hostCheck/grouped";
import { problemsOf, type HostReport } from "../../components/resources/hostCheck/reports";
import { plural } from "../../components/spec/rules";
import { parseCluster } from "../../components/spec/parse";
import { withProgress, type Progress } from "../shared/progress";
import { outputsSoFar, readConfig, sshKeyOf, type StackSelection } from "../shared/stack";

/** Adds `ha check`, which tells whether the config's hosts are fit for a build. */
export function addCheck(program: Command): void {
  program
    .command("check")
    .description("check that the config's hosts are fit for a build, as pulumi up does first")
    .addHelpText(
      "after",
      `
Needs no cluster, and changes nothing. Lists each problem once, with its hosts and the next command.
Hosts that the stack's cluster has already are left to "ha health".
Exit codes: 0 fine, 1 warnings, 2 problems, 3 unknown.

Examples:
  $ ha check
  $ ha --stack prod check && pulumi up --stack prod`,
    )
    .action(async (_, command: Command) => {
      const stack = command.optsWithGlobals<StackSelection>();
      process.exitCode = await withProgress((progress) => check(stack, progress));
    });
}

/** Prints the findings; returns the exit code. */
async function check(stack: StackSelection, progress: Progress): Promise<number> {
  const [config, { access, builtWith }, { checkHosts, newHosts }] = await progress.stage(
    "read the stack",
    () =>
      // The scripts come with Pulumi's SDK, which the other commands need not load.
      Promise.all([
        readConfig(stack),
        outputsSoFar(stack),
        import("../../components/resources/hostCheck/checkHosts.js"),
      ]),
  );
  const written = config["ha-kubernetes:cluster"]?.value;
  if (written === undefined)
    throw new Error(
      "the stack's config has no key ha-kubernetes:cluster. Next: ha init; if the program computes the cluster, pulumi up runs the same checks first",
    );
  const cluster = parseCluster(JSON.parse(written), { builtWith, renames: true });
  const hosts = newHosts(cluster, access?.hosts ?? []);
  const reports = await progress.stage("check the hosts", () =>
    checkHosts(cluster, hosts, { key: sshKeyOf(config, cluster) }),
  );
  const problems = problemsOf(cluster, reports, access?.clusterId);
  // The stack shows its cluster's id only after a complete `up`.
  const warnings = access ? [] : reports.filter(({ claimedBy }) => claimedBy !== undefined).map(notChecked);
  const summary = `${plural(problems.length, "problem")} on ${plural(reports.length, "new host")}`;
  const others = access ? "; ha health checks the hosts of the running cluster" : "";
  process.stdout.write(
    `${[...groupedByProblem([...problems, ...warnings], hosts), summary + others].join("\n")}\n`,
  );
  return problems.length > 0 ? 2 : Math.min(warnings.length, 1);
}

function notChecked({ name }: HostReport): string {
  return (
    `${name}: not checked, as a cluster has this host already. Likely cause: an unfinished pulumi up of this stack, or another stack. ` +
    "Next: pulumi up, which goes on with its own hosts and refuses others."
  );
}
