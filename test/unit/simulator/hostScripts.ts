/** What the shell on one host does: joins, changes and wipes. Each function names the scripts that it follows. */
import type { HostPart } from "../../../components/observe/observation";
import { login } from "./observer";
import type { Process } from "./process";
import { claimOf, minor, READS, type Entry, type EtcdMember, type Machine } from "./world";

/** Phase `apply` of etcd/scripts/etcd.sh. */
export async function applyEtcd(process: Process, host: Entry) {
  const { world } = process;
  const machine = login(world, host);
  const staged = machine.staged!;
  const hasLeft = world.members.some((one) => world.runs(one)) && !memberAt(process, host);
  if (machine.memberId === undefined || hasLeft) {
    machine.parts.etcd = staged;
    await joinEtcd(process, host);
  }
  const member = world.memberOn(machine);
  // A member that is down gets the new settings, but not the new version.
  if (!world.isHealthy(member)) machine.parts.etcd = { ...staged, etcd: machine.parts.etcd!.etcd };
  await process.change(`start etcd on ${host.name}`, () => (machine.halted = []));
  if (member?.learner) await promote(process, member);
  if (!world.isHealthy(member))
    throw new Error(`${host.name}: the etcd member does not become healthy. Next: ha health`);
  machine.built = true;
}

/** Phase `apply` of master.sh and worker.sh. The node gets its settings, and its control plane's version, from the cluster. */
export async function applyNode(process: Process, host: Entry) {
  const { world } = process;
  const { objects } = world;
  const { name, role } = host;
  const machine = login(world, host);
  // node_rejoin
  if (world.hasApi() && world.isBarred(name) && !world.node(name)) machine.built = false;
  if (machine.built) return;
  const { kubernetes } = machine.staged!;
  const stacked = role === "master" && world.topology === "stacked";
  if (machine.parts.node ?? machine.parts.etcd)
    await process.change(`reset ${name}`, () => {
      // master_reset takes its member out before it ends it.
      const member = world.memberOn(machine);
      if (member && world.hasQuorum() && world.members.length > 1)
        world.members = world.members.filter((one) => one !== member);
      Object.assign(machine, { parts: {}, memberId: undefined, left: false, halted: [], unfinished: [] });
    });
  const servers = world.apiServers();
  if (servers.length === 0) throw new Error("no API server answers at the endpoint. Next: ha health");
  // node_fits_cluster asks through the endpoint, so any server may answer.
  const newest = Math.max(...servers.map(({ parts }) => minor(parts["control-plane"]!.kubernetes)));
  if (newest < minor(kubernetes))
    throw new Error(
      `the cluster runs Kubernetes 1.${newest}, and this host would join it with ${kubernetes}. Next: write the cluster's version again`,
    );
  await process.change(`admit ${name}`, () => {
    objects.barred = objects.barred.filter((bar) => bar.name !== name);
  });
  if (stacked) {
    machine.parts.etcd = objects.published;
    await joinEtcd(process, host);
  }
  login(world, host);
  await process.change(`kubeadm join ${name}`, () => {
    machine.parts.node = { ...objects.published, kubernetes };
    if (role === "master") machine.parts["control-plane"] = objects.published;
    Object.assign(machine, { registers: true, joinedAt: world.next() });
  });
  const node = world.node(name);
  if (!node || !world.isReady(node)) throw new Error(`${name}: kubeadm join failed. Next: ha health`);
  world.count(`join: ${role}`);
  await process.change(`${name} is built`, () => {
    node.controlPlane = role === "master";
    machine.built = true;
  });
}

/** cluster_join of etcd/scripts/join.sh; kubeadm does the same after stacked_make_room. */
export async function joinEtcd(process: Process, host: Entry) {
  const { world } = process;
  const { name, address } = host;
  const machine = world.at(host);
  machine.memberId = undefined;
  const old = memberAt(process, host);
  if (old) await removeMember(process, old, true);
  if (!world.members.every((one) => world.isHealthy(one)))
    throw new Error(`${name}: etcd takes no new member. Next: ha health`);
  const member: EtcdMember = { id: `${world.next()}`, address, learner: true };
  await process.change(`add learner ${name}`, () => world.members.push(member));
  login(world, host);
  await process.change(`start learner ${name}`, () => {
    Object.assign(machine, { memberId: member.id, halted: [] });
    if (world.runs(member)) member.name = name;
  });
  await promote(process, member);
  world.count("join: member");
}

