import { strict as assert } from "node:assert";
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { compactKey } from "../../../components/host/privateKey";
import { commandLineOf } from "../../../lab/processes";
import { lab, runOn, state } from "./lab";
import { sleep } from "./timeouts";

/** Finds a line of each secret that identifies it in other texts, for a private key also in its compact form. Returns names by line. */
export function patternsOf(secrets: Record<string, string>): Map<string, string> {
  const found = new Map<string, string>();
  for (const [name, text] of Object.entries(secrets))
    for (const form of new Set([text, compactKey(text)])) {
      const lines = form.trim().split("\n");
      // The first line of a PEM's body is similar for all keys of a type, so the second one is used.
      found.set(lines.length > 3 ? (lines[2] ?? "") : (lines.at(-2) ?? lines[0] ?? ""), name);
    }
  return found;
}

/** Searches the command lines of all processes, on the machine and on the hosts, for secrets, once a second until it is stopped. */
export class CommandLines {
  private readonly leaks = new Set<string>();
  private running = true;
  private searches = 0;
  private readonly done: Promise<void>;

  constructor(private readonly patterns: ReadonlyMap<string, string>) {
    this.done = this.search();
  }

  async stop(): Promise<string[]> {
    this.running = false;
    await this.done;
    assert(this.searches > 20, `only ${this.searches} searches`);
    return [...this.leaks];
  }

  private async search(): Promise<void> {
    while (this.running) {
      const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
      const lines = await Promise.all(pids.map(commandLineOf));
      for (const line of lines) for (const name of leaksIn(line, this.patterns)) this.leaks.add(name);
      this.searches += 1;
      await sleep(1000);
    }
  }
}

/**
 * Searches the stack's state, all logs, and files that other users may read, on the machine and on the hosts; returns "SECRET in
 * PLACE".
 */
export async function findLeaks(patterns: ReadonlyMap<string, string>, hosts: string[]): Promise<string[]> {
  const found: string[] = [];
  const look = (where: string, text: string) =>
    found.push(...leaksIn(text, patterns).map((name) => `${name} in ${where}`));
  look("the state", (await state()).text);
  for (const file of await labFiles(lab.dir)) {
    const text = await readFile(file, "latin1").catch(() => "");
    const log = /\.(log|jsonl)$/.test(file);
    if (log || (await stat(file)).mode & 0o077) look(file, text);
  }
  for (const host of hosts) {
    look(
      `${host}'s logs`,
      await runOn(host, "cat /var/log/ha-kubernetes/*.log; journalctl --no-pager -o cat"),
    );
    look(`${host}'s files that others may read`, await runOn(host, OPEN_FILES));
  }
  return found;
}

/**
 * Prints all files that other users may read in folders to which the build writes; large files such as programs and images are left
 * out. So are the containers' directories, which only root may enter: the runtime keeps each one's variables there.
 */
const OPEN_FILES =
  "find /etc /tmp /var/tmp /run /root /home /var/lib/ha-kubernetes -xdev -path '/run/containerd/*' -type d ! -perm /011 -prune -o -type f -perm /044 -size -300k -exec cat {} + 2>/dev/null | tr -d '\\0'; true";

/** Files in the lab's folder, without the hosts' disks and the plugins. */
async function labFiles(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ name }) => join(folder, name));
  const folders = entries.filter(
    (entry) => entry.isDirectory() && !["hosts", "plugins"].includes(entry.name),
  );
  const below = await Promise.all(folders.map(({ name }) => labFiles(join(folder, name))));
  return [...files, ...below.flat()];
}

function leaksIn(text: string, patterns: ReadonlyMap<string, string>): string[] {
  return [...patterns].filter(([word]) => text.includes(word)).map(([, name]) => name);
}
