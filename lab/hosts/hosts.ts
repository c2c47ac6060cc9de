import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "../lab";
import { outcomeOf, run, type Outcome } from "../run";

/** A host of the lab: a systemd-nspawn machine or a virtual machine on the lab's bridge. */
export interface LabHost {
  /** At most 12 of a-z, 0-9 and `-`, as the name of its network port has 15. */
  readonly name: string;
  readonly address: string;
  /** Address in a second network, the only one at which the machine reaches the host's sshd. */
  readonly sshAddress?: string;
  /** Share of the machine's processors when all hosts are busy, as a multiple of the kernel's default; 1 if absent. */
  readonly weight?: number;
  /** Makes it a virtual machine, with this suite of Debian and these rules of ufw. */
  readonly vm?: { readonly suite: string; readonly cpus: number; readonly ufw: readonly string[] };
}

/** Called with each line of progress. */
export type OnProgress = (line: string) => void;

/** Hosts that start at the same time: more only wait for each other's disk and processor. */
const STARTS_AT_ONCE = 4;

/** Makes the root file system that all hosts start from, unless it exists; gives its path. */
export function ensureBase(onProgress?: OnProgress): Promise<string> {
  return script("base.sh", [], process.env, onProgress);
}

/** Makes the lab's ssh keys, which the inventory pins before a host has booted; gives each host's public key. */
export async function keys(lab: Lab, names: readonly string[]): Promise<Record<string, string>> {
  await host(lab, "keys", ...names);
  const read = async (name: string) =>
    [name, (await readFile(join(lab.dir, "ssh", `host_${name}_ed25519.pub`), "utf8")).trim()] as const;
  return Object.fromEntries(await Promise.all(names.map(read)));
}

/** Starts the network and the hosts that don't run yet; resolves when all answer ssh. */
export async function up(lab: Lab, hosts: readonly LabHost[], onProgress?: OnProgress): Promise<void> {
  const began = Date.now();
  await ensureBase(onProgress);
  for (const suite of new Set(hosts.flatMap(({ vm }) => vm?.suite ?? [])))
    await script("base.sh", [suite, "vm"], process.env, onProgress);
  await script("machine.sh", ["up"], process.env, onProgress);
  await script("net.sh", ["up"], environment(lab), onProgress);
  await keys(
    lab,
    hosts.map(({ name }) => name),
  );
  const waiting = [...hosts];
  const boots: Promise<unknown>[] = [];
  const failures: string[] = [];
  let answering = 0;
  const fail = (error: unknown) => failures.push(String(error));
  const boot = async (name: string) => {
    await host(lab, "wait", name);
    answering += 1;
    onProgress?.(
      `${name} answers, ${answering} of ${hosts.length}, ${((Date.now() - began) / 1000).toFixed(1)} s`,
    );
  };
  const starter = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (next.sshAddress !== undefined) await host(lab, "ssh-network", next.name, next.sshAddress);
      if (next.vm) await host(lab, "vm", next.name, next.vm.suite, String(next.vm.cpus), ...next.vm.ufw);
      await host(lab, "start", next.name, next.address, ...(next.weight ? [String(next.weight)] : []));
      boots.push(boot(next.name).catch(fail));
    }
  };
  await Promise.all(Array.from({ length: STARTS_AT_ONCE }, () => starter().catch(fail)));
  await Promise.all(boots);
  if (failures.length > 0) {
    throw new Error(failures.join("\n"));
  }
}

/** Ends all hosts and removes everything but the keys; rejects with a list if anything is left. */
export async function down(lab: Lab, onProgress?: OnProgress): Promise<void> {
  await script("host.sh", ["down"], environment(lab), onProgress);
  await script("machine.sh", ["down"], process.env, onProgress);
}

/** The running hosts. */
export async function running(lab: Lab): Promise<LabHost[]> {
  return pairs(await host(lab, "running")).map(([name, address]) => ({ name, address }));
}

/** Bytes of memory in use per host, without file pages that the kernel can drop. */
export async function memory(lab: Lab): Promise<Record<string, number>> {
  return Object.fromEntries(pairs(await host(lab, "memory")).map(([name, bytes]) => [name, Number(bytes)]));
}

/** Boots a host that has a disk, and waits until it answers ssh. */
export async function start(lab: Lab, name: string): Promise<void> {
  await host(lab, "start", name);
  await host(lab, "wait", name);
}

/** Shuts a host down and powers it off. */
export async function stop(lab: Lab, name: string): Promise<void> {
  await host(lab, "stop", name);
}

/** Cuts a host's power; its disk stays. */
export async function kill(lab: Lab, name: string): Promise<void> {
  await host(lab, "kill", name);
}

/** Cuts a host's power and removes its disk; {@link up} makes a new one, with the same ssh host key. */
export async function wipe(lab: Lab, name: string): Promise<void> {
  await host(lab, "wipe", name);
}

/** Drops all packets of a host while its network link stays up, until {@link uncut} or a restart. */
export async function cut(lab: Lab, name: string): Promise<void> {
  await host(lab, "cut", name);
}

/** Ends a {@link cut}. */
export async function uncut(lab: Lab, name: string): Promise<void> {
  await host(lab, "uncut", name);
}

/** Runs a shell command as root inside a host, in a container without using the network; a failure is a result, not an error. */
export function exec(lab: Lab, name: string, command: string): Promise<Outcome> {
  const args = [join(__dirname, "host.sh"), "exec", name, "bash", "-c", command];
  return outcomeOf("bash", args, { env: environment(lab) });
}

function host(lab: Lab, ...args: string[]): Promise<string> {
  return script("host.sh", args, environment(lab));
}

function script(name: string, args: string[], env: NodeJS.ProcessEnv, onLine?: OnProgress): Promise<string> {
  return run("bash", [join(__dirname, name), ...args], { env, ...(onLine && { onLine }) });
}

function environment(lab: Lab): NodeJS.ProcessEnv {
  return { ...process.env, LAB_DIR: lab.dir, LAB_ID: lab.id, LAB_NETNS: lab.netns };
}

/** Splits lines of two words. */
function pairs(lines: string): [string, string][] {
  return lines
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [first = "", second = ""] = line.split(" ");
      return [first, second];
    });
}
