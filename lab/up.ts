import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { serveBundle } from "./bundleServer";
import { storedResources } from "./checkpoint";
import { patchChecksums } from "./checksums";
import { downloadTools } from "./downloads/tools";
import { Engine } from "./engine";
import { EventFollower } from "./events";
import { ensureBase, up as bootHosts } from "./hosts/hosts";
import { choosePrograms, coreComesFirst } from "./firstRun";
import { relayInterrupts } from "./interrupt";
import type { Lab } from "./lab";
import { clearStaleLock } from "./lock";
import { serveObjectStore } from "./objectStore";
import { bundleWith, checkOwnFiles, takeCharts } from "./ownFiles";
import { Progress } from "../ha/shared/progress";
import { COMPACT_SHAPE, coreOf, DEFAULT_SHAPE, hostsOf, weightOf, type Shape } from "./labHosts";
import { leadToUpstream, serveUpstream } from "./site/upstream";
import { SSH_KEY, STORE_KEYS, writeKnownHosts, writeStackConfig } from "./stackConfig";
import { compileTools, fetchSources, installPackages, type Tools } from "./tools";
import { traceTable } from "./trace";
import { checkVms, serveVmPackages, vmOf } from "./vms";

/** A failed operation of the engine, with the engine's own errors. */
export class OperationError extends Error {
  constructor(
    message: string,
    readonly errors: readonly string[],
  ) {
    super(message);
  }
}

/** The lab's settings, which it keeps between commands. */
export interface LabState {
  shape: Shape;
  tools: Tools;
}

/** The state of the lab, or undefined before its first `up`. */
export async function readState(lab: Lab): Promise<LabState | undefined> {
  const text = await readFile(join(lab.dir, "lab.json"), "utf8").catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text) as LabState);
}

/** The engine of a lab that was built before. */
export async function engineOf(lab: Lab): Promise<Engine> {
  const state = await readState(lab);
  if (!state) throw new Error("there is no lab in this checkout yet. Next: npm run lab");
  return new Engine(lab, state.tools.pulumi);
}

/** Completes a shape with the lab's present values, or else the defaults. */
async function completeShape(lab: Lab, wanted: Partial<Shape>): Promise<Shape> {
  const defaults = wanted.profile === "compact" ? COMPACT_SHAPE : DEFAULT_SHAPE;
  return { ...defaults, ...(await readState(lab))?.shape, onlyWebApp: false, ...wanted };
}

/** Prepares tools, hosts, servers and the stack's config; gives the engine, ready for `pulumi up`. */
export async function prepare(lab: Lab, wanted: Partial<Shape>, progress: Progress): Promise<Engine> {
  await mkdir(lab.dir, { recursive: true });
  const before = await readState(lab);
  const shape = await completeShape(lab, wanted);
  if (before && before.shape.topology !== shape.topology && (await storedResources(lab)).length > 0) {
    throw new Error(
      `the present cluster's etcd is ${before.shape.topology}, which can't change while the cluster exists. ` +
        "Next: npm run lab -- pulumi destroy --yes (or npm run lab -- down), then up again",
    );
  }
  if (before && before.shape.profile !== shape.profile && (await storedResources(lab)).length > 0)
    throw new Error("the present cluster's hosts have other roles. Next: npm run lab -- down, then up again");
  const [was = "kube-router", cni = "kube-router"] = [before?.shape.cni, shape.cni];
  if (before && was !== cni && (await storedResources(lab)).length > 0) {
    throw new Error(
      `the present cluster's pod network is ${was}, which can't change while the cluster exists. Next: npm run lab -- down, then up again`,
    );
  }
  checkVms(shape);
  const archives = await checkOwnFiles(shape);
  await installPackages(shape, progress);
  // On a first run both take minutes: compiling needs processors, the hosts' root file system network and disk.
  const [tools] = await Promise.all([
    shape.programs === "download"
      ? downloadTools(lab, shape, archives, progress)
      : compileTools(lab, shape, progress),
    progress.stage("root file system of the hosts", () => ensureBase((line) => progress.say(line))),
  ]);
  if (archives.length > 0)
    tools.bundle = await progress.stage(`${archives.length} image archives added to the bundle`, () =>
      bundleWith(lab, tools.bundle, archives),
    );
  if (shape.charts !== undefined) await takeCharts(lab, shape.charts);
  const hosts = await Promise.all(
    hostsOf(shape).map(async (host) => {
      const machine = await vmOf(lab, shape, host);
      return { ...host, ...machine, weight: weightOf(host, machine.vm !== undefined) };
    }),
  );
  await progress.stage(`${hosts.length} hosts boot and answer ssh`, () => bootHosts(lab, hosts));
  if (shape.vm !== undefined) await serveVmPackages(lab);
  await serveArtifacts(lab, shape, tools.bundle, progress);
  const engine = new Engine(lab, tools.pulumi);
  await engine.prepare();
  await writeStackConfig(lab, shape, tools.bundle, engine.configFile);
  await writeKnownHosts(lab, shape);
  await setSecret(engine, SSH_KEY, await readFile(join(lab.dir, "ssh", "id_ed25519"), "utf8"));
  if (tools.objectStore !== undefined) {
    const newCluster = (await storedResources(lab)).length === 0;
    const { accessKey, secretKey } = await serveObjectStore(lab, tools.objectStore, newCluster);
    await setSecret(engine, STORE_KEYS.accessKeySecret, accessKey);
    await setSecret(engine, STORE_KEYS.secretKeySecret, secretKey);
  }
  await writeState(lab, { shape, tools });
  return engine;
}

