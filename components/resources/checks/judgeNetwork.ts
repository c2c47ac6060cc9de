import type { PodObject } from "../../observe/objects";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { fail, listed, ok, warn } from "./verdicts";

const NETWORK_LOGS = "look at the logs of calico-node or kube-router";
/** The command that shows why a pod does not run. */
export const EVENTS = "kubectl get events -A --sort-by=.lastTimestamp";

/** A connection that the check pod on a node has to make. */
export interface Dial {
  readonly check: "pod-network" | "service" | "dns" | "network-policy";
  readonly from: string;
  readonly to: string;
  /** The request to agnhost. */
  readonly query: string;
  /** Its report; absent if the API server got none. */
  readonly answer?: string | undefined;
}

/** What the check pods have shown. */
export interface Probed {
  readonly nodes: readonly string[];
  readonly dials: readonly Dial[];
  /** Output of `kubectl logs` for all of them. */
  readonly logs: string;
  /** Output of `kubectl exec` for a connection that the policy denies; CONNECTED if it was made. */
  readonly denied: string;
}

/** Whether the connection was made. */
export const isAnswered = ({ answer }: Dial): boolean => answer?.includes('"responses":[') === true;

/** Whether a finding names pods that run but don't reach each other, which is the cause of other failures. */
export const isCut = ({ check, seen }: Finding): boolean =>
  check === "pod-network" && seen.includes("can't reach");

/** A pod's phase, or why it waits. */
export function stateOf({ status = {} }: Pick<PodObject, "status"> = {}): string {
  const waiting = status.containerStatuses?.[0]?.state?.waiting;
  return waiting ? `${waiting.reason} ${waiting.message ?? ""}`.trim() : (status.phase ?? "Pending");
}

/** A failure unless all check pods of the network run. @param count how many there should be */
export function judgeProbePods(all: readonly PodObject[], count: number): Finding[] {
  const pods = all.filter(({ metadata }) => metadata.name !== "volume");
  const waiting = pods
    .filter((pod) => stateOf(pod) !== "Running" || !pod.status?.podIP)
    .map((pod) => `${pod.metadata.name} on ${pod.spec.nodeName ?? "no node yet"}: ${stateOf(pod)}`);
  if (waiting.length === 0 && pods.length >= count) return [];
  const seen = `pods don't run: ${listed(waiting) || "the check pods are not there"}`;
  return [fail("pod-network", seen, `${EVENTS}; on that node: journalctl -u kubelet -n 50`)];
}

/** Whether the pods reach each other, a Service and the DNS, a policy holds, and the API server reaches the kubelets. */
export function judgeNetwork({ policiesOptional }: Expected, probed: Probed): Finding[] {
  const { nodes, dials, denied } = probed;
  const judge = (check: Dial["check"], seen: string, next: string): Finding => {
    const all = dials.filter((dial) => dial.check === check);
    const failed = all.filter((dial) => !isAnswered(dial));
    if (failed.length === 0) return ok(check, `${all.length} ${seen}`);
    const broken = ({ answer = "" }: Dial): boolean => /"errors":\[|port param are invalid/.test(answer);
    const paths = failed.map(
      (dial) => `${dial.from} ${broken(dial) ? `can't reach ${dial.to}` : "doesn't answer"}`,
    );
    // Without the requested URL and its 2000 letters.
    const reason = failed
      .findLast(broken)
      ?.answer?.replace(/.*"errors":\["|"\].*/g, "")
      .replace(/.*\\": /, "");
    return fail(check, `${listed([...new Set(paths)])}${reason ? `: ${reason.slice(0, 240)}` : ""}`, next);
  };
  const outcome = /^(CONNECTED|TIMEOUT|REFUSED|OTHER)/m.exec(denied)?.[1];
  const policy = (): Finding => {
    if (nodes.length < 2) return warn("network-policy", "not checked: that needs two nodes", "add a worker");
    if (outcome !== "CONNECTED")
      return judge(
        "network-policy",
        `allowed connections pass, a denied one ends in ${outcome ?? "an error"}`,
        NETWORK_LOGS,
      );
    if (!policiesOptional)
      return fail("network-policy", "a connection that a policy denies goes through", NETWORK_LOGS);
    const seen = "your pod network enforces no NetworkPolicy, not those of the add-ons either";
    return warn("network-policy", seen, "switch that on in your pod network");
  };
  const ports = `open the ports of docs/hosts.md between these nodes; ${NETWORK_LOGS} there; on both: ip route`;
  return [
    kubelets(probed, outcome !== undefined),
    judge("pod-network", `pairs of ${nodes.length} nodes reach each other with 2000 bytes`, ports),
    judge(
      "service",
      "nodes reach a Service by its cluster address",
      "on that node: kubectl -n kube-system logs -l k8s-app=kube-proxy",
    ),
    judge(
      "dns",
      `names were answered on ${nodes.length} nodes`,
      "kubectl -n kube-system logs -l k8s-app=kube-dns",
    ),
    policy(),
  ];
}

function kubelets({ nodes, logs, denied }: Probed, executed: boolean): Finding {
  const next = "kubectl get csr; on that node: journalctl -u kubelet -n 50";
  const errorIn = (text: string): string =>
    text
      .split("\n")
      .findLast((line) => /^[^[]/.test(line))
      ?.slice(0, 240) ?? "";
  if (!executed) return fail("kubelets", `kubectl exec on ${nodes[0]}: ${errorIn(denied)}`, next);
  const silent = nodes.filter((node) => !logs.includes(`[pod/peer-${node}/`));
  return silent.length > 0
    ? fail("kubelets", `no kubectl logs from ${listed(silent)}: ${errorIn(logs)}`, next)
    : ok("kubelets", `${nodes.length} of ${nodes.length} give logs, ${nodes[0]} takes kubectl exec`);
}
