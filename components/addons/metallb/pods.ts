import type { types } from "@pulumi/kubernetes";
import { LIVENESS, NOBODY, onWorkers, READINESS, RESTRICTED } from "../../objects/pods";
import { metallbImages, type Versioned } from "../../spec/addOnVersions";
import { METALLB_CONTROLLER, METALLB_PORTS, METALLB_SPEAKER } from "../../spec/wellKnown";

type Container = types.input.core.v1.Container;

/** Name of the port of both programs' metrics. */
export const METRICS = "metrics";

/** The Secret with the key by which the speakers talk to each other, and its directory in their pods. */
const KEY = { name: "memberlist", mountPath: "/etc/memberlist" };

/** Name of the ConfigMap with {@link SPEAKER_FILES}. */
export const SPEAKER_CONFIG = "speaker";

/** A speaker listens on each interface that is not named here, and pod networks make one for every pod. */
export const SPEAKER_FILES = {
  "excludel2.yaml": JSON.stringify({
    announcedInterfacesToExclude: ["^(veth|cali|lxc|cilium|tun|kube-|cni|flannel|vxlan\\.calico)"],
  }),
};

const fromField = (name: string, fieldPath: string): types.input.core.v1.EnvVar => ({
  name,
  valueFrom: { fieldRef: { fieldPath } },
});

/** What both programs have in common. @param host address at which the kubelet probes; default: the pod's */
function container(name: string, image: string, host?: string): Container {
  const probe = (path: string) => ({ httpGet: { path, port: METALLB_PORTS.health, ...(host && { host }) } });
  return {
    name,
    image,
    imagePullPolicy: "IfNotPresent",
    env: [
      fromField("METALLB_POD_NAME", "metadata.name"),
      fromField("METALLB_NODE_NAME", "spec.nodeName"),
      fromField("METALLB_ML_BIND_ADDR", "status.podIP"),
    ],
    ports: [{ name: METRICS, containerPort: METALLB_PORTS.metrics }],
    // Each keeps all Services in memory, and a speaker all nodes and endpoints too.
    resources: { requests: { cpu: "20m", memory: "64Mi" }, limits: { memory: "512Mi" } },
    readinessProbe: { ...probe("/readyz"), ...READINESS, periodSeconds: 5 },
    livenessProbe: { ...probe("/healthz"), ...LIVENESS },
  };
}

/** The controller gives each Service an address. It runs no webhook, which would make changes of the addresses depend on this one pod. */
export function controllerPod(metallb: Versioned): types.input.core.v1.PodSpec {
  return {
    serviceAccountName: METALLB_CONTROLLER,
    priorityClassName: "system-cluster-critical",
    containers: [
      {
        ...container("controller", metallbImages(metallb).controller),
        args: [
          "--webhook-mode=disabled",
          `--ml-secret-name=${KEY.name}`,
          `--deployment=${METALLB_CONTROLLER}`,
        ],
        securityContext: { ...RESTRICTED, runAsUser: NOBODY },
      },
    ],
  };
}

/** The speakers choose one worker for each address, which answers ARP for it. Tainted workers have one too, as they may run the ingress. */
export function speakerPod(metallb: Versioned, controlPlaneWorks: boolean): types.input.core.v1.PodSpec {
  return {
    serviceAccountName: METALLB_SPEAKER,
    priorityClassName: "system-node-critical",
    hostNetwork: true,
    affinity: onWorkers(controlPlaneWorks),
    tolerations: [{ operator: "Exists" }],
    containers: [
      {
        ...container("speaker", metallbImages(metallb).speaker, "127.0.0.1"),
        args: [
          `--ml-labels=app.kubernetes.io/name=${METALLB_SPEAKER}`,
          `--ml-secret-key-path=${KEY.mountPath}`,
        ],
        securityContext: {
          ...RESTRICTED,
          runAsNonRoot: false,
          runAsUser: 0,
          capabilities: { drop: ["ALL"], add: ["NET_RAW"] },
        },
        volumeMounts: [
          { ...KEY, readOnly: true },
          { name: SPEAKER_CONFIG, mountPath: "/etc/metallb", readOnly: true },
        ],
      },
    ],
    volumes: [
      { name: KEY.name, secret: { secretName: KEY.name } },
      { name: SPEAKER_CONFIG, configMap: { name: SPEAKER_CONFIG } },
    ],
  };
}
