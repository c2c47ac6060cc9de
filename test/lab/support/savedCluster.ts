import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { FORMAT } from "../../../components/spec/record/record";
import * as hosts from "../../../lab/hosts/hosts";
import { hostsOf, versionsOf, type Shape } from "../../../lab/labHosts";
import { run } from "../../../lab/run";
import { prepare } from "../../../lab/up";
import { beforeWithoutTimeout, newHosts, removeAll, STACK_FILES } from "./cluster";
import { kubectl } from "./kubectl";
import { lab, progress, saveKubeconfig, up } from "./lab";
import { eventually } from "./timeouts";

/**
 * Boots a saved copy of a new cluster before the tests of a suite; the first suite of a shape builds and saves it. For tests that replace
 * hosts: the next suite would take longer to undo that. `up` brings a copy to the present code, and `npm run lab -- down` removes all.
 */
export function withSavedCluster(shape: Shape): void {
  const copy = join(
    lab.dir,
    "saved",
    createHash("sha256")
      .update(JSON.stringify([shape, versionsOf(shape), FORMAT]))
      .digest("hex")
      .slice(0, 12),
  );
  beforeWithoutTimeout(async () => {
    if (!existsSync(copy)) {
      await progress.stage("a new cluster", () => build(shape));
      await progress.stage("its copy", () => save(shape, copy));
    }
    await progress
      .stage("a cluster from its copy", () => boot(shape, copy))
      .catch(async (error: unknown) => {
        // It would fail every later suite too.
        await rm(copy, { recursive: true });
        throw error;
      });
  });
}

async function build(shape: Shape): Promise<void> {
  await newHosts(shape);
  await up();
  await saveKubeconfig();
}

async function save(shape: Shape, copy: string): Promise<void> {
  await Promise.all(hostsOf(shape).map(({ name }) => hosts.kill(lab, name)));
  const part = `${copy}.part`;
  await rm(part, { recursive: true, force: true });
  await mkdir(part, { recursive: true });
  for (const name of ["hosts", ...STACK_FILES]) await rename(join(lab.dir, name), join(part, name));
  await rename(part, copy);
}

async function boot(shape: Shape, copy: string): Promise<void> {
  await removeAll();
  await run("cp", ["-a", "--reflink=auto", `${copy}/.`, lab.dir]);
  const booted = Date.now();
  await prepare(lab, shape, progress);
  await eventually(120, () => assertPodsReady(booted));
  await up();
}

/** Until its kubelet reports, a pod is ready as it was in the copy. */
async function assertPodsReady(since: number): Promise<void> {
  const fields = '{.name} {.ready} {.state.running.startedAt}{"\\n"}';
  const containers = await kubectl(
    "get",
    "pods",
    "-A",
    "-o",
    `jsonpath={range .items[*].status.containerStatuses[*]}${fields}{end}`,
  );
  const late = containers.split("\n").filter((line) => {
    const [, ready, started = ""] = line.split(" ");
    return ready !== "true" || Date.parse(started) < since;
  });
  if (late.length > 0) throw new Error(`containers are not ready: ${late.join(", ")}`);
}
