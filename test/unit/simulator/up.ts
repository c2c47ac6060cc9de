/** `pulumi up` around the real planner and runner: stack/clusterFromConfig.ts, clusterHosts.ts and resources/change. */
import { announcementOf, rolesToSurvey } from "../../../components/plan/announcement";
import type { Edit } from "../../../components/plan/expected";
import { refusalText } from "../../../components/plan/plan";
import { isNode, namesIn, type Wanted } from "../../../components/plan/wanted";
import {
  guardReset,
  lookAhead,
  prepareJoins,
  removeHosts,
  removeLostHosts,
  restartHosts,
} from "../../../components/steps/converge";
import { ModelCluster, PUT_BACK } from "./cluster";
import { applyEtcd, applyNode, wipe } from "./hostScripts";
import { login, ModelObserver } from "./observer";
import type { Process } from "./process";
import { declared, inputsOf, saveIds, storedIn, type Stack } from "./state";
import { active, minor, READS, type Config, type Entry, type Settings, type World } from "./world";

const ROLES = ["etcd", "master", "worker"] as const;

/** `--target` or `--exclude` of one host's resources. */
export interface Selection {
  readonly flag: "target" | "exclude";
  readonly name: string;
}

/** stack/preview.ts */
export function preview(world: World, { config, state }: Stack) {
  const before = state.outputs.hosts;
  const isBuilt = (host: Entry) => before.some(({ ssh }) => ssh.hostKey === host.ssh.hostKey);
  const hosts = [
    ...active(config).filter(({ name }) => namesIn(before).includes(name)),
    ...before.filter(({ name }) => !namesIn(config.hosts).includes(name)),
  ];
  const unbuilt = namesIn(active(config).filter((host) => !isBuilt(host)));
  const goal = { ...wantedOf(world, config), known: before, unbuilt, stored: storedIn(state) };
  return lookAhead(new ModelObserver(world, hosts), goal, editOf(state.outputs.settings, config.settings));
}

/** One run. Resources that Pulumi would create side by side follow each other here. */
export async function up(process: Process, stack: Stack, selection?: Selection) {
  const { world } = process;
  const { config, state } = stack;
  checkAgainstRecord(config.settings, await caughtUp(world, stack));
  const look = await preview(world, stack);
  process.preview = look.lines.join("\n");
  world.log.push(...look.lines.map((line) => `  | ${line}`));
  if (look.refusals.length > 0) throw new Error(refusalText(look.refusals));
  const own = [
    ...config.hosts,
    ...state.outputs.hosts,
    ...Object.values(state.hosts).map(({ host }) => host),
  ];
  process.ownHosts = new Set(own.flatMap(({ name, address }) => [name, address]));
  const announced = announcementOf(look);
  const stored = storedIn(state);
  await process.pass("begin");

  const hosts = active(config);
  const chosen = hosts.filter(
    ({ name }) => !selection || (name === selection.name) === (selection.flag === "target"),
  );
  const hasHooks = selection?.flag !== "target";
  if (hasHooks) saveIds(stack, announced);
  for (const host of config.hosts) {
    const old = state.hosts[host.name];
    if (old && hasHooks) state.hosts[host.name] = { ...old, host: { ...old.host, lost: host.lost } };
  }
  for (const host of chosen) await stage(process, stack, host);
  const lost = config.hosts.filter((host) => host.lost);
  const run = process.runOn(new ModelCluster(process, hosts, config.settings, namesIn(lost)));
  const removal = async (phase: "remove_lost" | "remove", work: typeof removeHosts) => {
    if (state.removals[phase] && !state.due.includes(phase)) return;
    process.lock(hosts);
    const known = [...announced.known, ...(state.removals[phase] ?? [])];
    await work(run, {
      ...wantedOf(world, config),
      known,
      announced: announced.claims,
      stored,
    });
    state.removals[phase] = declared(world, config, phase);
    state.due = state.due.filter((one) => one !== phase);
  };
  let prepared: Promise<void> | undefined;
  const prepare = async ({ name, role }: Entry) => {
    const wanted = wantedOf(world, config);
    if (role === world.etcdRole) await (prepared ??= prepareJoins(run, { ...wanted, stored }));
    if (role === "master") await guardReset(run, wanted, name);
  };
  for (const role of ROLES) {
    if (role === "master" && hasHooks && lost.some(isNode)) await removal("remove_lost", removeLostHosts);
    for (const host of chosen) if (host.role === role) await apply(process, stack, host, prepare);
  }
  if (selection) {
    if (hasHooks) throw new Error("hosts were left out of this run. Next: pulumi up without them");
    return;
  }

  const { newWorkers = [] } = announced;
  const roles = rolesToSurvey(ROLES, {
    edited: ROLES.filter((role) => state.due.includes(role)),
    announced: announced.restarts,
    workFound: state.due.includes("work"),
  });
  if (roles.length + newWorkers.length > 0) {
    process.lock(hosts);
    const names = namesIn(
      hosts.filter(({ name, role }) => roles.some((one) => one === role) || newWorkers.includes(name)),
    );
    const goal = { ...wantedOf(world, config), known: announced.known, stored };
    await restartHosts(run, { ...goal, republish: roles.includes("master") }, names);
    state.due = state.due.filter((one) => one.startsWith("remove"));
  }
  await removal("remove", removeHosts);
  const outputs = { hosts, settings: config.settings };
  if (JSON.stringify(outputs) !== JSON.stringify(state.outputs)) finalChecks(world, config);
  await process.pass("checked");
  await deleteResources(process, stack);
  state.outputs = outputs;
}

