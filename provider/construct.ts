import * as pulumi from "@pulumi/pulumi";
import { AddOns } from "../components/addOns";
import { parseServices } from "../components/spec/parse";
import type { ClusterSpec } from "../components/spec/types";
import { clusterFromConfig, logWarnings } from "../components/stack/clusterFromConfig";
import { PendingValues } from "../components/stack/pendingValues";
import { StackConfig } from "../components/stack/stackConfig";
import { ADD_ONS, CLUSTER } from "./packageSchema";

/** Makes the component that a program in another language asks for. */
export async function construct(
  name: string,
  type: string,
  inputs: Readonly<Record<string, unknown>>,
  opts: pulumi.ComponentResourceOptions,
): Promise<pulumi.provider.ConstructResult> {
  if (type === CLUSTER) return wholeCluster(inputs["cluster"], opts);
  if (type === ADD_ONS) return addOns(name, inputs["services"], opts);
  throw new pulumi.RunError(
    `${type} is only available to TypeScript programs. Next: use ${CLUSTER} or ${ADD_ONS} (docs/languages.md)`,
  );
}

/**
 * No component wraps the cluster, and it has the name in its config. So all URNs are those of a TypeScript program: other ones would make Pulumi
 * wipe the hosts of a stack that changes its language.
 */
async function wholeCluster(
  written: unknown,
  opts: pulumi.ComponentResourceOptions,
): Promise<pulumi.provider.ConstructResult> {
  const { cluster, outputs } = await clusterFromConfig({ cluster: written, validate: requireNetwork }, opts);
  return { urn: cluster.urn, state: { ...outputs, clusterId: cluster.clusterId } };
}

/** The program gets the kubeconfig only when the whole component is done, and that waits for the pod network. */
function requireNetwork({ network, living }: ClusterSpec): void {
  if (network.cni === "none" && !living)
    throw new pulumi.RunError(
      "network.cni is none, but only a TypeScript program can install its own pod network while the cluster is built. " +
        "Next: choose calico or kube-router, or use TypeScript (docs/networks.md#your-own-pod-network)",
    );
}

async function addOns(
  name: string,
  written: unknown,
  opts: pulumi.ComponentResourceOptions,
): Promise<pulumi.provider.ConstructResult> {
  const services = parseServices(await new PendingValues().resolve(written, undefined));
  logWarnings(services.warnings);
  const config = new StackConfig();
  const { urn, grafanaPassword, backupRepositoryPassword } = new AddOns(
    name,
    { services, secrets: config.secrets(services), ...config.charts() },
    opts,
  );
  return { urn, state: { grafanaPassword, backupRepositoryPassword } };
}
