import type { types } from "@pulumi/kubernetes";

/**
 * Security context of a container that fits the restricted Pod Security level, with a read-only root filesystem.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
 */
export const RESTRICTED: types.input.core.v1.SecurityContext = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
  capabilities: { drop: ["ALL"] },
  seccompProfile: { type: "RuntimeDefault" },
};

/** User and group id of `nobody`, for images that have no user of their own. */
export const NOBODY = 65534;

/** A pod affinity term of plain values, which programs can read in `NFS_CSI_VALUES`. */
export interface HostTerm {
  topologyKey: string;
  labelSelector: { matchLabels: Record<string, string> };
}

/** Affinity term: the host of a pod with these labels. */
function hostOf(matchLabels: Record<string, string>): HostTerm {
  return { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels } };
}

/** Affinity that puts replicas with these labels on different hosts as long as there are enough hosts. */
export function preferSeparateHosts(matchLabels: Record<string, string>): types.input.core.v1.Affinity {
  return {
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, podAffinityTerm: hostOf(matchLabels) },
      ],
    },
  };
}

/** Affinity that never puts two replicas with these labels on the same host: the loss of one host would cost both. */
export function requireSeparateHosts(matchLabels: Record<string, string>): {
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: HostTerm[] };
} {
  return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [hostOf(matchLabels)] } };
}

/**
 * Constraints that keep two replicas on different nodes from the start of a cluster. A mere preference puts both on the first node that is Ready.
 *
 * @see https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
 */
export function spreadOverNodes(matchLabels: Record<string, string>): object[] {
  const { topologyKey, labelSelector } = hostOf(matchLabels);
  return [
    {
      maxSkew: 1,
      // While the first node is the only one, it would get both pods without any skew.
      minDomains: 2,
      topologyKey,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector,
      // Counts only pods of the same version. Otherwise a rollout on two nodes would never end.
      matchLabelKeys: ["pod-template-hash"],
    },
  ];
}

/** Affinity that puts a pod on the host of a pod with these labels. */
export function requireHostOf(matchLabels: Record<string, string>): types.input.core.v1.Affinity {
  return { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [hostOf(matchLabels)] } };
}

/**
 * Seconds that a pod goes on serving after it was told to stop, as nodes still send it new connections. Mostly they notice within a second.
 * On overloaded nodes (a load of 30 on 2 CPUs) 5 s still loses one request in 5000; 15 s loses none.
 */
export const PRE_STOP_SECONDS = 15;

/**
 * Timing of liveness probes: the kubelet restarts a container after a minute without an answer, and waits 5 s for each. With the defaults
 * (three probes, 1 s each) busy hosts restart healthy containers, and the restarts make the hosts busier.
 */
export const LIVENESS = { periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 };

/**
 * Timeout of readiness probes: 5 s. Each probe sets its own period. With the kubelet's default of 1 s all replicas on busy hosts leave
 * their Services at once and come back. Each time kube-proxy rewrites its rules on every node, which keeps the hosts busy: the checks of `up`
 * then take about eight times as long.
 */
export const READINESS = { timeoutSeconds: 5 };

/** Affinity that keeps pods off the control plane nodes, also pods that tolerate every taint. */
export const WORKERS_ONLY = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        {
          matchExpressions: [
            { key: "node-role.kubernetes.io/control-plane", operator: "DoesNotExist" as const },
          ],
        },
      ],
    },
  },
};

/** {@link WORKERS_ONLY}, widened to the control plane nodes that are workers too if the cluster has any. */
export function onWorkers(controlPlaneWorks: boolean): Pick<types.input.core.v1.Affinity, "nodeAffinity"> {
  if (!controlPlaneWorks) return WORKERS_ONLY;
  const nodeSelectorTerms = [
    ...WORKERS_ONLY.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms,
    { matchExpressions: [{ key: "node-role.kubernetes.io/worker", operator: "Exists" }] },
  ];
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
}
