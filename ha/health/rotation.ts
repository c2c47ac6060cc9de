import type { Hosts } from "../../components/observe/hosts";
import { keysOn } from "../../components/observe/keys";
import { observeKeys } from "../../components/observe/keysInCluster";
import { RunningCluster } from "../../components/observe/runningCluster";
import { KeyState, planRotation, takesPart } from "../../components/plan/rotation";
import { describeWait } from "../../components/plan/rotationRefusals";
import { namesIn } from "../../components/plan/wanted";
import type { Finding } from "../../components/resources/checks/findings";
import { KEYS } from "../../components/spec/rotation";
import { warn } from "./findings";

/** A warning if a rotation is unfinished. It needs no config: the control plane nodes tell which keys were rotated, and how far. */
export async function rotationFindings(running: Hosts): Promise<Finding[]> {
  const cluster = new RunningCluster(running, { patience: 0, deadline: 60 });
  const { hosts: all, topology } = cluster.hosts.access;
  const masters = await cluster.hosts.each(keysOn, cluster.hosts.masters);
  const keys = KEYS.filter((key) =>
    masters.some(({ keys: { [key]: held } }) => held?.stage !== undefined || (held?.generation ?? 0) > 0),
  );
  if (keys.length === 0) return [];
  const hosts = all.filter((host) => keys.some((key) => takesPart(host, key)));
  const generations = Object.fromEntries(
    keys.map((key) => [key, Math.max(...masters.map((host) => host.keys[key]?.generation ?? 0))]),
  );
  const goal = { topology, hosts, generations, raised: [], ignoreNamespaces: [], changing: [] };
  const seen = await observeKeys(cluster, keys, namesIn(hosts)).finally(() => cluster.kube.close());
  const state = new KeyState(goal, seen);
  const { change, finish, waits } = planRotation(state);
  const unfinished = new Set([...change, ...finish].flatMap((stage) => stage.keys));
  // Old encryption keys stay, so only their number tells of a new one that no node uses yet.
  const counts = state.holders("encryptionKey").map(({ trusted, generation }) => trusted.length - generation);
  if (keys.includes("encryptionKey") && new Set(counts).size > 1) unfinished.add("encryptionKey");
  const left = [
    ...(unfinished.size > 0 ? [`the rotation of ${[...unfinished].join(", ")} is unfinished`] : []),
    ...waits.map(describeWait),
  ];
  return left.length === 0 ? [] : [warn("rotation", left.join("; "), "pulumi up, whose preview tells more")];
}
