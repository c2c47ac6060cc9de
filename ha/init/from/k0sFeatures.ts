import type { Carried } from "./carried";
import { Keys, textOf } from "./keys";

/** Switches of k0s for what this package does not have, each with what the site loses. */
const FEATURES = {
  "spec.network.dualStack.enabled": "IPv6 for pods and Services",
  "spec.network.calico.wireguard": "the encryption of pod traffic by WireGuard",
  "spec.network.nodeLocalLoadBalancing.enabled":
    "the API's load balancer on each node; nodes use the API's address",
} as const;

/** Keys of k0s's own parts, and those whose loss is told as a whole. */
const WITHOUT_EFFECT =
  /^spec\.(api\.k0sApiPort|konnectivity|telemetry|installConfig|extensions\.helm|network\.(dualStack|nodeLocalLoadBalancing))(\.|$)/;

/** Values that `k0sctl init --k0s` writes out. Unchanged, they say nothing about the site. */
const GENERATED: Partial<Record<string, string>> = {
  "spec.network.kuberouter.autoMTU": "true",
  "spec.network.kuberouter.mtu": "0",
  "spec.podSecurityPolicy.defaultPolicy": "00-k0s-privileged",
};

/** Tells in words what the site loses. */
export function readK0sFeatures(config: Keys, carried: Carried): void {
  const charts = "spec.extensions.helm.charts";
  for (const entry of config.list(charts)) {
    const chart = new Keys(entry);
    // Its addresses are objects of the cluster, which the file does not have.
    const instead = /metallb$/.test(chart.text("chartname") ?? "")
      ? ", until you write metallb.addresses"
      : "";
    carried.lose(`the Helm release ${chart.text("name") ?? "without a name"}${instead}`, charts);
  }
  for (const [on, lost] of Object.entries(FEATURES)) if (config.isOn(on)) carried.lose(lost, on);
  for (const path of Object.keys(GENERATED))
    if (textOf(config.peek(path)) === GENERATED[path]) config.get(path);
}

/** Whether a key that nothing has read is not worth a look by the operator. */
export function isWithoutEffect(path: string): boolean {
  return WITHOUT_EFFECT.test(path);
}
