/** The findings about a cluster. They are pure functions of what is expected and what was seen. */
import type { Certificate } from "../../observe/certificates";
import { readinessOf } from "../../observe/inspectedObjects";
import type { Inspection, Objects } from "../../observe/inspection";
import { isReady, type ApiObject, type NodeObject } from "../../observe/objects";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { judgeEtcd } from "./judgeEtcd";
import { judgeSystemPods } from "./judgeSystemPods";
import { judgeWorkloads } from "./judgeWorkloads";
import { fail, listed, ok, warn } from "./verdicts";

/** Remaining days below which a certificate is due. kubeadm renews certificates at an upgrade, and a month is enough to plan one. */
export const CERTIFICATE_DAYS = 30;

const KUBELET_LOG = "journalctl -u kubelet -n 50";

const namesOf = (objects: readonly ApiObject[]): string[] => objects.map(({ metadata }) => metadata.name);

/** All findings of the final checks and of `ha health` that need no pods of their own. */
export function judgeCluster(expected: Expected, seen: Inspection): Finding[] {
  return [
    ...api(expected, seen),
    ...inApi(expected, seen),
    ...judgeEtcd(expected, seen),
    ...(seen.certificates ? [certificates(seen.certificates)] : []),
  ];
}

function inApi(expected: Expected, { objects, now, api: answers }: Inspection): Finding[] {
  if (objects instanceof Error) {
    if (answers.every((answer) => answer instanceof Error)) return [];
    return [fail("cluster", `its objects can't be read: ${objects.message}`, "kubectl get nodes")];
  }
  return [
    nodes(expected, objects.nodes),
    versions(expected, objects.nodes),
    ...judgeSystemPods(expected, objects, now),
    leases(objects, now),
    tokens(objects, now),
    ...(objects.labels ? [labels(objects.labels)] : []),
    ...(objects.usage ? [metrics(objects.usage, objects.nodes)] : []),
    ...(objects.workloads ? judgeWorkloads(objects.workloads, objects, now) : []),
  ];
}

function api({ endpoint, masters }: Expected, { api: [answer, ...servers] }: Inspection): Finding[] {
  const next = `kubectl get --raw '/readyz?verbose'; on the control plane nodes: ${KUBELET_LOG}`;
  const first =
    answer instanceof Error
      ? fail("api", `https://${endpoint}/readyz: ${answer.message}`, next)
      : ok("api", `https://${endpoint} answers /readyz within ${answer} ms`);
  if (masters.length === 0) return [first];
  const silent = servers.flatMap((one, i) => (one instanceof Error ? `${masters[i]}: ${one.message}` : []));
  const count = `${masters.length - silent.length} of ${masters.length} are ready`;
  if (silent.length === 0) return [first, ok("api-servers", count)];
  const logs = `on that control plane node: ${KUBELET_LOG}; ls /var/log/pods/kube-system_kube-apiserver-*/*`;
  return [first, fail("api-servers", `${count}; ${listed(silent)}`, logs)];
}

function nodes(
  { nodes: declared, network, networkNamespace }: Expected,
  all: readonly NodeObject[],
): Finding {
  const names = namesOf(all);
  const missing = declared.filter((name) => !names.includes(name));
  if (missing.length > 0) {
    const next = `on that host: ${KUBELET_LOG}. If pulumi up has removed it: run pulumi up without its entry, then add it again`;
    return fail("nodes", `not in the cluster: ${listed(missing)}`, next);
  }
  const unready = all.filter((node) => !isReady(node));
  const down = namesOf(unready);
  if (down.length > 0) {
    if (!network || !unready.every((node) => readinessOf(node).includes("NetworkPluginNotReady")))
      return fail("nodes", `not Ready: ${listed(down)}`, `kubectl describe node ${down[0]}`);
    // A new or rebooted node has none for up to a minute. Later, a new pod of the network writes the configuration.
    const next = `wait a minute; if the nodes stay so: kubectl -n ${networkNamespace} delete pod -l k8s-app=${network} --field-selector spec.nodeName=${down[0]}`;
    return fail(
      "nodes",
      `not Ready, as the runtime has no configuration of the pod network: ${listed(down)}`,
      next,
    );
  }
  if (all.length === 0) return fail("nodes", "the cluster has no node", "kubectl get nodes");
  const others = names.filter((name) => declared.length > 0 && !declared.includes(name));
  if (others.length > 0) {
    const next = `kubectl delete node ${others[0]}, or add it to the config`;
    return warn("nodes", `${all.length} Ready, but not in the config: ${listed(others)}`, next);
  }
  const cordoned = namesOf(all.filter(({ spec }) => spec?.unschedulable));
  return cordoned.length > 0
    ? warn(
        "nodes",
        `${all.length} Ready, but cordoned: ${listed(cordoned)}`,
        `kubectl uncordon ${cordoned[0]}`,
      )
    : ok("nodes", `all ${all.length} nodes are Ready`);
}

