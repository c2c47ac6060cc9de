import { setTimeout as sleep } from "node:timers/promises";
import { inParallel } from "../../host/parallel";
import { Remote, RemoteError, UnreachableError } from "../../host/remote";
import { within } from "../../host/retry";
import { rolesOf } from "../../spec/hosts/roles";
import { timeoutOf } from "../../spec/timeoutFactor";
import type { ClusterSpec, HostSpec } from "../../spec/types";
import { hostCheckCommand } from "./checkScript";
import { readReport, type HostReport } from "./reports";

/** Hosts that are checked at once if no jump host limits that. */
const AT_ONCE = 64;

/** Seconds for the checks of one role; they take about one second, and hang on a dead disk or mount. */
const CHECK_SECONDS = 90;

/** Errors of a connection to a machine that may still boot. */
const BOOTING = /ECONNREFUSED|ECONNRESET|EHOSTUNREACH|refused|no route|timed out/i;

/** Options of {@link checkHosts}. */
export interface CheckOptions {
  /** Private ssh key; undefined: the ssh agent of SSH_AUTH_SOCK. */
  readonly key: string | undefined;
  /** Seconds for which a host that does not answer is asked again; 0 by default. */
  readonly bootSeconds?: number;
}

/** The hosts of the config that the cluster does not have yet, once for each role. A reinstalled host has another host key. */
export function newHosts({ hosts }: Pick<ClusterSpec, "hosts">, before: readonly HostSpec[]): HostSpec[] {
  const machine = ({ name, address, ssh }: HostSpec): string => `${name} ${address} ${ssh.hostKey}`;
  const known = new Map(before.map((host) => [machine(host), rolesOf(host)]));
  return Object.values(hosts)
    .flat()
    .filter((host) => known.get(machine(host))?.includes(host.role) !== true);
}

/** Runs the preflight checks on hosts, which changes nothing there. A host with several roles is in `hosts` once for each, and gets one report. */
export async function checkHosts(
  cluster: ClusterSpec,
  hosts: readonly HostSpec[],
  { key, bootSeconds = 0 }: CheckOptions,
): Promise<HostReport[]> {
  const machines = new Map<string, HostSpec[]>();
  for (const host of hosts) machines.set(host.name, [...(machines.get(host.name) ?? []), host]);
  const until = Date.now() + bootSeconds * 1000;
  const check = (roles: readonly HostSpec[]): Promise<HostReport> => {
    const remote = new Remote(roles[0] as HostSpec, key);
    return checkHost(cluster, roles, remote, until).finally(() => remote.close());
  };
  return inParallel([...machines.values()], check, hosts.some(({ ssh }) => ssh.jump) ? undefined : AT_ONCE);
}

async function checkHost(
  cluster: ClusterSpec,
  roles: readonly HostSpec[],
  remote: Remote,
  until: number,
): Promise<HostReport> {
  const { name } = remote.host;
  try {
    const askedAt = Date.now() / 1000;
    const outputs: string[] = [];
    for (const host of roles) {
      const { command, input } = hostCheckCommand(cluster, host);
      outputs.push(await inTime(remote.run(command, { input }), timeoutOf(cluster, CHECK_SECONDS)));
    }
    const report = readReport(name, outputs, askedAt);
    return await remote.checkSftp().then(
      () => report,
      (error: unknown) => ({ ...report, problems: [...report.problems, failure(remote.host, error)] }),
    );
  } catch (error) {
    if (!(error instanceof UnreachableError && BOOTING.test(error.message) && Date.now() < until))
      return { name, problems: [failure(remote.host, error)] };
    remote.close();
    await sleep(2000);
    return checkHost(cluster, roles, remote, until);
  }
}

function inTime(output: Promise<string>, seconds: number): Promise<string> {
  const late = `the checks did not end within ${seconds} s. Likely cause: a disk or mount hangs. Next: on the host: df`;
  return within(seconds, output, late);
}

/** Why a host could not be checked, with the cure where it is known. */
export function failure({ name, ssh }: HostSpec, error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  const seen = (message.startsWith(`${name}: `) ? message : `${name}: ${message}`).replaceAll("\n", "; ");
  if (!(error instanceof RemoteError)) return seen;
  // cloud-init puts a command before root's keys that prints 'Please login as the user ...' and ends with this code.
  if (error.code === 142 && ssh.user === "root")
    return `${name}: the login as root runs no command. Likely cause: a cloud image. Next: set ssh.user to the image's user, such as ubuntu or debian.`;
  // The last two are the words of sudo-rs.
  if (!/^sudo(-rs)?: .*(password|tty|authentication is required|I'm afraid)|sudoers/m.test(error.stderr))
    return seen;
  const [without, line] = error.stderr.includes("must have a tty")
    ? ["a terminal", `Defaults:${ssh.user} !requiretty`]
    : ["a password", `${ssh.user} ALL=(ALL) NOPASSWD: ALL`];
  return `${name}: the ssh user ${ssh.user} is not root and may not use sudo without ${without}. Next: add '${line}' to sudoers, or set ssh.user to root.`;
}