/** etcd itself refuses only without a quorum. Its own check of the remaining members is left out, so that the runner's is tested. */
export function removeMember(process: Process, member: EtcdMember, isOwn = false) {
  const { world } = process;
  if (!world.hasQuorum()) throw new Error("etcdserver: request timed out. Next: ha health");
  const name = member.name ?? member.address;
  if (!isOwn && !member.learner) process.requireListed(name, "removed the member");
  return process.change(`remove member ${name}`, () => {
    world.members = world.members.filter((one) => one !== member);
  });
}

/** The phases of the three scripts change.sh, with the trial of host/scripts/trial.sh. */
export async function changeParts(process: Process, machine: Machine, phase: string) {
  const { world } = process;
  const [name, staged, before] = [machine.name, machine.staged!, { ...machine.parts }];
  const part = phase === "change_etcd" ? "etcd" : phase === "change_control_plane" ? "control-plane" : "node";
  const changed: HostPart[] = phase === "change_whole_node" ? ["control-plane", "node"] : [part];
  const again = machine.unfinished.includes(part);
  if (!again && READS[part](before[part]!) === READS[part](staged)) return;
  // static_pods_yield
  const yields = part === "node" && (again || minor(before.node!.kubernetes) !== minor(staged.kubernetes));
  const ended: HostPart[] = part === "etcd" || yields ? ["etcd", "control-plane", "node"] : [part, "node"];
  const wasCut = () => !machine.on || world.at(machine) !== machine;
  await process.change(`${phase} ${name}: end`, () => {
    if (!again) machine.unfinished.push(part);
    machine.halted = [...machine.halted, ...ended];
  });
  if (!wasCut())
    await process.change(`${phase} ${name}: install`, () => {
      for (const one of changed) machine.parts[one] = staged;
    });
  if (wasCut()) throw new Error(`${name}: the connection was lost. Next: ha health`);
  const works = () => {
    if (!before.node) return world.isHealthy(world.memberOn(machine));
    if (part !== "node") return world.servesApi(machine);
    return world.hasApi() && world.isReady(world.node(name));
  };
  const failures: Error[] = [];
  await process.change(`${phase} ${name}: start`, () => {
    Object.assign(machine, { halted: [], registers: true });
    if (!works()) {
      failures.push(new Error(`${name} does not work after its restart. Next: ha health`));
      // etcd/scripts/way-back.sh
      if (!before.etcd || minor(before.etcd.etcd) >= world.etcdMinor) machine.parts = before;
    }
    if (works()) machine.unfinished = machine.unfinished.filter((one) => one !== part);
  });
  if (failures[0]) throw failures[0];
}

/** Phase `wipe`, whose guards node_may_go and member_may_go a right plan never meets. */
export function wipe(process: Process, host: Entry) {
  const { world } = process;
  const { name, address } = host;
  const machine = login(world, host);
  if (machine.name !== name) return Promise.resolve();
  const isNeeded =
    (machine.parts.node && world.hasApi() && world.node(name)) || world.runs(world.memberOn(machine));
  process.forbid(Boolean(isNeeded), `the wipe of ${name} is refused, as the run has left it in the cluster`);
  for (const volume of world.objects.volumes)
    process.forbid(machine.data.includes(volume.id), `wiped ${name} with the data of ${claimOf(volume)}`);
  world.count("wipe");
  return process.change(`wipe ${name}`, () => {
    const { hostKey } = machine;
    world.machines.set(address, {
      address,
      hostKey,
      on: true,
      parts: {},
      unfinished: [],
      halted: [],
      data: [],
    });
  });
}

function promote(process: Process, member: EtcdMember) {
  if (!process.world.runs(member) || !process.world.hasQuorum())
    throw new Error("the new etcd member does not catch up with its peers. Next: ha health");
  return process.change(`promote ${member.name}`, () => (member.learner = false));
}

function memberAt({ world }: Process, { address }: Entry) {
  return world.members.find((member) => member.address === address);
}