function versions({ version }: Expected, all: readonly NodeObject[]): Finding {
  const of = (node?: NodeObject): string => node?.status?.nodeInfo?.kubeletVersion ?? "unknown";
  const wanted = version ? `v${version}` : of(all[0]);
  const others = all.flatMap((node) => (of(node) === wanted ? [] : `${node.metadata.name} ${of(node)}`));
  return others.length > 0
    ? fail(
        "versions",
        `kubelets that are not ${wanted}: ${listed(others)}`,
        "pulumi up; on that host: kubelet --version",
      )
    : ok("versions", `every kubelet is ${of(all[0])}`);
}

/** Whether controller-manager and scheduler have a leader. */
function leases(objects: Objects, now: number): Finding {
  const all = ["kube-controller-manager", "kube-scheduler"].map((name) => {
    const spec = objects.leases.find(({ metadata }) => metadata.name === name)?.spec;
    if (!spec) return { name, held: false, text: `no lease of ${name}` };
    const { holderIdentity: holder = "", renewTime = "1970", leaseDurationSeconds = 0 } = spec;
    const age = Math.floor((now - Date.parse(renewTime)) / 1000);
    const held = holder !== "" && age <= leaseDurationSeconds;
    const state = held ? holder.split("_")[0] : `held by ${holder || "nobody"}, renewed ${age} s ago`;
    return { name, held, text: `${name}: ${state}` };
  });
  const lost = all.filter(({ held }) => !held);
  const seen = listed((lost[0] ? lost : all).map(({ text }) => text));
  if (!lost[0]) return ok("leases", seen);
  const next = `kubectl -n kube-system logs -l component=${lost[0].name} --tail=20; and compare the clocks: timedatectl`;
  return fail("leases", seen, next);
}

/** Whether all tokens of joins are revoked. */
function tokens({ tokens: all }: Objects, now: number): Finding {
  if (all instanceof Error)
    return warn("bootstrap-tokens", `can't be read: ${all.message}`, "use an administrator's kubeconfig");
  const valid = all.flatMap(({ id, expires }) => (Date.parse(expires) <= now ? [] : id));
  return valid.length > 0
    ? fail("bootstrap-tokens", `valid: ${listed(valid)}`, `kubeadm token delete ${valid[0]}`)
    : ok("bootstrap-tokens", "none is valid");
}

function labels(pending: NonNullable<Objects["labels"]>): Finding {
  const next = "on a control plane node: journalctl -u ha-kubernetes-node-labels -n 50";
  if (pending === "no config")
    return fail("node-labels", "the ConfigMap with those of the config is missing", "pulumi up --refresh");
  if (pending instanceof Error) return warn("node-labels", `can't be compared: ${pending.message}`, next);
  return pending.length > 0
    ? fail("node-labels", `labels or taints differ from the config on ${listed(pending)}`, next)
    : ok("node-labels", "all nodes have the labels and taints of the config");
}

/** Whether the usage of every node is known, which `kubectl top` and autoscalers need. */
function metrics(usage: NonNullable<Objects["usage"]>, all: readonly NodeObject[]): Finding {
  const logs = "kubectl -n kube-system logs -l app.kubernetes.io/name=metrics-server --tail=20";
  if (usage instanceof Error) {
    const next = `kubectl get apiservice v1beta1.metrics.k8s.io; ${logs}`;
    return fail("metrics", `the metrics API doesn't answer: ${usage.message}`, next);
  }
  const known = new Set(namesOf(usage));
  const missing = namesOf(all).filter((name) => !known.has(name));
  return missing.length > 0
    ? fail("metrics", `no usage of ${listed(missing)}`, logs)
    : ok("metrics", "usage of every node is known");
}

function certificates(all: readonly Certificate[]): Finding {
  const [first] = all.toSorted((a, b) => a.days - b.days);
  if (!first) return warn("certificates", "none can be seen from here", "run it on a control plane node");
  return first.days < CERTIFICATE_DAYS
    ? fail("certificates", `${first.file} expires in ${first.days} days`, "ha repair certificates")
    : ok(
        "certificates",
        `${all.length} certificates, the first to expire in ${first.days} days: ${first.file}`,
      );
}
