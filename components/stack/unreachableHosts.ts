import * as pulumi from "@pulumi/pulumi";
import { seenIn } from "../host/advisedError";
import { hasEngine } from "../host/hasEngine";
import { LoginError, Remote, UnreachableError } from "../host/remote";
import { oldestMaster } from "../spec/hosts/origins";
import type { ClusterSpec, HostSpec } from "../spec/types";
import { plainKey } from "../host/connection";
import { allHosts, onceEach } from "../spec/hosts/roles";

type StoredKey = { readonly sshPrivateKey?: string | undefined };

const EARLIER_LOGIN =
  ". The wipe uses the ssh settings of the last pulumi up: if you have changed them, let the earlier ones work on this host";

/**
 * Warns of dead hosts that `pulumi up` needs, and names the cure, which Pulumi's own error does not. They are the oldest master, where the checks
 * run, and the hosts that leave, which are wiped. Warns as well of hosts that are marked as lost and live. It does nothing in previews, as CI
 * often reaches no host.
 *
 * @param before hosts of the cluster's last complete `up`
 * @param privateKey private ssh key; default: the ssh agent of SSH_AUTH_SOCK
 * @param stored the key of that `up`, with which Pulumi wipes a host; by default the same
 */
export async function warnOfUnreachableHosts(
  cluster: ClusterSpec,
  before: readonly HostSpec[],
  privateKey?: pulumi.Input<string>,
  stored?: StoredKey,
): Promise<void> {
  if (pulumi.runtime.isDryRun() || !hasEngine()) return;
  const warnings = await unreachableHosts(cluster, before, await plainKey(privateKey), stored);
  await Promise.all(warnings.map((warning) => pulumi.log.warn(warning)));
}

/** The warnings. @param key private ssh key; undefined: the ssh agent of SSH_AUTH_SOCK */
export async function unreachableHosts(
  cluster: ClusterSpec,
  before: readonly HostSpec[],
  key: string | undefined,
  stored: StoredKey = { sshPrivateKey: key },
): Promise<string[]> {
  const listed = new Set([...allHosts(cluster), ...cluster.lostHosts].map(({ name }) => name));
  const leaving = before.filter(({ name }) => !listed.has(name));
  const oldest = oldestMaster(cluster);
  const needed: [host: HostSpec, problem: string, cure: string][] = [
    ...cluster.hosts.masters
      .filter((host) => host === oldest)
      .map((host): [HostSpec, string, string] => [
        host,
        "is the oldest control plane node, where `pulumi up` runs the checks",
        "add `lost: true` to its entry",
      ]),
    ...leaving.map((host): [HostSpec, string, string] => [
      host,
      "has left the config, and has to be wiped",
      "put its entry back, with `lost: true`",
    ]),
  ];
  const warnings = needed.map(async ([host, problem, cure]) => {
    const leaves = leaving.includes(host);
    const error = await loginProblem(host, leaves ? stored.sshPrivateKey : key);
    if (error instanceof LoginError)
      return [`${host.name} ${problem}, but: ${error.message}${leaves ? EARLIER_LOGIN : ""}`];
    if (!(error instanceof UnreachableError)) return [];
    return [
      `${host.name} ${problem}, but it does not answer by ssh (${seenIn(error)}). If it is permanently lost, ${cure}; otherwise start it. Then run pulumi up again${leaves ? EARLIER_LOGIN : ""}`,
    ];
  });
  return (await Promise.all([...warnings, ...returnedHosts(cluster, key)])).flat();
}

/** Warnings of hosts that are marked as lost and answer all the same. */
function returnedHosts({ hosts, lostHosts }: ClusterSpec, key: string | undefined): Promise<string[]>[] {
  // A new host may have the address of a lost one.
  const taken = new Set(Object.values(hosts).flatMap((list) => list.map(({ address }) => address)));
  return onceEach(lostHosts)
    .filter(({ address }) => !taken.has(address))
    .map(async (host) => {
      if ((await loginProblem(host, key)) !== undefined) return [];
      return [
        `${host.name} has \`lost: true\` in the config, but answers by ssh. Switch it off; or delete \`lost: true\`, and it joins the cluster again. ` +
          "To wipe it, delete its entry after that",
      ];
    });
}

/** Why a host runs no command; undefined if it does. */
async function loginProblem(host: HostSpec, key: string | undefined): Promise<unknown> {
  const remote = new Remote(host, key);
  return remote
    .run("true")
    .then(
      () => undefined,
      (error: unknown) => error,
    )
    .finally(() => remote.close());
}
