import { z } from "zod";
import { caPath, CA_NAMES } from "./ownCas";
import type { Problem } from "./problems";
import type { ClusterRecord } from "./record/record";
import { about, text } from "./schemaHelpers";
import type { ClusterSpec } from "./types";
import { runningVersions } from "./upgradePath";
import { checkLabel } from "./validators/names";

/** What can be replaced on a running cluster, each by its counter. */
export const KEYS = ["admin", "encryptionKey", "serviceAccountKey", ...CA_NAMES] as const;

/** One of the {@link KEYS}. */
export type Key = (typeof KEYS)[number];

/** How often each key has been replaced; 0 if it is absent. */
export type Generations = Readonly<Partial<Record<Key, number>>>;

/** The first format whose hosts can rotate: its API servers read Secrets under both names of a key, and its id does not follow the CA. */
const FIRST_FORMAT = 5;

/** Every earlier encryption key stays in the state and on the hosts, so a date must not pass for a counter. */
const counter = (what: string): z.ZodOptional<z.ZodInt> =>
  z
    .int()
    .min(0)
    .max(100)
    .optional()
    .meta(about(`Raise it to replace ${what}.`, "0"));

/** Section `rotation`. */
export const rotationSchema = z
  .strictObject({
    admin: counter("the admin kubeconfig and the joiner's certificate"),
    encryptionKey: counter("the key that encrypts Secrets in etcd"),
    serviceAccountKey: counter("the key that signs service account tokens"),
    clusterCa: counter("the CA of the API servers and kubelets"),
    frontProxyCa: counter("the CA of the aggregation layer"),
    etcdCa: counter("the CA of etcd"),
    ignoreNamespaces: z
      .array(text(checkLabel))
      .optional()
      .meta(about("Namespaces whose pods and token Secrets do not keep an old key from being dropped.")),
  })
  .optional()
  .meta(
    about("Counters that [replace keys](operations/rotation.md) of the running cluster. Never lower one."),
  );

/** Section `rotation`, and how it differs from the last complete `up`. */
export interface RotationSpec {
  /** The counters that the config has. Only their keys are looked at. */
  readonly generations: Generations;
  readonly ignoreNamespaces: readonly string[];
  /** The keys whose counters are higher than in the record. */
  readonly raised: readonly Key[];
}

/** The section as the cluster's spec has it. */
export function rotationSpec(
  { ignoreNamespaces = [], ...generations }: NonNullable<z.output<typeof rotationSchema>>,
  record: ClusterRecord | undefined,
): RotationSpec {
  const raised = KEYS.filter((key) => record && (generations[key] ?? 0) > (record.rotation?.[key] ?? 0));
  return { generations, ignoreNamespaces, raised };
}

/** The counter of a key. */
export function generationOf({ rotation }: Pick<ClusterSpec, "rotation">, key: Key): number {
  return rotation?.generations[key] ?? 0;
}

/** The counters above 0; undefined if there is none. */
export function generationsOf(cluster: Pick<ClusterSpec, "rotation">): Generations | undefined {
  const keys = KEYS.filter((key) => generationOf(cluster, key) > 0);
  return keys.length > 0
    ? Object.fromEntries(keys.map((key) => [key, generationOf(cluster, key)]))
    : undefined;
}

/** The counters as control plane nodes note them, in {@link GENERATIONS_FILE}. */
export function generationsText(generations: Generations): string {
  return Object.entries(generations)
    .map(([key, generation]) => `${key}=${generation}\n`)
    .toSorted()
    .join("");
}

/** The reverse of {@link generationsText}. */
export function generationsIn(note: string): Generations {
  return Object.fromEntries([...note.matchAll(/^(\w+)=(\d+)$/gm)].map(([, key = "", n]) => [key, Number(n)]));
}

/** The note of a control plane node about the keys that it signs with; absent before the first rotation. */
export const GENERATIONS_FILE = "/etc/kubernetes/ha/generations";

/** The group that has the admin's rights. Each generation has its own, as a certificate can't be revoked; admin.sh has the same names. */
export function adminGroup(generation: number): string {
  return generation === 0 ? "kubeadm:cluster-admins" : `kubeadm:ha-kubernetes:admins:${generation}`;
}

/** The group that has the joiner's rights, from the first rotation on. OIDC can't claim a name that begins with "kubeadm:". */
export function joinerGroup(generation: number): string {
  return `kubeadm:ha-kubernetes:joiners:${generation}`;
}

/** What is wrong with the counters of a running cluster. */
export function rotationProblems(record: ClusterRecord, cluster: Omit<ClusterSpec, "warnings">): Problem[] {
  const running = runningVersions(record);
  const upgraded = (Object.keys(running) as (keyof typeof running)[]).filter(
    (program) => (running[program] ?? cluster.versions[program]) !== cluster.versions[program],
  );
  const problemOf = (key: Key): Pick<Problem, "message" | "cure"> | undefined => {
    const [before, now] = [record.rotation?.[key] ?? 0, generationOf(cluster, key)];
    if (now < before)
      return {
        message: `was ${before} in the last pulumi up, and a key that was replaced never returns`,
        cure: `write ${before} again`,
      };
    if (now === before) return undefined;
    const later = `write ${before} again and run pulumi up; then raise it`;
    if ((record.format ?? 0) < FIRST_FORMAT)
      return { message: "can't be raised by the first pulumi up of this release", cure: later };
    if (upgraded.length > 0)
      return { message: `can't be raised together with an upgrade of ${upgraded.join(", ")}`, cure: later };
    const ca = CA_NAMES.find((name) => name === key);
    const own = ca && cluster.caFingerprints[caPath(ca)];
    if (ca && own !== undefined && own !== "none" && own === record.settings[ca])
      return {
        message: "is raised, but the config still has the CA that the cluster uses",
        cure: `put the new CA into ${ca}Cert and ${ca}Key, or remove both to get a generated one`,
      };
    return undefined;
  };
  return KEYS.flatMap((key) => {
    const problem = problemOf(key);
    return problem
      ? [{ path: `rotation.${key}`, value: String(generationOf(cluster, key)), ...problem }]
      : [];
  });
}
