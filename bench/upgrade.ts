import type { Progress } from "../ha/shared/progress";
import type { Lab } from "../lab/lab";
import { COMPACT_SHAPE, coreOf, withWebApp } from "../lab/labHosts";
import { withClients, type Experience } from "../lab/probes/clients";
import { percent } from "../lab/probes/idle";
import { openSample } from "../lab/probes/sample";
import { prepare, pulumiUp, writeKubeconfig } from "../lab/up";
import type { Report } from "./goals";
import { table, worstOf } from "./table";
import { clear } from "./variants";

const [FROM, TO] = ["1.36.4", "1.37.2"];

/** Goals: seconds without an acknowledged write, and the time of an upgrade as a multiple of the first build's. */
const GOAL = { gap: 1, times: 3 };

/** One build, and its upgrade by one minor version. */
export interface UpgradeRun {
  readonly build: number;
  readonly upgrade: number;
  readonly experience: Experience;
}

/** Builds three hosts with the core and the sample web-app, and upgrades them while clients call the API and the sample. */
export async function measureUpgrade(lab: Lab, progress: Progress, rate: number): Promise<UpgradeRun> {
  await clear(lab);
  const shape = withWebApp(coreOf(COMPACT_SHAPE));
  const engine = await prepare(lab, { ...shape, kubernetes: FROM }, progress);
  const seconds = async (): Promise<number> => {
    const start = performance.now();
    await pulumiUp(lab, engine, progress);
    return (performance.now() - start) / 1000;
  };
  const build = await seconds();
  await writeKubeconfig(lab, engine);
  await openSample(lab);
  await prepare(lab, { ...shape, kubernetes: TO }, progress);
  const { result: upgrade, experience } = await withClients(lab, progress, seconds, { rate });
  progress.say(`build ${build.toFixed(0)} s, upgrade ${upgrade.toFixed(0)} s`);
  return { build, upgrade, experience };
}

/** The worst figures of the runs. */
export function upgradeReport(runs: readonly UpgradeRun[]): Report {
  const worstBy = (figure: (run: UpgradeRun) => number): UpgradeRun =>
    runs.reduce((a, b) => (figure(b) > figure(a) ? b : a));
  const worstFor = (client: "service" | "writes" | "api") =>
    worstBy(({ experience }) => experience[client].failed).experience[client];
  const failures = ({ failed, answers }: Experience["api"]): string => `${failed} of ${failed + answers}`;
  const { build, upgrade } = worstBy((run) => run.upgrade / run.build);
  const { gap } = worstBy(({ experience }) => experience.writes.gap).experience.writes;
  const { lostWrites } = worstBy(({ experience }) => experience.lostWrites).experience;
  const { idle } = worstBy(({ experience }) => -(experience.idle ?? 0)).experience;
  const rows: [figure: string, value: string, goal?: { limit: string; met: boolean }][] = [
    [
      "Time of the upgrade, relative to the first build",
      `${(upgrade / build).toFixed(2)} x (${upgrade.toFixed(0)} s against ${build.toFixed(0)} s)`,
      { limit: `at most ${GOAL.times} x`, met: upgrade <= GOAL.times * build },
    ],
    [
      "Failed requests to the sample",
      failures(worstFor("service")),
      { limit: "none", met: worstFor("service").failed === 0 },
    ],
    ["Failed requests to `/readyz`", failures(worstFor("api"))],
    ["Failed writes", failures(worstFor("writes"))],
    ["Lost writes", String(lostWrites), { limit: "none", met: lostWrites === 0 }],
    ["Longest gap of writes", `${gap.toFixed(2)} s`, { limit: `under ${GOAL.gap} s`, met: gap < GOAL.gap }],
    ["Part of the CPU time that was idle", percent(idle)],
  ];
  return {
    figures: table(
      [`From ${FROM} to ${TO}, on three hosts`, worstOf(runs.length)],
      rows.map(([figure, value]) => [figure, value]),
    ),
    goals: rows.flatMap(([figure, , goal]) => (goal ? { figure, ...goal } : [])),
  };
}
