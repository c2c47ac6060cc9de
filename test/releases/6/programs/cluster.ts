// Frozen from 54189b71 by test/releases/freeze.ts. If it fails, fix the package, not this file.
import * as kubernetes from "@pulumi/kubernetes";
import { clusterFromConfig } from "../../../../components";

export = async (): Promise<object> => {
  // Reads the key ha-kubernetes:cluster of the stack's config, and refuses changes that would harm the running cluster.
  const { cluster, outputs } = await clusterFromConfig();

  const team = new kubernetes.core.v1.Namespace(
    "team",
    { metadata: { name: "team", labels: { "pod-security.kubernetes.io/enforce": "restricted" } } },
    { provider: cluster.provider, dependsOn: cluster },
  );

  // The next run and the command `ha` read these outputs.
  return { ...outputs, namespace: team.metadata.name };
};
