import { kubectlIn } from "../kubectl";
import type { Lab } from "../lab";

/** Name of the sample that the clients call, and of its namespace, Deployment and disruption budget. */
export const SAMPLE = "web-app";

const NODE_PORT = 30080;

/** The sample's own Service can be reached only inside the cluster. */
const SERVICE = JSON.stringify({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "outside", namespace: SAMPLE },
  spec: {
    type: "NodePort",
    selector: { "app.kubernetes.io/name": SAMPLE },
    ports: [{ port: 80, targetPort: "http", nodePort: NODE_PORT }],
  },
});

/** Opens a port of every node for the sample. */
export async function openSample(lab: Lab): Promise<void> {
  await kubectlIn(lab, ["apply", "-f", "-"], SERVICE);
}

/** Closes that port. */
export async function closeSample(lab: Lab): Promise<void> {
  await kubectlIn(lab, ["delete", "--ignore-not-found", "-f", "-"], SERVICE);
}

/** Address of the sample at a node; m1 by default. */
export function sampleUrl(node = "192.168.10.101"): string {
  return `http://${node}:${NODE_PORT}/`;
}
