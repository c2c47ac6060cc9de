/** What `up` would do with a stack's config, if the last `up` had run the base config. */
import { dropsAdminPolicies } from "../../components/plan/calico";
import { forecast } from "../../components/plan/forecast";
import { editOf, wantedAfter } from "../../components/plan/fromConfig";
import { forecastRotation, keyGoalAfter } from "../../components/plan/rotationForecast";
import { allHosts } from "../../components/spec/hosts/roles";
import type { OwnCas } from "../../components/spec/ownCas";
import { parseCluster } from "../../components/spec/parse";
import { ConfigError } from "../../components/spec/problems";
import { ADVISED_CALICO } from "../../components/spec/programVersions";
import { builtWith, readRecord, type BuiltWith } from "../../components/spec/record/builtWith";
import { plural } from "../../components/spec/rules";
import type { ClusterSpec } from "../../components/spec/types";
import { CLUSTER_KEY, SHARED_KEY } from "../../components/stack/sharedSettings";
import { messageOf } from "../shared/errors";
import { lossesOf, namespacesOnlyOf, wipeLines, type Loss } from "./losses";
import { hasSecret, type Written } from "./project";
import { changedKeys, differences, hostsIn } from "./settings";
import { byCause, lineOf, missingSecrets, problemsOf, type Side } from "./warnings";

/** What a reviewer is told about one stack. Each item is plain text. */
export interface Review {
  readonly stack: string;
  /** For the table of stacks. */
  readonly summary: string;
  readonly losses?: readonly Loss[];
  readonly refusals?: readonly string[];
  readonly warnings?: readonly string[];
  readonly policies?: readonly string[];
  readonly settings?: readonly string[];
  readonly plan?: readonly string[];
  readonly notChecked?: readonly string[];
  /** Warnings and findings that the edit does not cause. They leave the result as it is. */
  readonly known?: readonly string[];
  /** The result of `pulumi preview`, if it ran. */
  readonly resources?: {
    readonly summary: string;
    readonly basis: string;
    readonly lines: readonly string[];
  };
}

/** A stack's config, or why it can't be read; undefined if it has no file. */
export type Reading = Written | Error | undefined;

/** Compares a stack's config with its base. */
export function review(stack: string, base: Reading, head: Reading): Review {
  if (head === undefined)
    return {
      stack,
      summary: "file deleted",
      warnings: [
        `the stack's file is gone, but its cluster keeps running. Next: to end it, put the file back and run pulumi destroy --stack ${stack}`,
      ],
    };
  if (head instanceof Error) return { stack, summary: "invalid config", refusals: [head.message] };
  if (hasCluster(base) && !hasCluster(head) && !head.imports)
    return {
      stack,
      summary: "cluster deleted from the file",
      refusals: [
        `the stack's file has no key ${CLUSTER_KEY}, which the base has. Likely cause: the file was emptied, or the key is misspelt. ` +
          `Next: put the key back; to end the cluster, then run pulumi destroy --stack ${stack}`,
      ],
    };
  if (head.cluster === undefined || head.imports)
    return {
      stack,
      summary: "not checked",
      warnings: [
        `the files alone don't tell the cluster: ${CLUSTER_KEY} is missing, has encrypted parts, or may come from Pulumi ESC. Next: pulumi preview --stack ${stack}`,
      ],
    };
  const before = base && earlier(base);
  const uncompared =
    typeof before === "string"
      ? [`the base config can't be used, so this one is only checked by itself. The base: ${before}`]
      : [];
  const record = typeof before === "object" ? builtWith(before.spec) : before === undefined ? undefined : {};
  const compared = typeof before === "object" ? before : undefined;
  let spec: ClusterSpec;
  try {
    spec = parsed(head, record);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const { warnings, known } = byCause(error.warnings, head, compared);
    return {
      stack,
      summary: `up refuses ${error.problems
        .map(({ path }) => path)
        .slice(0, 3)
        .join(", ")}${error.problems.length > 3 ? " and more" : ""}`,
      refusals: error.problems.map(lineOf),
      warnings: [...uncompared, ...warnings],
      known,
    };
  }
  const { warnings: caused, known } = byCause(problemsOf(spec), head, compared);
  const warnings = [...uncompared, ...caused, ...missingSecrets(spec, head)];
  if (compared) return { stack, warnings, known, ...change(compared, { spec, written: head }) };
  const summary =
    before === undefined ? `new cluster of ${plural(hostsIn(head.cluster).size, "host")}` : "not compared";
  return { stack, summary, warnings, known, notChecked: ["whether the hosts are fit for a build: ha check"] };
}

/** The checked cluster of a config. @param record that of its running cluster; `{}` if it is not known, undefined for a new cluster */
export function parsed({ cluster, values }: Written, record: BuiltWith | undefined): ClusterSpec {
  const ca = (name: string): OwnCas[keyof OwnCas] => {
    const certPem = values[`ha-kubernetes:${name}Cert`];
    return typeof certPem === "string" && `ha-kubernetes:${name}Key` in values ? { certPem } : undefined;
  };
  return parseCluster(cluster, {
    ...(record && { builtWith: record }),
    ownCas: { clusterCa: ca("clusterCa"), frontProxyCa: ca("frontProxyCa"), etcdCa: ca("etcdCa") },
    renames: true,
    firstVersions: { calico: ADVISED_CALICO },
  });
}

