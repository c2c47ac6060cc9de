/** An operator who does what an error's text advises, and nothing else. */
import { namesIn } from "../../../components/plan/wanted";
import { rejoin, restore } from "./commands";
import { Process } from "./process";
import type { Site } from "./site";
import { active, claimOf, minor, type Entry } from "./world";

/** A kind of refusal, the words of its advice, and what following them means. */
type Advice = readonly [kind: string, words: RegExp, follow: (site: Site, found: string[]) => unknown];

const ADVICE: readonly Advice[] = [
  ["unknown hosts", /the cluster has (.*), which neither this config.*add the entries/, takeOver],
  ["removal has begun", /(\w+) is in the config, but its removal has begun.*delete its entry/, finishRemoval],
  ["removed node", /not in the cluster: (\w+).*without its entry/, finishRemoval],
  ["control plane behind a kubelet", /finish the upgrade to (\S+):.*no later edit/, finishUpgrade],
  [
    "reinstalled host joins later",
    /write .lost: true. into the entry of (\w+) and run/,
    (site, [name = ""]) => site.giveUp(name),
  ],
  ["new host joins later", /first run pulumi up without the entry of (\w+)/, withoutHosts],
  ["host is still needed", /put the entry of (\w+) back/, (site, [name = ""]) => site.putBack(name)],
  ["half-joined node is needed", /the join of \w+ was interrupted.*first start /, health],
  ["votes", /Safe order: first start /, health],
  ["data would be lost", /If the data may go: (?:.|\n)*/, deleteClaims],
  ["claims not listed", /were not listed when this run began.*Next: pulumi up/, () => undefined],
  [
    "pod without controller",
    /nothing would start the(se)? pods.*delete them/,
    (site) => site.deleteBarePod(),
  ],
  ["budget", /allow no eviction.*when these pods may go/, ({ world }) => (world.objects.minAvailable = 0)],
  ["hosts with an upgrade", /same edit as the upgrade: (.*?)\. .*write the old version again/, oldVersions],
  ["hosts leave during an upgrade", /the upgrade: (.*?)\. Safe path: put their entries back/, putAllBack],
  ["join before publishing", /(\w+(?:, \w+)*) would join with \d.*without the new hosts/, withoutHosts],
  ["join with a later version", /this host would join it with.*write the cluster's version/, oldVersions],
  ["downgrade", /write (\d\S+) again/, writeAgain],
  [
    "skipped version",
    /skips a minor version, as (?:the cluster|a member) runs (\S+)\. .*one minor/,
    oneMinor,
  ],
  ["unhealthy before an upgrade", /Safe path: repair it first \(ha health\)/, health],
  ["lost host is alive", /(\w+) has `lost: true`.*switch it off/, switchOff],
  ["dead host has left", /^(\w+).* can't be wiped.*put its entry back/, putBackOrStart],
  ["reinstalled", /(\w+) has another host key.*write the new key/, health],
  ["gate", /can't be taken out of service.*Next: ha health/, gate],
  ["wiped by another state", /(\w+) is not part of the cluster.*or write `lost: true`/, giveUpOrNewest],
  ["control plane of another state", /hosts can't be read.*get the newest config and state/, healthOrNewest],
  ["old node keeps the add-ons", /add-ons: (\w+) have not been upgraded.*delete node/, deleteOtherNode],
  ["dead host", /start (the host|them)/, health],
  ["other failure", /ha health|ha etcd status/, health],
];

/** The kinds of refusals that the operator knows. */
export const REFUSALS = ADVICE.map(([kind]) => kind);

/** Follows each advice in the text, once. */
export async function follow(site: Site, error: string) {
  const known = ADVICE.filter(([, words]) => words.test(error));
  for (const [kind, words, act] of known) {
    site.world.log.push(`operator follows: ${kind}`);
    const [all = "", ...groups] = words.exec(error) ?? [];
    await act(site, groups.length > 0 ? groups : [all]);
  }
}

export function refusalsIn(error: string) {
  return ADVICE.filter(([, words]) => words.test(error)).map(([kind]) => kind);
}

/** Repairs the hosts, as `ha health` and docs/operations/dead-host.md advise. @returns whether there was something to do */
export async function health(site: Site) {
  const { world } = site;
  const before = world.log.length;
  const say = (line: string) => world.log.push(`operator ${line}`);
  for (const host of site.entries.values()) {
    const machine = world.at(host);
    const entry = site.entry(host.name);
    const belongs = world.node(host.name) ?? world.members.find(({ name }) => name === host.name);
    if ((!entry && !belongs) || (entry?.lost && world.hasQuorum() && world.hasApi())) continue;
    if (entry && !entry.lost && machine.on && machine.hostKey !== entry.ssh.hostKey) {
      say(`writes the new key of ${host.name}`);
      site.edit(host.name, { ssh: { hostKey: machine.hostKey } });
    } else if (!machine.on && machine.beyondRepair && site.canSpare(host)) {
      say(`gives up ${host.name}`);
      site.giveUp(host.name);
    } else if (entry && !entry.lost && machine.on && isGutted(site, host)) {
      say(`gives up ${host.name}, which another run has taken apart`);
      site.giveUp(host.name);
    } else if (!machine.on || machine.halted.length > 0) {
      say(`starts ${host.name}`);
      world.boot(machine);
    }
  }
  const peers = active(site.stack.config).filter(({ role }) => role === world.etcdRole);
  // A member that a restore has left out has other data.
  for (const host of peers) {
    const machine = world.reach(host);
    const member = world.members.find(({ address }) => address === host.address);
    const hasEtcd = host.role === "etcd" ? machine?.parts.etcd : machine?.built;
    const wasInterrupted = machine?.memberId === undefined;
    if (!hasEtcd || !(member ?? wasInterrupted) || world.runs(member) || !world.hasQuorum()) continue;
    const process = new Process(world, `ha etcd rejoin ${host.name}`);
    await process.start(() => rejoin(process, site.stack, host));
  }
  return world.log.length > before;
}

/** Whether a host that the state takes for built was wiped, or has ended its control plane. A restore may have erased the note of its removal. */
function isGutted({ world, stack }: Site, host: Entry) {
  const { name, left } = world.at(host);
  const stored = stack.state.hosts[host.name];
  return (
    stored?.host.ssh.hostKey === host.ssh.hostKey && (name === undefined || (left && !world.isBarred(name)))
  );
}

/** With two members or one API server no repair helps. The config's warning then says to add a host. */
async function gate(site: Site) {
  if (await health(site)) return;
  const hosts = active(site.stack.config);
  const count = (role: string) => hosts.filter((host) => host.role === role).length;
  const recorded = site.stack.state.outputs.settings;
  // No host may join until the etcd upgrade is recorded: see "Known limits" in docs/design/simulator.md.
  const { etcd, quota, apiFlag } = site.stack.config.settings;
  const isStuck = minor(recorded.etcd) < site.world.etcdMinor && minor(etcd) === site.world.etcdMinor;
  if (isStuck && (quota !== recorded.quota || apiFlag !== recorded.apiFlag)) site.set({ ...recorded, etcd });
  else if (count(site.world.etcdRole) < 3) site.add(site.world.etcdRole);
  else if (count("master") < 2) site.add("master");
}

/** docs/operations/interrupted-up.md */
function takeOver(site: Site, [names = ""]: string[]) {
  const { world } = site;
  for (const name of names.split(", ")) {
    const host = [...site.entries.values()].findLast((one) => one.name === name || one.address === name)!;
    const machine = world.at(host);
    if (machine.on && machine.name === host.name && machine.built) site.putBack(host.name);
    else if (!machine.on && !site.canSpare(host)) world.boot(machine);
    else {
      world.objects.nodes = world.objects.nodes.filter((node) => node.name !== name);
      world.objects.volumes = world.objects.volumes.filter(({ node }) => node !== name);
      if (world.hasQuorum())
        world.members = world.members.filter((member) => (member.name ?? member.address) !== name);
    }
  }
}

async function finishRemoval(site: Site, [name = ""]: string[]) {
  const host = site.entry(name);
  if (site.world.restoring) {
    const process = new Process(site.world, "ha restore");
    if ((await process.start(() => restore(process, site.stack))) !== undefined) await health(site);
  } else if (host && !site.world.reach(host)) site.giveUp(name);
  else site.drop(name);
}

function deleteClaims({ world: { objects } }: Site, [commands = ""]: string[]) {
  const claims = [...commands.matchAll(/kubectl -n (\S+) delete pvc (\S+)/g)].map(
    ([, ns, name]) => `${ns}/${name}`,
  );
  const doomed = objects.volumes.filter((volume) => claims.includes(claimOf(volume)));
  objects.volumes = objects.volumes.filter((volume) => !doomed.includes(volume));
  // A claim that is being deleted waits for its pod, which gets a new one only after the drain.
  for (const volume of doomed) objects.pods = objects.pods.filter(({ name }) => name !== volume.pod);
}

/** Writes the old versions. If etcd has no way back, it takes the other advice, and changes the hosts after the upgrade. */
function oldVersions(site: Site, [names = ""]: string[]) {
  const { world, stack } = site;
  const { settings, hosts } = stack.state.outputs;
  site.setVersion(world.objects.published.kubernetes);
  if (minor(settings.etcd) >= world.etcdMinor) return site.setVersion(settings.etcd);
  for (const name of names.split(", ").filter((one) => site.entries.has(one)))
    if (!site.entry(name)) site.putBack(name);
    else if (!namesIn(hosts).includes(name)) site.drop(name);
}

function finishUpgrade(site: Site, [version = ""]: string[]) {
  const upgraded = active(site.stack.config)
    .map((host) => site.world.at(host).parts)
    .find((parts) => parts["control-plane"]?.kubernetes === version);
  if (upgraded?.node)
    site.set({ maxPods: upgraded.node.maxPods, apiFlag: upgraded["control-plane"]!.apiFlag });
  site.setVersion(version);
}

function writeAgain(site: Site, [version = ""]: string[]) {
  site.setVersion(version);
}

function giveUpOrNewest(site: Site, [name = ""]: string[]) {
  if (site.canSpare(site.entries.get(name)!)) site.giveUp(name);
  else site.getOtherState();
}

async function healthOrNewest(site: Site) {
  if (!(await health(site)) && site.world.hasApi()) site.getOtherState();
}

async function deleteOtherNode(site: Site, [name = ""]: string[]) {
  const { objects } = site.world;
  if (site.entry(name)) await health(site);
  else objects.nodes = objects.nodes.filter((node) => node.name !== name);
}

function oneMinor(site: Site, [running = ""]: string[]) {
  site.setVersion(site.versionAfter(running, (version) => minor(version) > minor(running)));
}

function putAllBack(site: Site, [names = ""]: string[]) {
  for (const name of names.split(", ")) if (site.entries.has(name)) site.putBack(name);
}

function withoutHosts(site: Site, [names = ""]: string[]) {
  for (const name of names.split(", ")) site.drop(name);
}

function switchOff(site: Site, [name = ""]: string[]) {
  const host = site.entries.get(name)!;
  // The other advice of that error.
  if (!site.canSpare(host)) return site.putBack(name);
  site.world.stop(site.world.at(host));
}

function putBackOrStart(site: Site, [name = ""]: string[]) {
  const host = site.entries.get(name)!;
  const machine = site.world.at(host);
  if (machine.on || machine.beyondRepair) site.giveUp(name);
  else site.world.boot(machine);
}
