import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { inParallel } from "../../components/host/parallel";
import { shellQuote } from "../../components/host/quote";
import type { Remote } from "../../components/host/remote";
import type { Topology } from "../../components/spec/types";
import { timeOfName } from "../backup/snapshots";

const NOTES = "/var/lib/ha-kubernetes";
/** Read by the hosts' scripts, which delete it when etcd runs: see BEGIN_WITH in install-backup.sh. */
const BEGIN_WITH = `${NOTES}/begin-with`;
const COPY = `${BEGIN_WITH}.db`;
/** A member of external etcd does not start without data if this file exists. */
const SERVED = `${NOTES}/etcd-served`;

/** A snapshot ends with the SHA-256 of all bytes before. */
const CHECKSUM_BYTES = 32;

/** The data with which etcd starts: none, a snapshot in the remote store, or a file on this machine with its size in bytes. */
export type Choice = "empty" | { readonly name: string } | { readonly file: string; readonly size: number };

type EtcdHost = Pick<Remote, "host" | "run">;

/** What the operator means by `wanted`. @throws if it is a damaged file, or can't be a snapshot in the remote store */
export async function snapshotChoice(wanted: string, hasStore: boolean): Promise<Choice> {
  const found = statSync(wanted, { throwIfNoEntry: false });
  if (found?.isFile()) {
    if (await isWhole(wanted, found.size)) return { file: wanted, size: found.size };
    throw new Error(
      `${wanted} is not a whole snapshot: its checksum is wrong. Likely cause: a broken copy, or a file that ` +
        "'etcdctl snapshot save' did not write. Next: copy it again, or take another snapshot",
    );
  }
  const isName = timeOfName(wanted) !== undefined && /^\w+Z-[\w.-]+$/.test(wanted) && !wanted.endsWith(".db");
  if (isName && hasStore) return { name: wanted };
  throw new Error(
    hasStore
      ? `${wanted} is neither a file nor the name of a snapshot, such as 20261218T040000Z-m2. Next: pulumi up, which stops and names the newest snapshot`
      : `${wanted} is not a file, and etcd.backup has no remote store. Next: name a snapshot's file: ha rebuild FILE`,
  );
}

async function isWhole(file: string, size: number): Promise<boolean> {
  const start = size - CHECKSUM_BYTES;
  if (start <= 0) return false;
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file, { end: start - 1 })) hash.update(chunk as Buffer);
  return hash.digest().equals(await buffer(createReadStream(file, { start })));
}

/** @throws unless all hosts are new: data on one of them may be newer than any snapshot, and `up` does not build a node a second time */
export async function refuseHostsInUse(hosts: readonly EtcdHost[]): Promise<void> {
  const states = await inParallel(hosts, (remote) =>
    remote.run(
      `if [ -e /var/lib/etcd/member/wal ]; then echo data; elif [ -e ${NOTES}/built ]; then echo built; fi`,
    ),
  );
  const names = (state: string): string =>
    hosts.flatMap(({ host }, i) => (states[i] === state ? host.name : [])).join(", ");
  const seen = names("data")
    ? `etcd still has data on ${names("data")}`
    : names("built") && `these control plane nodes were not reinstalled: ${names("built")}`;
  if (seen)
    throw new Error(
      `${seen}; nothing was changed. Next: ha restore --dry-run; ` +
        "if that refuses, docs/operations/disaster-recovery.md tells how to save the data and rebuild",
    );
}

/** Leaves the choice on the hosts, in place of an earlier one. @param hosts all hosts of etcd, in the order of the config */
export async function noteChoice(
  hosts: readonly EtcdHost[],
  topology: Topology,
  choice: Choice,
): Promise<void> {
  const onAll = (command: string): Promise<string[]> =>
    inParallel(hosts, (remote) =>
      remote.run(`set -e; install -d -m 0755 ${NOTES}; ${command}; sync -f ${NOTES}`),
    );
  const beginWith = (word: string): Promise<string[]> =>
    onAll(`echo ${shellQuote(word)} >${BEGIN_WITH}.new; mv ${BEGIN_WITH}.new ${BEGIN_WITH}`);
  if (choice === "empty") await beginWith("nothing");
  else if (topology === "external") await onAll(`touch ${SERVED}; rm -f ${BEGIN_WITH}`);
  else if ("name" in choice) await beginWith(choice.name);
  else {
    // Only the first host begins the cluster. All get the note, and before the copy, so that `up` fails rather than starts empty
    // if the copy is cut off or the config's order changes.
    await beginWith(COPY);
    await hosts[0]?.run(
      `set -e; umask 077; cat >${COPY}; [ "$(stat -c %s ${COPY})" = ${choice.size} ]; sync ${COPY}`,
      { input: createReadStream(choice.file) },
    );
  }
}
