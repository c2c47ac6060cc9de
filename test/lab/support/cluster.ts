import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import * as hosts from "../../../lab/hosts/hosts";
import { lockFiles } from "../../../lab/lock";
import { COMPACT_SHAPE, CORE_SHAPE, coreOf, type Shape } from "../../../lab/labHosts";
import { commandLineOf } from "../../../lab/processes";
import { prepare, readState } from "../../../lab/up";
import { lab, progress, saveKubeconfig, up } from "./lab";

/** Hosts with a control plane. */
export const MASTERS = ["m1", "m2", "m3"];

/** External etcd, with pod network, DNS, local volumes and metrics-server. */
export const EXTERNAL = CORE_SHAPE;

/** The same with stacked etcd. */
export const STACKED: Shape = { ...CORE_SHAPE, topology: "stacked" };

/** Three hosts with all roles and the same parts: the cheapest cluster. */
export const COMPACT = coreOf(COMPACT_SHAPE);

/** The same with a dedicated worker, which has another script. */
export const COMPACT_WITH_WORKER: Shape = { ...COMPACT, workers: 1 };

/** Three hosts with all roles, and all services. */
export const COMPACT_WITH_SERVICES: Shape = { ...COMPACT_SHAPE, without: [] };

/**
 * Brings up a cluster of this shape before the tests of a file. If the lab has it already, that takes seconds.
 *
 * @param configure changes the config before the `up`, which saves a second one
 */
export function withCluster(shape: Shape, configure?: () => Promise<unknown>): void {
  beforeWithoutTimeout(async () => {
    const standing = (await readState(lab))?.shape;
    // A cluster keeps the node of a worker that has left the config, so a smaller cluster needs new hosts.
    if (
      standing &&
      (standing.topology !== shape.topology ||
        standing.profile !== shape.profile ||
        standing.cni !== shape.cni ||
        standing.images !== shape.images ||
        standing.programs === "download" ||
        standing.source !== shape.source ||
        standing.kubernetes !== shape.kubernetes ||
        standing.sshNetwork !== shape.sshNetwork ||
        String(standing.vm) !== String(shape.vm) ||
        standing.workers > shape.workers)
    )
      await removeAll();
    await prepare(lab, shape, progress);
    await configure?.();
    await up();
    await saveKubeconfig();
  });
}

/** Makes new, empty hosts before the tests of a file or suite. */
export function withNewHosts(shape: Shape): void {
  beforeWithoutTimeout(() => newHosts(shape));
}

/** Replaces the lab by new hosts with an empty state and a new config. The ssh keys and plugins stay. */
export async function newHosts(shape: Shape): Promise<void> {
  await removeAll();
  await prepare(lab, shape, progress);
}

/** Removes the hosts, the state and the config. The ssh keys and plugins stay. */
export async function removeAll(): Promise<void> {
  await endEngine();
  await hosts.down(lab);
  for (const name of [
    "state",
    "Pulumi.lab.yaml",
    "passphrase",
    "lab.json",
    "kubeconfig",
    "bundle-server",
    "charts",
  ])
    await rm(join(lab.dir, name), { recursive: true, force: true });
}

/** Ends a pulumi process that still runs after its test was killed. It is found by the lock that it holds on the stack. */
export async function endEngine(): Promise<void> {
  for (const file of await lockFiles(lab)) {
    const [, pid = ""] = /"pid":\s*(\d+)/.exec(await readFile(file, "utf8").catch(() => "")) ?? [];
    const command = await commandLineOf(pid);
    if (command.includes("pulumi")) process.kill(Number(pid), "SIGKILL");
  }
}

/** Runs a `before` hook without a timeout: on a new machine, compiling the lab's programs takes longer than any test may. */
export function beforeWithoutTimeout(prepareAll: () => Promise<unknown>): void {
  before(async function () {
    this.timeout(0);
    await prepareAll();
  });
}
