import { setTimeout as sleep } from "node:timers/promises";
import type { Progress } from "../ha/shared/progress";
import { retry } from "../components/host/retry";
import { ETCDCTL_ENV, runOnHost } from "../lab/hostCommands";
import * as hosts from "../lab/hosts/hosts";
import type { Lab } from "../lab/lab";
import { COMPACT_SHAPE, hostsOf, PARTS } from "../lab/labHosts";
import { ApiWriter } from "../lab/probes/apiWriter";
import { prepare, pulumiUp, writeKubeconfig } from "../lab/up";
import { clear } from "./variants";

/** Seconds without an acknowledged write that must not be reached. */
const GOAL = 2;

/** Seconds for which the writes go on after a loss of power. */
const OBSERVED = 15;

/** Seconds for which a host that has booted is left alone: it takes the VIP back, and HAProxy's slow start lasts 30 s. */
const SETTLING = 35;

/** What the writes noticed when a host lost its power. */
interface PowerLoss {
  readonly hadVip: boolean;
  readonly ledEtcd: boolean;
  readonly gap: number;
  readonly failed: number;
  readonly lost: number;
}

/** Builds three hosts without add-ons, and cuts the power of each in turn. */
export async function measureCompact(lab: Lab, progress: Progress): Promise<PowerLoss[]> {
  await buildCompact(lab, progress);
  const losses: PowerLoss[] = [];
  for (const { name } of hostsOf(COMPACT_SHAPE)) {
    losses.push(await progress.stage(`${name} without power`, () => losePower(lab, name)));
    progress.say(JSON.stringify(losses.at(-1)));
  }
  return losses;
}

/** The worst figures of the runs, as a Markdown table. */
export function compactReport(runs: readonly PowerLoss[][]): string {
  const verdict = (met: boolean, goal: string): string => `${met ? "met" : "missed"}: ${goal}`;
  const row = (title: string, counts: (loss: PowerLoss) => boolean): string[] => {
    const losses = runs.flat().filter(counts);
    if (losses.length === 0) return [];
    const [gap, failed, lost] = (["gap", "failed", "lost"] as const).map((key) =>
      Math.max(...losses.map((loss) => loss[key])),
    ) as [number, number, number];
    const figure = `${gap.toFixed(2)} s; ${failed} failed, ${lost} lost`;
    return [`| ${title} | ${losses.length} | ${figure} | ${verdict(gap < GOAL, `under ${GOAL} s`)} |`];
  };
  return [
    "| figure | runs | worst | goal |",
    "| --- | --- | --- | --- |",
    ...row("gap of writes, host with the VIP and etcd's leader", (loss) => loss.hadVip && loss.ledEtcd),
    ...row("gap of writes, host with the VIP", (loss) => loss.hadVip && !loss.ledEtcd),
    ...row("gap of writes, host with etcd's leader", (loss) => !loss.hadVip && loss.ledEtcd),
    ...row("gap of writes, another host", (loss) => !loss.hadVip && !loss.ledEtcd),
    "",
  ].join("\n");
}

/** Builds three new hosts without add-ons; gives the seconds of `up`. */
export async function buildCompact(lab: Lab, progress: Progress): Promise<number> {
  await clear(lab);
  const engine = await prepare(lab, { ...COMPACT_SHAPE, without: PARTS }, progress);
  const start = performance.now();
  await pulumiUp(lab, engine, progress);
  const seconds = (performance.now() - start) / 1000;
  await writeKubeconfig(lab, engine);
  return seconds;
}

async function losePower(lab: Lab, name: string): Promise<PowerLoss> {
  await sleep(SETTLING * 1000);
  const writer = await ApiWriter.start(lab, "default");
  try {
    const hadVip = (await runOnHost(lab, name, "ip -o address show to 192.168.10.100")) !== "";
    const metrics = await runOnHost(lab, name, "curl -fsS http://127.0.0.1:2381/metrics");
    await hosts.kill(lab, name);
    await sleep(OBSERVED * 1000);
    await writer.more();
    writer.stop();
    const { gap, failed } = writer.answers();
    const lost = (await writer.lost()).length;
    await hosts.start(lab, name);
    const ready = `${ETCDCTL_ENV}; etcdctl endpoint health && kubectl --kubeconfig /etc/kubernetes/kubelet.conf get --raw /readyz`;
    await retry(180, () => runOnHost(lab, name, ready));
    return { hadVip, ledEtcd: /^etcd_server_is_leader 1$/m.test(metrics), gap, failed, lost };
  } finally {
    writer.stop();
  }
}