async function serveArtifacts(lab: Lab, shape: Shape, bundle: string, progress: Progress): Promise<void> {
  await patchChecksums(lab, shape.source === "upstream" ? bundle : undefined);
  if (shape.source !== "upstream") return serveBundle(lab, bundle);
  await progress.stage("a server and a registry under upstream's names", () => serveUpstream(lab, bundle));
  await Promise.all(hostsOf(shape).map(({ name }) => leadToUpstream(lab, name)));
}

function writeState(lab: Lab, state: LabState): Promise<void> {
  return writeFile(join(lab.dir, "lab.json"), JSON.stringify(state, null, 2));
}

/** Runs `pulumi up` and shows its progress; throws an {@link OperationError} if it fails. */
export async function pulumiUp(lab: Lab, engine: Engine, progress: Progress): Promise<EventFollower> {
  return operate(lab, engine, progress, ["up", "--yes", "--skip-preview", "--parallel", "48"]);
}

/** Runs a long operation of the engine and shows its progress; throws an {@link OperationError} if it fails. */
export async function operate(
  lab: Lab,
  engine: Engine,
  progress: Progress,
  args: string[],
): Promise<EventFollower> {
  await clearStaleLock(lab, engine, progress);
  const [name] = args;
  const events = join(lab.dir, `${name}-events.jsonl`);
  const log = join(lab.dir, `${name}.log`);
  await rm(events, { force: true });
  progress.begin(`pulumi ${name}`);
  const child = engine.start(args, log, events);
  const stopRelay = relayInterrupts(child, (count) =>
    progress.say(
      count === 1
        ? `interrupted: pulumi ${name} ends in order, after its running operations; Ctrl-C again stops it at once`
        : `interrupted again: pulumi ${name} stops at once`,
    ),
  );
  const follower = new EventFollower(events, progress);
  const code = await new Promise<number>((resolve) => child.on("close", (status) => resolve(status ?? 1)));
  stopRelay();
  follower.stop();
  progress.end(`pulumi ${name}`);
  if (code !== 0) {
    const message = `pulumi ${name} failed (exit code ${code}); its whole output is in ${log}`;
    throw new OperationError(message, follower.errors);
  }
  return follower;
}

/** `npm run lab`: builds a cluster of the given shape, or changes the present one, and checks it. */
export async function up(lab: Lab, wanted: Partial<Shape>): Promise<void> {
  const progress = new Progress();
  try {
    const programs = await choosePrograms(wanted, (await readState(lab))?.shape);
    const shape = await completeShape(lab, { ...wanted, programs });
    checkVms(shape);
    await checkOwnFiles(shape);
    if (await coreComesFirst(lab, shape, progress)) {
      // Compiling leaves the network idle, so the services' sources are downloaded meanwhile.
      const sources = programs === "compile" ? fetchSources(lab, shape) : undefined;
      await build(lab, coreOf(shape), progress);
      await sources;
      // If the run is interrupted from here on, the next `npm run lab` adds the services.
      await rememberShape(lab, shape);
      process.stderr.write(SERVICES_FOLLOW);
    }
    await build(lab, shape, progress);
  } finally {
    progress.stop();
  }
}

const SERVICES_FOLLOW = `
Now the add-ons are installed: monitoring, logs, backup and samples. Ctrl-C stops this without harm to the cluster, and
npm run lab continues.
`;

async function build(lab: Lab, shape: Shape, progress: Progress): Promise<void> {
  const engine = await prepare(lab, shape, progress);
  const follower = await progress.stage("pulumi up", () => pulumiUp(lab, engine, progress));
  await writeKubeconfig(lab, engine);
  process.stderr.write(traceTable(follower.steps));
  process.stderr.write(farewell(lab, follower.changes));
}

/** Writes the stack's output `kubeconfig` to the lab's folder. */
export async function writeKubeconfig(lab: Lab, engine: Engine): Promise<void> {
  const text = await engine.pulumi(["stack", "output", "--show-secrets", "kubeconfig"]);
  await writeFile(join(lab.dir, "kubeconfig"), `${text}\n`, { mode: 0o600 });
}

async function rememberShape(lab: Lab, shape: Shape): Promise<void> {
  const state = await readState(lab);
  if (state) await writeState(lab, { ...state, shape });
}

/** Sets a secret of the stack's config, unless it is set. */
async function setSecret(engine: Engine, name: string, value: string): Promise<void> {
  if ((await readFile(engine.configFile, "utf8")).includes(`ha-kubernetes:${name}:`)) return;
  await engine.pulumi(["config", "set", "--secret", name], { input: value });
}

function farewell(lab: Lab, changes: Record<string, number>): string {
  const counts = Object.entries(changes)
    .map(([op, count]) => `${count} ${op}`)
    .join(", ");
  return `
The cluster stands and passed its checks (${counts}).
  VIP         https://192.168.10.100:6443 (in the lab's network namespace ${lab.netns})
  kubeconfig  ${join(lab.dir, "kubeconfig")}
Next:
  npm run lab -- kubectl get nodes -o wide
  npm run lab -- ssh m1
  npm run lab -- pulumi preview --diff
  npm run lab -- status
  npm run lab -- down
`;
}
