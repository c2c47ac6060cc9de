import { join } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { HostGroup, scriptOfRole } from "../../host";
import { nodeFirewallFiles } from "../../host/firewall";
import { proxySecrets, type GivenSecrets } from "../../host/egress";
import { workerInitConfig, workerJoinConfig, workerTokenConfig } from "../controlplane/kubeadm";
import { taintParameters } from "../node/configuredLabels";
import { nodeFiles, nodeVariables } from "../node/files";
import { nodeLabels } from "../node/labels";
import { stageSecrets } from "../node/registries";
import { NODE_SCRIPTS } from "../node/scripts";
import type { Pki } from "../pki/pki";
import { guardOf } from "../change/lockOfUp";
import { readyAfter, type StagedGroup } from "../change/rollingChange";
import type { ClusterSpec } from "../../spec/types";

/** Arguments of {@link Workers}. */
export interface WorkersArgs {
  /** The checked cluster; its `hosts.workers` become the nodes. */
  cluster: ClusterSpec;
  /** The cluster's CA and the joiner's certificate. */
  pki: Pki;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** Values of the secret config keys that `proxy` and `registries` name, by key. */
  secrets?: GivenSecrets;
  /** Resources that a worker needs to join: the control plane. */
  joinAfter: pulumi.Resource[];
  /** Whether the caller gives `staged` to a `RollingChange` of several roles, as `HaCluster` does; by default the component makes its own. */
  rolledByCaller?: boolean;
}

/**
 * The workers. They run phase `stage` while the control plane is built, then a limited number of them joins at the same time.
 */
export class Workers extends HostGroup {
  /** Resources to depend on for workers that have joined. */
  readonly ready: pulumi.Resource[];
  /** The hosts with the config staged, for a `RollingChange`. */
  readonly staged: StagedGroup;

  constructor(name: string, args: WorkersArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:Workers", name, {}, opts);
    const { cluster, pki } = args;
    const script = scriptOfRole(
      `${name}-script`,
      cluster,
      {
        role: "worker",
        variables: {
          ...nodeVariables(cluster),
          ENDPOINT: `${cluster.endpoint.address}:${cluster.endpoint.port}`,
          LOCAL_PATH: cluster.storage.localPath.folder,
        },
        files: {
          ...nodeFiles(cluster),
          ...nodeFirewallFiles(cluster),
          "kubeadm-init.yaml": workerInitConfig(cluster),
          "kubeadm-join.yaml": workerJoinConfig(cluster),
          "kubeadm-token.yaml": workerTokenConfig(cluster),
        },
        shell: [...NODE_SCRIPTS, join(__dirname, "scripts/worker.sh")],
      },
      this,
    );
    const { applied } = this.rollOut(name, {
      hosts: cluster.hosts.workers,
      lost: cluster.lostHosts.filter(({ role }) => role === "worker"),
      privateKey: args.privateKey,
      script,
      // 300 joins at once fail: https://github.com/kubernetes/kubeadm/issues/3181
      rollout: { order: "together", atOnce: cluster.node.joinConcurrency },
      after: args.joinAfter,
      guard: guardOf(args),
      formerNames: { stage: "prepare", apply: "join" },
      stage: () => ({ parameters: { cluster: pki.clusterId }, secrets: stageSecrets(cluster, args.secrets) }),
      apply: (host) => ({
        parameters: { labels: nodeLabels(host), ...taintParameters(host) },
        secrets: {
          "/run/ha-kubernetes-join/ca.crt": pki.clusterCa.trusted,
          "/run/ha-kubernetes-join/joiner.crt": pki.joiner.certPem,
          "/run/ha-kubernetes-join/joiner.key": pki.joiner.keyPem,
        },
      }),
    });
    this.staged = {
      role: "worker",
      inputs: [script.sha256, proxySecrets(cluster, args.secrets)],
      applied,
      script,
    };
    this.ready = readyAfter(name, args, this.staged, this);
    this.registerOutputs();
  }
}
