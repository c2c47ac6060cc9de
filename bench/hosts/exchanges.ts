import { setTimeout } from "node:timers/promises";
import type { Progress } from "../../ha/shared/progress";
import type { EventFollower } from "../../lab/events";
import { addHost, deleteLines, setLost } from "../../lab/hostLines";
import * as hosts from "../../lab/hosts/hosts";
import { kubectlIn } from "../../lab/kubectl";
import type { Lab } from "../../lab/lab";
import { CORE_SHAPE, hostsOf, WITH_SPARES, withWebApp } from "../../lab/labHosts";
import { withClients } from "../../lab/probes/clients";
import { openSample } from "../../lab/probes/sample";
import { prepare, pulumiUp, writeKubeconfig } from "../../lab/up";
import { spread } from "../figures";
import { clear } from "../variants";
import { lineOf, workerSeconds, type Exchange, type Kind } from "./figures";

/** Two hosts of each role that take turns in the config. Clients call the Service at m1, which stays. */
const PAIRS: Readonly<Record<Kind, readonly [string, string]>> = {
  "dead-control-plane": ["m2", "m4"],
  "control-plane": ["m2", "m4"],
  etcd: ["e1", "e4"],
  "load-balancer": ["lb1", "lb3"],
  worker: ["w3", "w4"],
};

/** Milliseconds after which the load balancers send no more requests to a dead master; its failover is not measured here. */
const FAILOVER_MS = 10_000;

/** Builds a cluster and replaces hosts in it: each kind `runs` times, in turn. `onResult` gets the figures of each exchange. */
export async function measureExchanges(
  lab: Lab,
  progress: Progress,
  { runs, kinds, rate }: { runs: number; kinds: readonly Kind[]; rate: number },
  onResult: (exchange: Exchange) => void,
): Promise<void> {
  await clear(lab);
  const engine = await prepare(lab, withWebApp(CORE_SHAPE), progress);
  const first = await progress.stage("first `up`", () => pulumiUp(lab, engine, progress));
  await writeKubeconfig(lab, engine);
  await openSample(lab);
  const workers = hostsOf(CORE_SHAPE).filter(({ role }) => role === "worker");
  const untilReady = async ({ steps, zero }: EventFollower, worker: string) => {
    const seconds = workerSeconds(steps, worker, (await readySince(lab, worker)) - zero);
    const phases = workerSeconds(steps, worker, 0);
    progress.say(
      `${worker}: ${seconds.toFixed(1)} s until Ready, ${phases.toFixed(1)} s of them in its phases`,
    );
    return seconds;
  };
  const firstBuild = spread(await Promise.all(workers.map(({ name }) => untilReady(first, name)))).median;
  const inConfig = new Set(hostsOf(CORE_SHAPE).map(({ name }) => name));
  for (let run = 1; run <= runs; run++)
    for (const kind of kinds) {
      const [one, other] = PAIRS[kind];
      const [leaves, joins] = inConfig.has(one) ? [one, other] : [other, one];
      progress.say(`== run ${run} of ${runs}: ${joins} replaces ${leaves} (${kind})`);
      await addHost(lab, joins, WITH_SPARES);
      if (kind === "dead-control-plane") await loseHost(lab, leaves);
      else await deleteLines(lab, leaves);
      const timedUp = async () => {
        const start = performance.now();
        const events = await pulumiUp(lab, engine, progress);
        return { events, seconds: (performance.now() - start) / 1000 };
      };
      const { result, experience } = await withClients(lab, progress, timedUp, { rate });
      const { events, seconds } = result;
      const exchange = {
        kind,
        seconds,
        ...experience,
        ...(kind === "worker" && { slowdown: (await untilReady(events, joins)) / firstBuild }),
      };
      progress.say(lineOf(exchange));
      onResult(exchange);
      if (kind === "dead-control-plane") {
        await deleteLines(lab, leaves);
        await pulumiUp(lab, engine, progress);
      }
      // The host joins again in a later run, then with an empty disk.
      await hosts.wipe(lab, leaves);
      inConfig.delete(leaves);
      inConfig.add(joins);
    }
}

/** When a node last became Ready, in milliseconds since 1970; the API has whole seconds. */
async function readySince(lab: Lab, node: string): Promise<number> {
  const time = 'jsonpath={.status.conditions[?(@.type=="Ready")].lastTransitionTime}';
  return Date.parse((await kubectlIn(lab, ["get", "node", node, "-o", time])).trim());
}

/** Cuts a host's power, and writes `lost: true` into its lines. */
async function loseHost(lab: Lab, name: string): Promise<void> {
  await hosts.kill(lab, name);
  await setLost(lab, name);
  await setTimeout(FAILOVER_MS);
}