/** Whether two configs describe the same cluster: they have a machine in common. */
export function sameCluster(one: Reading, other: Reading): boolean {
  const machines = (reading: Reading): string[] => {
    const found = reading && earlier(reading);
    return typeof found === "object"
      ? allHosts(found.spec).map((host) => `${host.address} ${host.ssh.hostKey}`)
      : [];
  };
  const known = new Set(machines(one));
  return machines(other).some((machine) => known.has(machine));
}

function hasCluster(reading: Reading): boolean {
  return !(reading instanceof Error) && reading?.values[CLUSTER_KEY] !== undefined;
}

/** The base, or why it is of no use. */
function earlier(written: Written | Error): Side | string {
  if (written instanceof Error) return written.message;
  if (written.cluster === undefined || written.imports) return "its files alone don't tell the cluster";
  try {
    return { spec: parsed(written, {}), written };
  } catch (error) {
    return messageOf(error);
  }
}

function change(base: Side, { spec, written }: Side): Omit<Review, "stack"> {
  const edit = editOf(spec, readRecord(builtWith(base.spec)));
  const { plan, lines, notChecked, refusals } = forecast(wantedAfter(spec, allHosts(base.spec)), edit);
  const rotation = forecastRotation(keyGoalAfter(spec, allHosts(base.spec)));
  const changed = differences(base.written.cluster, written.cluster);
  const keys = changedKeys(base.written.values, written.values).filter(
    (key) =>
      key !== CLUSTER_KEY &&
      (key !== SHARED_KEY || hasSecret([base.written.values[key], written.values[key]])),
  );
  const settings = [
    ...changed.map(([path, from, to]) => `${path}: ${from} → ${to}`),
    ...keys.map((key) => `${key}: changed`),
  ];
  const [had, has] = [hostsIn(base.written.cluster), hostsIn(written.cluster)];
  const added = [...has.keys()].filter((name) => !had.has(name));
  const removed = [...had.keys()].filter((name) => !has.has(name));
  const restarts = [
    ...plan.restarts.filter((step) => step.do === "restart"),
    ...rotation.stages.flatMap((stage) =>
      "steps" in stage ? stage.steps.filter(({ programs }) => programs?.length) : [],
    ),
  ];
  const counted = (names: readonly string[], word: string): string[] =>
    names.length > 0 ? [`${plural(new Set(names).size, "host")} ${word}`] : [];
  const summary = [
    // Versions, such as "kubernetes 1.35.8 to 1.36.4"; the other changes are names of keys.
    ...edit.changes.filter((text) => text.includes(" to ")),
    ...counted(added, "added"),
    ...counted(removed, "removed"),
    ...(settings.length > 0 ? [`${plural(settings.length, "setting")} changed`] : []),
    ...counted(
      restarts.flatMap(({ hosts }) => hosts),
      "with restarts",
    ),
    ...counted(
      restarts.flatMap(({ drain = [] }) => drain),
      "drained",
    ),
  ];
  if (summary.length + lines.length + refusals.length === 0) return { summary: "no change of the config" };
  const calico =
    spec.network.cni === "calico" && dropsAdminPolicies(base.spec.versions.calico, spec.versions.calico);
  const assumed = changed.filter(
    ([path, from]) => /^(kubernetesVersion|versions\.)/.test(path) && from === "(not set)",
  );
  return {
    summary: summary.join(", "),
    losses: lossesOf(base.spec, spec),
    refusals: [...refusals, ...rotation.refusals].map(({ text }) => text),
    settings: [
      // In full, as the plan names only the first few.
      ...(added.length > 0 ? [`hosts added: ${added.join(", ")}`] : []),
      ...(removed.length > 0 ? [`hosts removed: ${removed.join(", ")}`] : []),
      ...settings,
    ],
    plan: [...rotation.lines, ...lines, ...wipeLines(base.spec, spec)],
    notChecked: [
      ...notChecked,
      ...(rotation.stages.length > 0 ? ["pods and tokens that still need an old key"] : []),
      ...(calico ? [`AdminNetworkPolicies, which Calico ${spec.versions.calico} does not enforce`] : []),
      ...uncheckedEdits(base.spec, spec),
      ...(added.length > 0 ? ["whether the new hosts are fit: ha check"] : []),
      ...assumed.map(
        ([path]) => `the running ${path}: the base names none, so that of a new cluster is assumed`,
      ),
      "whether the last pulumi up ran the base config to its end",
    ],
  };
}

/** What components/stack/editRefusals.ts asks the running cluster. */
function uncheckedEdits(base: ClusterSpec, spec: ClusterSpec): string[] {
  const namespaces = [...namespacesOnlyOf(base, spec), ...namespacesOnlyOf(spec, base)];
  const [was, now] = [base, spec].map(({ storage }) => storage.ceph?.clusterId);
  return [
    ...(namespaces.length > 0 ? [`workloads and claims of yours in ${namespaces.join(", ")}`] : []),
    ...(spec.etcd.quotaBytes < base.etcd.quotaBytes ? ["whether etcd's database fits the lower quota"] : []),
    ...(was && now && was !== now ? [`volumes of the Ceph cluster ${was}`] : []),
  ];
}
