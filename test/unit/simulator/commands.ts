/** The commands of `ha`, around the real planner and runner. */
import { disputedHosts, presentHosts } from "../../../components/plan/present";
import { rebootStep } from "../../../components/plan/upkeep";
import { namesIn } from "../../../components/plan/wanted";
import { afterRestore, prepareRejoin } from "../../../components/steps/converge";
import { runSteps } from "../../../components/steps/run";
import { ModelCluster } from "./cluster";
import { reconcile } from "./controllers";
import { joinEtcd } from "./hostScripts";
import { ModelObserver } from "./observer";
import type { Process } from "./process";
import type { Stack } from "./state";
import { active, copyOf, minor, type Entry, type Objects, type World } from "./world";

/** ha/shared/presentAccess.ts */
export async function hostsOfHa(world: World, { config, state }: Stack) {
  const lists = { topology: world.topology, recorded: state.outputs.hosts, configured: active(config) };
  const { added, dropped } = disputedHosts(lists);
  const seen = await new ModelObserver(world, [...lists.recorded, ...added]).observe(["members", "nodes"]);
  const built = [...added, ...dropped].filter((host) => {
    const machine = world.reach(host);
    return machine?.name === host.name && machine.built && !machine.left;
  });
  return presentHosts(lists, seen, new Set(namesIn(built)));
}

export async function reboot(process: Process, stack: Stack, pick: number) {
  const hosts = await hostsOfHa(process.world, stack);
  process.lock(hosts);
  const host = hosts[pick % hosts.length]!;
  if (!process.world.reach(host)) throw new Error(`${host.name} does not answer by ssh`);
  await runSteps(process.runOn(new ModelCluster(process, hosts), 0), [rebootStep(host, process.world)]);
}

/** ha/etcd/rejoin.ts */
export async function rejoin(process: Process, stack: Stack, host: Entry) {
  const { topology } = process.world;
  const hosts = await hostsOfHa(process.world, stack);
  const wanted = {
    topology,
    hosts,
    lost: [],
    unbuilt: [],
    known: [],
    versions: stack.state.outputs.settings,
  };
  await prepareRejoin({ ...process.runOn(new ModelCluster(process, hosts), 0), lock: undefined }, wanted);
  await joinEtcd(process, host);
}

/** ha/restore. @param snapshot undefined: it only completes an interrupted restore */
export async function restore(process: Process, stack: Stack, snapshot?: Objects) {
  const { world } = process;
  const hosts = await hostsOfHa(world, stack);
  const members = hosts.filter(({ role }) => role === world.etcdRole);
  const takesPart = (host: Entry) =>
    host.role === "etcd" ? world.reach(host)?.parts.etcd !== undefined : world.reach(host)?.built === true;
  const masters = hosts.filter((host) => host.role === "master" && takesPart(host));
  if (members.filter(takesPart).length * 2 <= members.length || masters.length === 0)
    throw new Error("a restored etcd needs more than half of its hosts. Next: ha health");
  process.lock(hosts);
  if (snapshot && !(world.restoring && world.hasQuorum())) {
    checkMembers(process, stack, members);
    world.members = members.map(({ name, address }) => ({
      id: `${world.next()}`,
      name,
      address,
      learner: false,
    }));
    const restored = members.filter(takesPart).map((host) => world.at(host));
    for (const machine of restored)
      machine.memberId = world.members.find((one) => world.at(one) === machine)?.id;
    world.etcdMinor = Math.min(...restored.map(({ parts }) => minor(parts.etcd!.etcd)));
    world.objects = copyOf(snapshot);
    world.restoring = true;
    for (const machine of restored) machine.halted = [];
    for (const host of masters) Object.assign(world.at(host), { halted: [], registers: true });
    reconcile(world);
    await process.pass("restored");
  }
  const { kubernetes } = stack.state.outputs.settings;
  const wanted = {
    topology: world.topology,
    hosts,
    lost: [],
    unbuilt: [],
    known: [],
    versions: { kubernetes },
  };
  const problems = await afterRestore(
    process.runOn(new ModelCluster(process, hosts), 0),
    wanted,
    namesIn(masters),
  );
  world.log.push(...problems.map((problem) => `  left to pulumi up: ${problem}`));
  world.count(problems.length > 0 ? "restore: leaves work" : "restore: complete");
  world.restoring = false;
  const { published, addOns } = world.objects;
  process.forbid(
    problems.length === 0 && (published.kubernetes !== kubernetes || addOns !== kubernetes),
    `the restore has ended with kubeadm's configuration of ${published.kubernetes} and add-ons of ${addOns}`,
  );
}

/** The restored etcd must have the members that the cluster had, as far as the config names them. */
function checkMembers(process: Process, { config }: Stack, members: readonly Entry[]) {
  const { world } = process;
  for (const host of active(config))
    process.forbid(
      world.isHealthy(world.memberOn(world.at(host))) && !namesIn(members).includes(host.name),
      `the restore has dropped the member ${host.name}`,
    );
}