/** plan/fromConfig.ts */
export function wantedOf({ topology }: World, config: Config): Wanted {
  const { kubernetes, etcd } = config.settings;
  const lost = config.hosts.filter((host) => host.lost);
  return { topology, hosts: active(config), lost, unbuilt: [], known: [], versions: { kubernetes, etcd } };
}

function editOf(before: Settings, now: Settings): Edit {
  const roomChanges = before.maxPods !== now.maxPods;
  const programs = [
    ...(READS.etcd(before) === READS.etcd(now) ? [] : (["etcd"] as const)),
    ...(before.apiFlag === now.apiFlag ? [] : (["kube-apiserver"] as const)),
    ...(roomChanges ? (["kubelet"] as const) : []),
  ];
  return { changes: programs, programs, roomChanges, running: before, pauseChanges: false };
}

/** stack/runningVersion.ts */
async function caughtUp(world: World, { config, state: { outputs } }: Stack): Promise<Settings> {
  const recorded = minor(outputs.settings.kubernetes);
  if (minor(config.settings.kubernetes) <= recorded + 1) return outputs.settings;
  const { notes: { published } = {} } = await new ModelObserver(world, outputs.hosts).observe(["notes"]);
  return published && minor(published) > recorded
    ? { ...outputs.settings, kubernetes: published }
    : outputs.settings;
}

/** spec/upgradePath.ts */
function checkAgainstRecord(now: Settings, before: Settings) {
  for (const program of ["kubernetes", "etcd"] as const) {
    const step = minor(now[program]) - minor(before[program]);
    if (step < 0)
      throw new Error(`${program} is an earlier minor version. Next: write ${before[program]} again`);
    if (step > 1)
      throw new Error(
        `${now[program]} skips a minor version, as the cluster runs ${before[program]}. Next: one minor version with each pulumi up`,
      );
  }
}

async function stage(process: Process, { config, state }: Stack, host: Entry) {
  const staged = inputsOf(host, config.settings);
  if (state.hosts[host.name]?.staged === staged) return;
  const machine = login(process.world, host);
  Object.assign(machine, { name: host.name, staged: config.settings });
  state.hosts[host.name] = { ...state.hosts[host.name], host, staged };
  await process.pass(`stage ${host.name}`);
}

async function apply(
  process: Process,
  { config, state }: Stack,
  host: Entry,
  hook: (host: Entry) => Promise<void>,
) {
  const { world } = process;
  const stored = state.hosts[host.name]!;
  if (stored.applied === stored.staged) return;
  process.lock(active(config));
  await hook(host);
  if (!login(world, host).staged)
    throw new Error(
      `this host was wiped. Next: write 'lost: true' into the entry of ${host.name} and run pulumi up`,
    );
  // node_restage
  if (isNode(host) && !world.at(host).built) world.at(host).staged = config.settings;
  await (host.role === "etcd" ? applyEtcd : applyNode)(process, host);
  state.hosts[host.name] = { ...stored, applied: stored.staged };
}

/** resources/checks */
function finalChecks(world: World, config: Config) {
  for (const host of active(config)) {
    const { name, role } = host;
    const machine = world.at(host);
    if (isNode(host) && !world.node(name))
      throw new Error(
        `not in the cluster: ${name}. Next: if pulumi up has removed it: run pulumi up without its entry, then add it again`,
      );
    const works =
      world.hasApi() &&
      (!isNode(host) || world.isReady(world.node(name))) &&
      (role !== world.etcdRole || world.isHealthy(world.memberOn(machine)));
    if (!works) throw new Error(`the checks fail for ${name}. Next: ha health`);
    if (isNode(host) && world.node(name)?.kubelet !== config.settings.kubernetes)
      throw new Error(`kubelets that are not of the config's version: ${name}. Next: pulumi up`);
  }
}

async function deleteResources(process: Process, { config, state }: Stack) {
  if (!config.hosts.some((host) => host.lost && isNode(host))) delete state.removals["remove_lost"];
  for (const { host, staged } of Object.values(state.hosts)) {
    const entry = config.hosts.find(({ name }) => name === host.name);
    if (entry?.lost) state.hosts[host.name] = { host, staged };
    if (entry) continue;
    // Its phase `apply` depends on `stage`, and so is forgotten first.
    state.hosts[host.name] = { host, staged };
    if (!host.lost) {
      if (!process.world.reach(host)) throw new Error(`${host.name} can't be wiped. Next: ${PUT_BACK}`);
      await wipe(process, host);
    }
    state.hosts = Object.fromEntries(Object.entries(state.hosts).filter(([name]) => name !== host.name));
  }
}
