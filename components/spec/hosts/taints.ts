/** Effects that a taint can have. */
export const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** A taint as a Node object has it. */
export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: (typeof TAINT_EFFECTS)[number];
}

/** A host, in the config or in the checked cluster. */
interface Tainted {
  readonly taints?: readonly string[] | undefined;
}

/** Reads a taint in kubectl's form, `KEY=VALUE:EFFECT` or `KEY:EFFECT`; undefined if it has another. */
export function parseTaint(text: string): Taint | undefined {
  const [, key, value, written] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(text) ?? [];
  const effect = TAINT_EFFECTS.find((known) => known === written);
  return key === undefined || effect === undefined ? undefined : { key, ...(value && { value }), effect };
}

/** The taints that the config gives a host. */
export function taintsOf({ taints = [] }: Tainted): Taint[] {
  return taints.flatMap((text) => parseTaint(text) ?? []);
}

/** Whether the config's taints keep pods without a toleration off a host. */
export function keepsPodsOff(host: Tainted): boolean {
  return taintsOf(host).some(({ effect }) => effect !== "PreferNoSchedule");
}

/** Whether the config gives a host any label or taint. */
export function hasLabels({
  labels = {},
  taints = [],
}: Tainted & { readonly labels?: object | undefined }): boolean {
  return Object.keys(labels).length + taints.length > 0;
}

/** Tolerations of all taints that the config gives these hosts, for pods that every node needs. */
export function tolerationsOf(hosts: readonly Tainted[]): { key: string; operator: "Exists" }[] {
  const keys = new Set(hosts.flatMap(taintsOf).map(({ key }) => key));
  return [...keys].toSorted().map((key) => ({ key, operator: "Exists" }));
}
