import { z } from "zod";
import { auditRulesSchema } from "./auditRules";
import { flagsOf } from "./controlPlaneArgs";
import { oidcSchema } from "./oidc";
import type { ProfileName } from "./profiles";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import { checkSan } from "./validators/addresses";

/** The API server's own defaults (apiserver server/config.go); upstream raises them above 500 nodes only. */
const REQUESTS = { maxRequestsInflight: 400, maxMutatingRequestsInflight: 200 };

/**
 * Seconds without a status after which a node is NotReady: five missed reports of 10 s each, the default since Kubernetes 1.32
 * (nodelifecycle defaults.go, kubernetes#127352).
 */
const NODE_GRACE = { nodeMonitorGraceSeconds: 50 };

/** What `fastFailover` sets. A kubelet renews its lease after a quarter of its time, and so tries three times before its node is NotReady. */
export const FAST_FAILOVER = {
  etcd: { heartbeatMs: 50, electionMs: 500 },
  nodes: { nodeMonitorGraceSeconds: 15 },
  controllerManager: { "node-monitor-period": "2s" },
  // The frequency is also the timeout of a renewal.
  kubelet: { nodeLeaseDurationSeconds: 16, nodeStatusUpdateFrequency: "4s" },
};

/** Defaults of each profile; `podEvictionSeconds`: how long a pod tolerates a NotReady or unreachable node. */
export const CONTROL_PLANE = {
  // Few workers carry everything, so the pods of a dead worker are replaced after about two minutes; upstream's 300 s is for large clusters.
  compact: { ...REQUESTS, ...NODE_GRACE, podEvictionSeconds: 60 },
  small: { ...REQUESTS, ...NODE_GRACE, podEvictionSeconds: 60 },
  // Between the 60 s of small and upstream's 300 s: a rebooting worker is back within two minutes.
  medium: { ...REQUESTS, ...NODE_GRACE, podEvictionSeconds: 120 },
  large: {
    // Upstream's own step above 500 nodes, which 500 workers and 5 masters are (cluster/gce/gci/configure-kubeapiserver.sh).
    maxRequestsInflight: 1500,
    maxMutatingRequestsInflight: 500,
    ...NODE_GRACE,
    // Upstream's own (DefaultTolerationSeconds): with hundreds of workers a broken switch must not move everything.
    podEvictionSeconds: 300,
  },
} satisfies Record<ProfileName, object>;

/** Section `controlPlane`. */
export const controlPlaneSchema = z
  .strictObject({
    extraSans: z
      .array(text(checkSan))
      .default([])
      .meta(about("More names and addresses for the API servers' certificates; a name may begin with `*.`.")),
    fastFailover: z
      .boolean()
      .optional()
      .meta(
        about(
          "[Notice a dead node or etcd leader sooner](operations/failover.md#faster-failover); it needs steady disks and networks.",
          "false",
        ),
      ),
    oidc: oidcSchema,
    auditRules: auditRulesSchema,
    apiServerArgs: flagsOf("kube-apiserver"),
    controllerManagerArgs: flagsOf("kube-controller-manager"),
    schedulerArgs: flagsOf("kube-scheduler"),
  })
  .prefault({})
  .meta(about("Additions to the control plane."));

/** API server and controller settings. */
export type ControlPlaneSpec = DeepReadonly<ReturnType<typeof controlPlaneSpec>>;

/** The section with every default. */
export function controlPlaneSpec(config: z.output<typeof controlPlaneSchema>, profile: ProfileName) {
  return { ...CONTROL_PLANE[profile], ...(config.fastFailover === true && FAST_FAILOVER.nodes), ...config };
}

/** Kubelet's own default (kubelet config v1beta1 defaults.go), the number Kubernetes is tested with (kubernetes.io, cluster-large). */
const MAX_PODS = 110;

/** Settings of the nodes, by the profile. Section `kubelet` overrides `maxPods`. */
export interface NodeSpec {
  readonly maxPods: number;
  /** Workers that join at the same time. */
  readonly joinConcurrency: number;
}

/** Settings of the nodes in each profile. */
export const NODE_SETTINGS: Record<ProfileName, NodeSpec> = {
  // All at once: 10 joins are far from the 300 at which the API gave up (kubeadm#3181).
  compact: { maxPods: MAX_PODS, joinConcurrency: 10 },
  small: { maxPods: MAX_PODS, joinConcurrency: 10 },
  // k0sctl's figure for hosts at once is 30 (cmd/flags.go); images come from one place, so somewhat fewer.
  medium: { maxPods: MAX_PODS, joinConcurrency: 20 },
  // Bounded, as 300 joins at once fail at the API (kubeadm#3181); 500 workers are 13 rounds.
  large: { maxPods: MAX_PODS, joinConcurrency: 40 },
};
