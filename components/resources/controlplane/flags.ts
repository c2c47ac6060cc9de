import type { ClusterSpec, ControlPlaneSpec } from "../../spec/types";

/** The operator's flags of the API server. Each would replace kubeadm's own, so lists keep the item that the cluster needs. */
export function apiServerFlags({ apiServerArgs }: ControlPlaneSpec, issuer = ""): Record<string, string> {
  const flags = { ...apiServerArgs };
  const needed = { "enable-admission-plugins": "NodeRestriction", "api-audiences": issuer };
  for (const [name, item] of Object.entries(needed)) {
    const own = flags[name]?.split(",").map((one) => one.trim());
    if (own) flags[name] = [...new Set([item, ...own])].filter(Boolean).join(",");
  }
  return flags;
}

/** To follow the operator's issuer, which signs new tokens. Without it the API would refuse those of all running pods. */
export function secondIssuer(cluster: ClusterSpec): { name: string; value: string }[] {
  const [name, value] = ["service-account-issuer", kubeadmIssuer(cluster)];
  const own = cluster.controlPlane.apiServerArgs?.[name] ?? value;
  // That kubeadm sorts the flags, and so might put this one first: https://github.com/kubernetes/kubeadm/issues/3261
  return own === value || cluster.versions.kubernetes === "1.35.0" ? [] : [{ name, value }];
}

/** The issuer of tokens that kubeadm sets, which is their audience too. */
export function kubeadmIssuer({ network }: ClusterSpec): string {
  return `https://kubernetes.default.svc.${network.dnsDomain}`;
}

/** The operator's flags for `flags_known` (scripts/flags.sh), "PROGRAM KEY FLAG" a line. */
export function flagLines(controlPlane: ControlPlaneSpec): string {
  const programs = [
    ["kube-apiserver", "apiServerArgs"],
    ["kube-controller-manager", "controllerManagerArgs"],
    ["kube-scheduler", "schedulerArgs"],
  ] as const;
  return programs
    .flatMap(([program, key]) =>
      Object.entries(controlPlane[key] ?? {}).map(([name, value]) => `${program} ${key} --${name}=${value}`),
    )
    .join("\n");
}
