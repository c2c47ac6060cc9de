import { join } from "node:path";
import { CERTIFICATES_SCRIPT, certificatesIn, type Certificate } from "../../components/observe/certificates";
import { seenIn } from "../../components/host/advisedError";
import { within } from "../../components/host/retry";
import { shellFile } from "../../components/host/script";
import { HostKeyError } from "../../components/host/sshLogin";
import { KUBELET_CERTIFICATE_SCRIPT } from "../../components/resources/node/scripts";
import type { HostSpec } from "../../components/spec/types";
import { messageOf } from "../shared/errors";
import { LoginError, RemoteError, type Remote } from "../../components/host/remote";

/** State of one host. */
export interface HostFacts {
  readonly host: HostSpec;
  /** `error` without its advice. */
  readonly reason?: string;
  /** Why the host's state can't be read; then all other facts are empty. */
  readonly error?: string;
  /** The host answers in spite of `error`, for example by denying the login. */
  readonly alive?: boolean;
  /** Whether `error` is another host key than the config's. */
  readonly otherKey?: boolean;
  /** Seconds by which the host's clock is ahead of this machine's. */
  readonly clock?: number;
  /** Seconds by which `clock` may be wrong: half of the time that the host took to answer. */
  readonly clockTolerance?: number;
  /** State of each enabled service in systemd's words, such as "active". */
  readonly units: Readonly<Record<string, string>>;
  /** Used space of each file system in percent, by its path. */
  readonly disks: Readonly<Record<string, number>>;
  /** Directories of the cluster that can't be written. */
  readonly readOnly: readonly string[];
  readonly certificates: readonly Certificate[];
  /** Where the kubelet has its client certificate from: the file in which it rotates it, or its kubeconfig. Absent unless the host is a node. */
  readonly kubelet?: "rotating" | "embedded";
  /** Whether the host has the virtual address. */
  readonly vip: boolean;
  /** State of each API server in the host's HAProxy, such as "UP", by the master's name. */
  readonly backends: Readonly<Record<string, string>>;
  /** When each step of the host's backup last succeeded, in seconds since 1970; and `interval`, the seconds between two backups. */
  readonly backup: Readonly<Record<string, number>>;
}

/** Seconds for the facts of a host. They take about one, and hang on a dead disk or mount. */
export const FACTS_SECONDS = 40;

/** Reads a host's facts. Does not throw: a host that can't be read has the fact `error`. */
export async function askHost(remote: Remote, vip: string, seconds = FACTS_SECONDS): Promise<HostFacts> {
  const late = `${remote.host.name}: its commands don't end within ${seconds} s`;
  try {
    return await within(seconds, readFacts(remote, vip), late);
  } catch (error) {
    return {
      ...parseFacts(remote.host, ""),
      error: messageOf(error),
      reason: seenIn(error),
      alive:
        messageOf(error) === late ||
        error instanceof LoginError ||
        (error instanceof RemoteError && error.code !== undefined),
      otherKey: error instanceof HostKeyError,
    };
  }
}

async function readFacts(remote: Remote, vip: string): Promise<HostFacts> {
  await remote.run("true");
  const before = Date.now();
  const there = Number(await remote.run("date +%s%N")) / 1e6;
  const after = Date.now();
  const clock = { clock: (there - (before + after) / 2) / 1000, clockTolerance: (after - before) / 2000 };
  const files = [
    CERTIFICATES_SCRIPT,
    KUBELET_CERTIFICATE_SCRIPT,
    join(__dirname, "scripts", "host-facts.sh"),
  ];
  const input = files.map(shellFile).join("\n");
  return { ...parseFacts(remote.host, await remote.run(`bash -s -- ${vip}`, { input })), ...clock };
}

/** Parses the output of host-facts.sh. */
export function parseFacts(host: HostSpec, output: string): HostFacts {
  const lines = output.split("\n").map((line) => line.split("\t"));
  const table = (name: string) =>
    Object.fromEntries(
      lines.flatMap(([kind, key = "", value = ""]) => (kind === name ? [[key, value]] : [])),
    );
  const numbers = (name: string) =>
    Object.fromEntries(Object.entries(table(name)).map(([key, value]) => [key, parseFloat(value)]));
  const { certificate: kubelet } = table("kubelet");
  return {
    host,
    units: table("unit"),
    disks: numbers("disk"),
    readOnly: Object.keys(table("read-only")),
    certificates: certificatesIn(output),
    ...((kubelet === "rotating" || kubelet === "embedded") && { kubelet }),
    vip: lines.some(([kind]) => kind === "vip"),
    backends: table("backend"),
    backup: numbers("backup"),
  };
}
