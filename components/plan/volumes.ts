/** What becomes of the volumes that only departing nodes can use. */
import { idOf, type ApiObject, type Controller, type Volume } from "../observe/objects";
import type { Observation } from "../observe/observation";
import { REPLACEABLE_ANNOTATION } from "../spec/wellKnown";

/** Names of the nodes that leave the cluster. */
export interface Departures {
  /** They have `lost: true`: the operator has said that their disks are gone. */
  readonly lost: readonly string[];
  /** They have left the config, and their disks will be wiped. */
  readonly leaving: readonly string[];
  /** A restore has brought back their Node objects. Nothing is known of their disks. */
  readonly gone: readonly string[];
}

/** A volume with data that no node which stays can use. */
export interface VolumeFate {
  /** NAMESPACE/NAME */
  readonly claim: string;
  readonly volume: string;
  /** The pod of a StatefulSet that uses it. */
  readonly pod?: string | undefined;
  readonly nodes: readonly string[];
  /** `deleted`: its pod gets an empty volume elsewhere. `kept`: nobody has agreed to that. `refused`: it keeps its node in the cluster. */
  readonly fate: "deleted" | "kept" | "refused";
  /** Why its claim is not deleted. */
  readonly reason: string;
  /** The commands that would let it go. */
  readonly commands: string;
}

/** The StatefulSet whose template has made a claim, and the pod for which it did. */
interface User {
  readonly set: Controller;
  readonly pod: string;
}

/** Only a StatefulSet's owner knows whether its pods have copies of each other's data, and says so by an annotation. */
export function volumeFates(departures: Departures, seen: Observation): VolumeFate[] {
  const { storage, nodes = [], workloads } = seen;
  const going = new Set([...departures.lost, ...departures.leaving, ...departures.gone]);
  if (!storage || going.size === 0) return [];
  const staying = new Map(nodes.filter(({ name }) => !going.has(name)).map((node) => [node.name, node]));
  const claims = new Map(storage.claims.map((claim) => [idOf(claim.metadata), claim]));
  const setsElsewhere = new Set(
    workloads?.pods.flatMap(({ namespace, owner, node, ready, ending }) =>
      owner?.kind === "StatefulSet" && ready && ending !== true && staying.get(node)?.state === "ready"
        ? [idOf({ namespace, name: owner.name })]
        : [],
    ),
  );
  const runsElsewhere = ({ set }: User): boolean => setsElsewhere.has(idOf(set.metadata));

  return storage.volumes.flatMap((volume): VolumeFate[] => {
    const holders = holdersOf(volume, going);
    const { claimRef } = volume.spec;
    if (!claimRef || holders.length === 0 || holders.some((name) => staying.has(name))) return [];
    const claim = volume.status?.phase === "Bound" ? claims.get(idOf(claimRef)) : undefined;
    if (!hasData(volume, claim)) return [];
    const used = claim !== undefined && claim.metadata.deletionTimestamp === undefined;
    const user = used ? userOf(claim, storage.statefulSets) : undefined;
    const on = holders.filter((name) => going.has(name));
    const local = holders.length === 1;
    const lost = on.every((name) => departures.lost.includes(name));
    // No preview has listed the claims of a restored snapshot.
    const listed = !on.some((name) => departures.gone.includes(name));
    const replaceable =
      listed && local && user !== undefined && hasConsent(user.set) && (lost || runsElsewhere(user));
    const wiped = on.some((name) => departures.leaving.includes(name));
    return [
      {
        claim: idOf(claimRef),
        volume: volume.metadata.name,
        pod: user?.pod,
        nodes: on,
        fate: replaceable ? "deleted" : wiped ? "refused" : "kept",
        ...adviceFor(volume, { used, local, user }),
      },
    ];
  });
}

/** Why nodes can't leave; undefined if no volume keeps one. */
export function volumesRefusal(fates: readonly VolumeFate[]): string | undefined {
  const refused = fates.filter(({ fate }) => fate === "refused");
  if (refused.length === 0) return undefined;
  return [
    "the data of these claims would be lost with their hosts. Move it first, or run one of these commands; if a host is permanently lost, put its entry back with `lost: true`:",
    ...refused.map(
      ({ claim, nodes, reason, commands }) =>
        `  ${claim} on ${nodes.join(", ")}: ${reason} If the data may go: ${commands}`,
    ),
  ].join("\n");
}

