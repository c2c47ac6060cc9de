/** The drill `restore`: the newest snapshot is restored beside the cluster, and read through a throw-away API server. */
import { PassThrough } from "node:stream";
import { seenIn } from "../../components/host/advisedError";
import { runCommand } from "../../components/host/phases";
import { RemoteError } from "../../components/host/remote";
import { BACKUP_PROGRAM } from "../../components/spec/wellKnown";
import { listSnapshots } from "../backup/snapshotSource";
import type { HaRun } from "../shared/hosts";
import type { Marks } from "./marks";
import { now } from "./probes/answers";
import { check, rounded, verdictOf, type Change, type Result } from "./result";
import { commandOf, Sessions } from "./session";
import { PROBE_SECONDS } from "./states";

/** What the drill does. */
export const RESTORE_TITLE =
  "the newest snapshot is restored beside the cluster, and read through its own API server";

/** MiB for etcd's programs and its log. */
const OTHER_MIB = 256;

/** @throws if a host can't be reached, or has no room */
export async function runRestore({ cluster, progress }: HaRun, marks: Marks): Promise<Omit<Result, "drill">> {
  const { hosts } = cluster;
  const result = (notes: string[], seconds?: number): Omit<Result, "drill"> => {
    const checks = [check("its objects are read, Secrets included", seconds, marks.restore, "s")];
    return { title: RESTORE_TITLE, verdict: verdictOf(checks), checks, notes };
  };
  const { snapshots, storeSilent } = await listSnapshots(hosts.members, (line) => progress.say(line));
  if (storeSilent) return result(["The remote store does not answer. Next: ha backup verify"]);
  const newest = snapshots.find(({ snapshot }) => snapshot.where.includes("store")) ?? snapshots[0];
  if (!newest) return result(["There is no snapshot. Next: ha backup now"]);
  const { name, size, time } = newest.snapshot;
  // Members without a copy of their own come last, and have to download it.
  const source = hosts.named(newest.hosts.at(-1) ?? "");
  // Only a control plane node has the key for the Secrets.
  const target = hosts.masters.includes(source) ? source : await cluster.controlPlaneNode();

  const sessions = new Sessions(hosts.access.sshPrivateKey);
  const [began, changes] = [now(), [] as Change[]];
  const stage = <T>(state: string, work: () => Promise<T>): Promise<T> => {
    changes.push({ at: rounded(now() - began), of: "snapshot", state });
    return progress.stage(state, work);
  };
  try {
    for (const { host } of new Set([source, target]))
      await sessions.start(host, ["workspace", PROBE_SECONDS, Math.ceil((2 * size) / 2 ** 20) + OTHER_MIB]);
    try {
      const place = await stage(`fetched on ${source.host.name}`, async () => {
        const from = await runCommand(source, commandOf(["gather", BACKUP_PROGRAM, name]), {
          hostProxy: true,
        });
        if (source !== target) {
          const files = new PassThrough();
          await Promise.all([
            source.run(commandOf(["pack"]), { output: files }),
            target.run(commandOf(["unpack"]), { input: files }),
          ]);
        }
        return from === "store" ? "the remote store" : `the disk of ${source.host.name}`;
      });
      const counts = await stage(`restored and read on ${target.host.name}`, () =>
        target.run(commandOf(["read_back", Math.ceil(marks.restore)])),
      );
      const [seconds, minutes] = [now() - began, Math.round((began - Date.parse(time) / 1000) / 60)];
      const note = `${name} came from ${place}, is ${minutes} min old, and has ${counts.replaceAll("\n", ", ")}.`;
      return { ...result([note], seconds), timeline: { from: 0, to: rounded(seconds), changes, probes: [] } };
    } catch (error) {
      if (error instanceof RemoteError && error.code === undefined) throw error;
      return result([`${name} can't be restored: ${seenIn(error)}`]);
    }
  } finally {
    await sessions.end();
  }
}
