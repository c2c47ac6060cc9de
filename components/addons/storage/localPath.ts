import { join } from "node:path";
import * as kubernetes from "@pulumi/kubernetes";
import type { types } from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { toYaml } from "../../spec/yaml";
import { shellFile } from "../../host";
import { clusterAccount } from "../../objects/account";
import { configAnnotation } from "../../objects/fingerprint";
import { privilegedNamespace } from "../../objects/namespace";
import { allowOnlyIngress } from "../../objects/networkPolicy";
import { NOBODY, RESTRICTED } from "../../objects/pods";
import { policyExceptions } from "../../objects/policyExceptions";
import { imageOf, type Versioned } from "../../spec/addOnVersions";
import { LOCAL_PATH_NAMESPACE } from "../../spec/wellKnown";

/** Provisioner to which the storage classes refer; upstream's name. */
export const LOCAL_PATH_PROVISIONER = "rancher.io/local-path";

const NAME = "local-path-provisioner";
const LABELS = { "app.kubernetes.io/name": NAME };

/**
 * Installs the provisioner of volumes on the workers' own disks. A volume, and the pod that uses it, stay on the same worker: use them only
 * for programs that replicate their data themselves, such as databases and Prometheus.
 *
 * @see https://github.com/rancher/local-path-provisioner/tree/v0.0.37#configuration
 */
export function localPath(
  name: string,
  folder: string,
  after: pulumi.Resource[],
  {
    tolerations,
    versions,
    ...opts
  }: pulumi.CustomResourceOptions & Versioned & { tolerations?: readonly object[] },
): pulumi.Resource[] {
  const { core, rbac, apps } = kubernetes;
  const resource = `${name}-local-path`;
  const namespace = privilegedNamespace(
    resource,
    LOCAL_PATH_NAMESPACE,
    "its helper pods write to the node's disk",
    opts,
  );
  const inNamespace = { ...opts, dependsOn: [namespace] };
  allowOnlyIngress(resource, { name: "nobody", namespace: LOCAL_PATH_NAMESPACE }, [], inNamespace);
  const metadata = { name: NAME, namespace: LOCAL_PATH_NAMESPACE, labels: LABELS };
  const account = clusterAccount(resource, metadata, RULES, inNamespace);
  const role = new rbac.v1.Role(resource, { metadata, rules: HELPER_RULES }, inNamespace);
  const binding = new rbac.v1.RoleBinding(
    resource,
    {
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: NAME },
      subjects: [{ kind: "ServiceAccount", name: NAME, namespace: LOCAL_PATH_NAMESPACE }],
    },
    { ...opts, dependsOn: [role] },
  );
  const data = localPathFiles(folder, tolerations, imageOf("busybox", { versions }));
  const files = new core.v1.ConfigMap(resource, { metadata, data }, inNamespace);
  // The provisioner reads this file only when it starts.
  const annotations = configAnnotation(data["helperPod.yaml"]);
  const deployment = new apps.v1.Deployment(
    resource,
    {
      metadata: {
        ...metadata,
        annotations: policyExceptions({
          "more-than-one-replica": "the provisioner has no leader election",
          probes: "the provisioner has no port for probes, and ends by itself after a fatal error",
        }),
      },
      spec: {
        // The provisioner has no leader election: two would make every volume twice.
        replicas: 1,
        strategy: { type: "Recreate" },
        selector: { matchLabels: LABELS },
        template: {
          metadata: { labels: LABELS, annotations },
          spec: pod(imageOf("localPathProvisioner", { versions })),
        },
      },
    },
    { ...opts, dependsOn: [...account, binding, files, ...after] },
  );
  return [deployment];
}

/** Files of the provisioner: the folder of the volumes, and the helper pod that makes and removes their subfolders. */
export function localPathFiles(
  folder: string,
  tolerations: readonly object[] = [],
  helperImage = imageOf("busybox"),
): Record<string, string> {
  const script = (file: string) => shellFile(join(__dirname, "scripts", file));
  return {
    "config.json": `${JSON.stringify({ nodePathMap: [{ node: "DEFAULT_PATH_FOR_NON_LISTED_NODES", paths: [folder] }] })}\n`,
    setup: script("setup.sh"),
    teardown: script("teardown.sh"),
    "helperPod.yaml": toYaml(helperPod(helperImage, tolerations)),
  };
}

/**
 * The capabilities that containerd gives a container, but for DAC_OVERRIDE and FOWNER, which are needed to remove files of any user. From 0.0.36
 * on the provisioner does not start with a helper pod that adds capabilities, so these two can't be added after dropping all.
 */
const UNNEEDED =
  "AUDIT_WRITE CHOWN FSETID KILL MKNOD NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  );

/** Pod that runs setup.sh or teardown.sh on a volume's node. It tolerates disk pressure, so that volumes on a full disk can be removed. */
const helperPod = (image: string, tolerations: readonly object[]): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "helper-pod" },
  spec: {
    priorityClassName: "system-node-critical",
    automountServiceAccountToken: false,
    tolerations: [
      { key: "node.kubernetes.io/disk-pressure", operator: "Exists", effect: "NoSchedule" },
      ...tolerations,
    ],
    containers: [
      {
        name: "helper-pod",
        image,
        imagePullPolicy: "IfNotPresent",
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: UNNEEDED },
          seccompProfile: { type: "RuntimeDefault" },
        },
        resources: { requests: { cpu: "10m", memory: "16Mi" }, limits: { memory: "64Mi" } },
      },
    ],
  },
});

/** Rights in the whole cluster, as in upstream's deploy/local-path-storage.yaml. */
const RULES: types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: [""], resources: ["nodes", "persistentvolumeclaims"], verbs: ["get", "list", "watch"] },
  {
    apiGroups: [""],
    resources: ["persistentvolumes"],
    verbs: ["get", "list", "watch", "create", "patch", "update", "delete"],
  },
  { apiGroups: [""], resources: ["events"], verbs: ["create", "patch"] },
  { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: ["get", "list", "watch"] },
];

/** Rights in its own namespace: reading its files, and running helper pods. */
const HELPER_RULES: types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: [""], resources: ["configmaps"], verbs: ["get", "list", "watch"] },
  { apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "watch", "create", "delete"] },
  { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] },
];

const pod = (image: string): types.input.core.v1.PodSpec => ({
  serviceAccountName: NAME,
  // High priority: pods with new volumes can't start before the provisioner has made these.
  priorityClassName: "system-cluster-critical",
  containers: [
    {
      name: NAME,
      image,
      imagePullPolicy: "IfNotPresent",
      command: ["local-path-provisioner"],
      args: [
        "start",
        "--config=/etc/config/config.json",
        `--configmap-name=${NAME}`,
        `--service-account-name=${NAME}`,
      ],
      env: [{ name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } }],
      // Little: the provisioner mostly waits for new claims.
      resources: { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "128Mi" } },
      securityContext: { ...RESTRICTED, runAsUser: NOBODY },
      volumeMounts: [{ name: "files", mountPath: "/etc/config", readOnly: true }],
    },
  ],
  volumes: [{ name: "files", configMap: { name: NAME } }],
});
