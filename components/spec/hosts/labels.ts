import { z } from "zod";
import type { ValueError } from "../problems";
import { error, hostsOf, warning, type Rule, type RuleProblem } from "../rules";
import type { ClusterConfig } from "../schema";
import { about, text } from "../schemaHelpers";
import { textMap } from "../textMap";
import { keepsPodsOff, parseTaint, TAINT_EFFECTS } from "./taints";

/** Keys of a host that become labels and taints of its node. */
export const labelKeys = {
  labels: textMap(checkNodeLabel)
    .optional()
    .meta(about("[Labels](node-settings.md#labels-and-taints) of the node.")),
  taints: z
    .array(text(checkTaint))
    .optional()
    .meta(about("Taints of the node, each `KEY=VALUE:EFFECT` or `KEY:EFFECT`.")),
};

/** Rules of these keys. */
export const labelRules: readonly Rule[] = [onNodesOnly, workerLabel, repeatedTaints, untaintedWorker];

/** @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set */
const NAME = /^[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?$/;
const PREFIX = /^(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/** Labels that have another owner, and what to do instead. */
const OWNED_LABELS: readonly (readonly [RegExp, string])[] = [
  [/^topology\.kubernetes\.io\/zone$/, "use the host's key zone"],
  [/^ha-kubernetes\.io\/rack$/, "use the host's key rack"],
  [/^node-role\.kubernetes\.io\/control-plane$/, "use the host's key role"],
  [/^(beta\.)?kubernetes\.io\/(hostname|os|arch)$/, "delete it: the kubelet sets it"],
];

/** Taints that Kubernetes sets and removes by a node's state. */
const STATE_TAINTS = /^node\.(cloudprovider\.)?kubernetes\.io\//;

function checkNodeLabel(key: string, value: string): ValueError | undefined {
  const [, cure] = OWNED_LABELS.find(([pattern]) => pattern.test(key)) ?? [];
  return cure === undefined ? checkPair(key, value) : { message: "is a label that is set already", cure };
}

function checkTaint(written: string): ValueError | undefined {
  const taint = parseTaint(written);
  if (taint === undefined)
    return {
      message: "is not a taint",
      cure: `write KEY=VALUE:EFFECT or KEY:EFFECT, with one of the effects ${TAINT_EFFECTS.join(", ")}`,
    };
  if (taint.key === "node-role.kubernetes.io/control-plane")
    return { message: "follows from the host's role", cure: "delete it, and use the host's key role" };
  if (STATE_TAINTS.test(taint.key))
    return { message: "is a taint that Kubernetes manages", cure: "choose a key such as example.com/gpu" };
  return checkPair(taint.key, taint.value ?? "");
}

function checkPair(key: string, value: string): ValueError | undefined {
  const slash = key.indexOf("/");
  if (!NAME.test(key.slice(slash + 1)) || (slash >= 0 && !PREFIX.test(key.slice(0, slash))))
    return {
      message: "has a key that Kubernetes refuses",
      cure: "write it like example.com/gpu: an optional lower-case DNS name and /, then at most 63 letters, digits, - _ .",
    };
  return value === "" || NAME.test(value)
    ? undefined
    : {
        message: "has a value that Kubernetes refuses",
        cure: "write at most 63 letters and digits, with - _ . between them",
      };
}

/** Only nodes have labels and taints. */
function* onNodesOnly(config: ClusterConfig): Generator<RuleProblem> {
  const nodes = new Set([...hostsOf(config, "master"), ...hostsOf(config, "worker")]);
  for (const [i, host] of config.hosts.entries())
    for (const key of ["labels", "taints"] as const)
      if (Object.keys(host[key] ?? {}).length > 0 && host.lost !== true && !nodes.has(host))
        yield error(
          `hosts[${i}].${key}`,
          host[key],
          "on a host that is no Kubernetes node",
          "delete them: only control plane nodes and workers have them",
        );
}

/** On a control plane node this label says that it is a worker too. */
function* workerLabel({ hosts }: ClusterConfig): Generator<RuleProblem> {
  const label = "node-role.kubernetes.io/worker";
  for (const [i, { labels, role }] of hosts.entries())
    if (labels?.[label] !== undefined && role.includes("master"))
      yield error(
        `hosts[${i}].labels`,
        label,
        "follows from a control plane node's roles",
        "delete it, and write role: [control-plane, worker]",
      );
}

/** The API takes one taint for each key and effect. */
function* repeatedTaints({ hosts }: ClusterConfig): Generator<RuleProblem> {
  for (const [i, { taints = [] }] of hosts.entries()) {
    const kinds = taints.map((taint) => taint.replace(/=.*:/, ":"));
    for (const [k, kind] of kinds.entries())
      if (kinds.indexOf(kind) < k)
        yield error(
          `hosts[${i}].taints[${k}]`,
          taints[k],
          "repeats a key with its effect",
          "keep one of them",
        );
  }
}

/** Only DaemonSets of the add-ons tolerate taints. On a running cluster an error would keep a dead worker in it. */
function* untaintedWorker(config: ClusterConfig, living: boolean): Generator<RuleProblem> {
  const workers = hostsOf(config, "worker");
  if (workers.length === 0 || !workers.every(keepsPodsOff)) return;
  yield (living ? warning : error)(
    "hosts[].taints",
    undefined,
    "keep pods off every worker, so the add-ons and the checks of `up` can't run",
    "leave a worker without taints, or use the effect PreferNoSchedule",
  );
}
