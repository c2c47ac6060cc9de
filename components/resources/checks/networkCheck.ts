import * as pulumi from "@pulumi/pulumi";
import { fingerprint } from "../../objects/fingerprint";
import { timeoutOf } from "../../spec/timeoutFactor";
import type { ClusterSpec } from "../../spec/types";
import { awaitNetwork } from "./awaitNetwork";
import { checkPhase } from "./checkPhase";
import { networkParameters } from "./parameters";

/** Arguments of {@link NetworkCheck}. */
export interface NetworkCheckArgs {
  /** The checked cluster. */
  cluster: ClusterSpec;
  /** Private ssh key; absent: the agent of SSH_AUTH_SOCK. */
  privateKey?: pulumi.Input<string>;
  /** Resources to wait for: the pod network, the workers and the oldest master. */
  after: pulumi.Resource[];
}

/**
 * Waits until the workers have a pod network, and fails with the words of the network's pods if they make no progress.
 * Services depend on it: Pulumi would wait ten minutes for their pods, and then blame them.
 */
export class NetworkCheck extends pulumi.ComponentResource {
  /** Resources to depend on for workers on which pods start. */
  readonly ready: pulumi.Resource[];

  constructor(name: string, args: NetworkCheckArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:NetworkCheck", name, {}, opts);
    const { cluster } = args;
    const parameters = {
      ...networkParameters(cluster),
      settings: fingerprint([cluster.network, cluster.versions]),
      // Three times the longest pause of a good start: kube-router waits 40 s for routes to dead nodes, calico-node is probed every 30 s.
      // The operator's own network may begin later, after a chart's download or other resources of the program.
      stall: String(timeoutOf(cluster, cluster.network.cni === "none" ? 300 : 120)),
      // Calico's images are pulled one after the other, some hundred MB on every node.
      deadline: String(timeoutOf(cluster, 1800)),
    };
    this.ready = [
      checkPhase(
        name,
        {
          ...args,
          phase: "network",
          parameters,
          run: ({ kube }, waiting) => awaitNetwork(kube, parameters, waiting),
        },
        this,
      ),
    ];
    this.registerOutputs();
  }
}