/**
 * The nodes that can use a volume, if its affinity names them all. Drivers have label keys of their own, so any key counts that has the name of a
 * departing node as its value, except those of zones.
 */
function holdersOf({ spec }: Volume, going: ReadonlySet<string>): string[] {
  const terms = (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).map((term) =>
    [...(term.matchExpressions ?? []), ...(term.matchFields ?? [])].filter(
      ({ key, operator }) => operator === "In" && !/(zone|region|rack)$/.test(key),
    ),
  );
  const keys = terms
    .flat()
    .flatMap(({ key, values = [] }) => (values.some((name) => going.has(name)) ? [key] : []));
  const names = terms.map((term) =>
    term.flatMap(({ key, values = [] }) => (keys.includes(key) ? values : [])),
  );
  return names.some((term) => term.length === 0) ? [] : [...new Set(names.flat())];
}

/** A claim that is being deleted, or that ends with its pod, has data that nobody wants, unless its volume is retained. That of the checks has none. */
function hasData({ metadata, spec }: Volume, claim: ApiObject | undefined): boolean {
  if (
    metadata.deletionTimestamp !== undefined ||
    spec.claimRef?.namespace.startsWith("ha-kubernetes-checks-")
  )
    return false;
  if (spec.persistentVolumeReclaimPolicy === "Retain") return true;
  if (!claim || claim.metadata.deletionTimestamp !== undefined) return false;
  return !claim.metadata.ownerReferences?.some(
    ({ kind, controller }) => kind === "Pod" && controller === true,
  );
}

function userOf({ metadata: claim }: ApiObject, sets: readonly Controller[]): User | undefined {
  for (const set of sets.filter(({ metadata }) => metadata.namespace === claim.namespace))
    for (const template of set.spec.volumeClaimTemplates ?? []) {
      const prefix = `${template.metadata.name}-${set.metadata.name}-`;
      const ordinal = claim.name.slice(prefix.length);
      if (claim.name.startsWith(prefix) && /^\d+$/.test(ordinal))
        return { set, pod: `${set.metadata.name}-${ordinal}` };
    }
  return undefined;
}

/** Add-ons of releases before 0.6.0 lack the annotation, and are known by that of their pods. */
function hasConsent({ metadata, spec }: Controller): boolean {
  const said = metadata.annotations?.[REPLACEABLE_ANNOTATION];
  if (said !== undefined) return said === "true";
  return spec.template.metadata?.annotations?.["ha-kubernetes/config"] !== undefined;
}

function adviceFor(
  { metadata, spec }: Volume,
  { used, local, user }: { readonly used: boolean; readonly local: boolean; readonly user: User | undefined },
): Pick<VolumeFate, "reason" | "commands"> {
  const kubectl = `kubectl -n ${spec.claimRef?.namespace}`;
  const why = (): string => {
    if (!used) return "its volume is retained.";
    if (!local) return "no other node can use its volume.";
    if (!user) return "it belongs to no StatefulSet.";
    if (user.set.spec.replicas === 1) return "its StatefulSet has only one replica.";
    if (hasConsent(user.set))
      return "its StatefulSet has no ready pod on another node, so remove its nodes one after the other.";
    const annotate = `${kubectl} annotate --overwrite statefulset ${user.set.metadata.name} ${REPLACEABLE_ANNOTATION}=true`;
    return `its data may have no copy. If each pod of its StatefulSet has all data: ${annotate}.`;
  };
  const commands = [
    ...(used ? [`${kubectl} delete pvc ${spec.claimRef?.name} --wait=false`] : []),
    ...(spec.persistentVolumeReclaimPolicy === "Retain"
      ? [`kubectl delete pv ${metadata.name} --wait=false`]
      : []),
  ];
  return { reason: why(), commands: commands.join("; ") };
}
