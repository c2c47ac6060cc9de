import checksums from "./checksums.json";
import type { Problem, ValueError } from "./problems";
import { error, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import type { ClusterSpec } from "./types";

/** Exact versions of everything that is installed, without a leading "v". */
export interface Versions {
  readonly kubernetes: string;
  readonly etcd: string;
  readonly containerd: string;
  readonly runc: string;
  readonly cniPlugins: string;
  readonly coredns: string;
  readonly pause: string;
  readonly calico: string;
  readonly kubeRouter: string;
}

/** Installed when the config names no version: the newest with upstream sums in checksums.json. */
export const DEFAULT_KUBERNETES_VERSION = "1.36.4";

/** Versions without sums in checksums.json. They can only be installed from a bundle, which has sums of its own. */
export const BUNDLE_ONLY_VERSIONS: readonly string[] = ["1.37.2"];

/** Versions with upstream sums, newest first. */
export const PINNED_VERSIONS: readonly string[] = Object.keys(checksums.kubeadm).sort(byVersion).reverse();

/** Every Kubernetes version that can be installed, newest first. */
export const KUBERNETES_VERSIONS: readonly string[] = [...BUNDLE_ONLY_VERSIONS, ...PINNED_VERSIONS];

/** Versions of new clusters that are the same for every Kubernetes version. A running cluster keeps those of its record. */
const COMMON = {
  // kubeadm takes any etcd from 3.5.24 on (constants.go, MinExternalEtcdVersion); the same for both topologies.
  etcd: "3.6.14",
  containerd: "2.3.4",
  runc: "1.4.3",
  cniPlugins: "1.9.1",
  calico: "3.31.7",
  kubeRouter: "2.1.0",
} as const;

/** kubeadm's own constants by minor version (cmd/kubeadm/app/constants/constants.go: CoreDNSVersion, PauseVersion). */
const BY_MINOR: Partial<Record<string, Pick<Versions, "coredns" | "pause">>> = {
  "1.35": { coredns: "1.13.1", pause: "3.10.1" },
  "1.36": { coredns: "1.14.2", pause: "3.10.2" },
  "1.37": { coredns: "1.14.6", pause: "3.10.2" },
};

/** The operator that each Calico release is installed by (calico's manifests/tigera-operator.yaml at that tag). */
const TIGERA_OPERATOR: Partial<Record<string, string>> = { "3.31.7": "1.40.15" };

/** Exact versions of everything that goes with one Kubernetes version; undefined if that is not supported. */
export function versionsFor(kubernetes: string): Versions | undefined {
  const byMinor = BY_MINOR[minorOf(kubernetes)];
  if (byMinor === undefined || !KUBERNETES_VERSIONS.includes(kubernetes)) return undefined;
  return { kubernetes, ...COMMON, ...byMinor };
}

/** Version of the Tigera operator that installs a Calico version. */
export function tigeraOperatorVersion(calico: string): string {
  const version = TIGERA_OPERATOR[calico];
  if (version === undefined) throw new Error(`versions.ts knows no Tigera operator for Calico ${calico}`);
  return version;
}

/** The version is supported, and the source of artifacts has it. */
export function* versionRule({ kubernetesVersion, artifacts }: ClusterConfig): Generator<RuleProblem> {
  const wrong = checkKubernetesVersion(kubernetesVersion, artifacts.source);
  if (wrong !== undefined) yield error("kubernetesVersion", kubernetesVersion, wrong.message, wrong.cure);
}

/** Recorded versions of a running cluster that this release can't install on its hosts. It never installs another one in their place. */
export function uninstallable({
  versions,
  artifacts,
  network,
}: Pick<ClusterSpec, "versions" | "artifacts" | "network">): Problem[] {
  const known: [program: keyof Versions, versions: object][] = [];
  if (network.cni === "calico") known.push(["calico", TIGERA_OPERATOR]);
  // A bundle has checksums of its own.
  if (artifacts.kind !== "bundle")
    known.push(
      ["etcd", checksums.etcd],
      ["containerd", checksums.containerd],
      ["runc", checksums.runc],
      ["cniPlugins", checksums["cni-plugins"]],
    );
  return known
    .filter(([program, all]) => !Object.hasOwn(all, versions[program]))
    .map(([program]) => ({
      path: `output builtWith (${program})`,
      value: versions[program],
      message: "runs in the cluster, and is unknown to this release of ha-kubernetes",
      cure: "install the release that ran the last pulumi up, or a later one",
    }));
}

/** Validates a Kubernetes version for a source of artifacts. */
export function checkKubernetesVersion(
  version: string,
  source: ClusterConfig["artifacts"]["source"],
): ValueError | undefined {
  if (PINNED_VERSIONS.includes(version)) return undefined;
  if (BUNDLE_ONLY_VERSIONS.includes(version)) {
    return source === "bundle"
      ? undefined
      : {
          message: "has no upstream checksums here, so it can only be installed from a bundle",
          cure: `make a bundle and set artifacts.source to bundle, or choose ${DEFAULT_KUBERNETES_VERSION}`,
        };
  }
  return unsupported(version, source === "bundle" ? KUBERNETES_VERSIONS : PINNED_VERSIONS);
}

/** Validates that a Kubernetes version has three numbers. */
export function checkVersionForm(text: string): ValueError | undefined {
  const meant = text.replace(/^v/i, "");
  return /^\d+\.\d+\.\d+$/.test(text) ? undefined : { ...unsupported(meant, PINNED_VERSIONS), meant };
}

function unsupported(version: string, choices: readonly string[]): ValueError {
  const near = choices.find((v) => minorOf(v) === minorOf(version)) ?? DEFAULT_KUBERNETES_VERSION;
  return { message: `is not a supported version (${ranges()})`, cure: `write "${near}"` };
}

/** "1.36" of "1.36.4". */
function minorOf(version: string): string {
  return version.split(".").slice(0, 2).join(".");
}

/** Supported versions for an error: "1.37.2 from a bundle, 1.36.0 to 1.36.4, ...". */
function ranges(): string {
  const minors = [...new Set(PINNED_VERSIONS.map(minorOf))];
  const pinned = minors.map((minor) => {
    const patches = PINNED_VERSIONS.filter((v) => minorOf(v) === minor);
    return `${patches.at(-1) ?? minor} to ${patches[0] ?? minor}`;
  });
  return [...BUNDLE_ONLY_VERSIONS.map((v) => `${v} from a bundle`), ...pinned].join(", ");
}

function byVersion(a: string, b: string): number {
  return a.localeCompare(b, "en", { numeric: true });
}
