import type { Command } from "commander";
import { inspecting } from "../../components/observe/inspector";
import { expectedOf } from "../../components/resources/checks/expected";
import { findingsTable, verdictOf } from "../../components/resources/checks/findings";
import { checkOnce } from "../../components/resources/checks/runChecks";
import { RELEASE } from "../../components/release";
import { timeoutOf } from "../../components/spec/timeoutFactor";
import { lastDrill } from "../drill/lastDrill";
import { advisoryFindings } from "./advisories";
import { findCauses, withNames, type Cause } from "./causes";
import { judgeKubeconfig } from "./certificates";
import { askHost, FACTS_SECONDS } from "./hostFacts";
import { runOf, wantedOf, withHosts, type Hosts } from "../shared/hosts";
import { judgeHosts } from "./judgeHosts";
import { rotationFindings } from "./rotation";
import { workLeft } from "./workLeft";
import type { Progress } from "../shared/progress";
import type { Outputs, StackSelection } from "../shared/stack";

const EXIT_CODES = { ok: 0, warn: 1, fail: 2 };

/** Adds `ha health`, which checks the whole cluster. */
export function addHealth(program: Command): void {
  program
    .command("health")
    .description("check hosts, etcd, API, load balancers, nodes, pods, volumes, certificates and the backup")
    .option("--json", "print the findings as JSON, each with the findings that it causes")
    .addHelpText(
      "after",
      `
Changes nothing. Findings are sorted by severity, each with the next command.
The last line names the release of ha-kubernetes that ran the last complete pulumi up.
Exit codes: 0 fine, 1 warnings, 2 broken, 3 unknown.

Examples:
  $ ha health
  $ ha health --json | jq -r '.findings[] | select(.verdict == "fail") | .seen'`,
    )
    .action(async (_, command: Command) => {
      const { json, ...stack } = command.optsWithGlobals<StackSelection & { json?: true }>();
      const { causes, release } = await withHosts(stack, async (hosts, progress, outputs) => ({
        causes: await check(hosts, progress, outputs),
        release: hosts.access.release,
      }));
      process.stdout.write(healthReport(causes, release, json));
      process.exitCode = EXIT_CODES[verdictOf(causes)];
    });
}

/** What `ha health` prints. @param release the one that ran the last complete `up`, if the stack tells it */
export function healthReport(causes: readonly Cause[], release: string | undefined, json = false): string {
  if (json)
    return `${JSON.stringify({ verdict: verdictOf(causes), release: release ?? null, findings: causes }, null, 2)}\n`;
  const last = release === undefined ? "an unknown release of ha-kubernetes" : `ha-kubernetes ${release}`;
  const own = release === RELEASE ? "" : `; this is ha ${RELEASE}`;
  return `${causesTable(causes)}\nThe cluster was last changed by ${last}${own}.\n`;
}

async function check(hosts: Hosts, progress: Progress, { kubeconfig, builtWith }: Outputs): Promise<Cause[]> {
  const { access } = hosts;
  const { cluster: running } = runOf(hosts, "ha health", progress, 0);
  // judgeHosts checks the certificates of all hosts.
  const expected = expectedOf({ ...access.checks, fast: "yes", workloads: "yes", certificates: "no" });
  const [facts, { findings, observation: seen }, rotation] = await progress.stage(
    `check ${access.hosts.length} hosts and the cluster`,
    () =>
      Promise.all([
        hosts.each((remote) => askHost(remote, access.endpoint.address, timeoutOf(access, FACTS_SECONDS))),
        inspecting(running, (from) => checkOnce(from, expected)),
        rotationFindings(hosts),
      ]),
  );
  const [first] = facts;
  if (first && facts.every(({ error }) => error !== undefined)) {
    throw new Error(`no host answers, so the cluster's state is unknown; the first: ${first.error}`);
  }
  const cluster = findings.map((finding) => ({ ...finding, seen: withNames(finding.seen, access.hosts) }));
  const drills = seen.nodes ? await lastDrill(running.kube).finally(() => running.kube.close()) : [];
  const ofState = [...judgeKubeconfig(kubeconfig), ...advisoryFindings(builtWith, new Date())];
  return findCauses(
    [
      ...judgeHosts(access, facts),
      ...cluster,
      ...workLeft(wantedOf(hosts), seen),
      ...rotation,
      ...drills,
      ...ofState,
    ],
    access.hosts,
  );
}

/** A table of the causes; of the findings that each one causes it has only the names of their checks. */
function causesTable(causes: readonly Cause[]): string {
  return findingsTable(
    causes.map((cause) => ({
      ...cause,
      seen: [
        cause.seen,
        ...(cause.followers.length > 0
          ? [`therefore also: ${cause.followers.map(({ check }) => check).join(", ")}`]
          : []),
      ].join("; "),
    })),
  );
}
