import checksums from "./checksums.json";
import type { ValueError } from "./problems";
import { DEFAULT_VERSIONS } from "./programVersions";
import { error, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { byVersion, minorOf } from "./versionNumbers";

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

/** Versions without sums in checksums.json. They need a bundle, which has sums of its own, or `artifacts.checksums`. */
export const BUNDLE_ONLY_VERSIONS: readonly string[] = ["1.37.2"];

/** Versions with upstream sums, newest first. */
export const PINNED_VERSIONS: readonly string[] = Object.keys(checksums.kubeadm).sort(byVersion).reverse();

/** Every Kubernetes version that can be installed, newest first. */
export const KUBERNETES_VERSIONS: readonly string[] = [...BUNDLE_ONLY_VERSIONS, ...PINNED_VERSIONS];

/** kubeadm's own constants by minor version (cmd/kubeadm/app/constants/constants.go: CoreDNSVersion, PauseVersion). */
const BY_MINOR: Partial<Record<string, Pick<Versions, "coredns" | "pause">>> = {
  "1.35": { coredns: "1.13.1", pause: "3.10.1" },
  "1.36": { coredns: "1.14.2", pause: "3.10.2" },
  "1.37": { coredns: "1.14.6", pause: "3.10.2" },
};

/** The operator that each Calico release is installed by (calico's manifests/tigera-operator.yaml at that tag). */
const TIGERA_OPERATOR: Partial<Record<string, string>> = { "3.31.7": "1.40.15", "3.32.1": "1.42.3" };

/** Exact versions of everything that goes with one Kubernetes version; undefined if this release does not know that. */
export function versionsFor(kubernetes: string): Versions | undefined {
  return KUBERNETES_VERSIONS.includes(kubernetes) ? versionsOfPatch(kubernetes) : undefined;
}

/** The same for any patch release of a supported minor version. */
export function versionsOfPatch(kubernetes: string): Versions | undefined {
  const byMinor = BY_MINOR[minorOf(kubernetes)];
  return byMinor && { kubernetes, ...DEFAULT_VERSIONS, ...byMinor };
}

/** Version of the Tigera operator that installs a Calico version. */
export function tigeraOperatorVersion(calico: string): string {
  const version = TIGERA_OPERATOR[calico];
  if (version === undefined) throw new Error(`versions.ts knows no Tigera operator for Calico ${calico}`);
  return version;
}

/** The minor version is supported. `uninstallable` (ownChecksums.ts) tells whether the patch release can be verified. */
export function* versionRule({ kubernetesVersion: version }: ClusterConfig): Generator<RuleProblem> {
  if (versionsOfPatch(version)) return;
  const { message, cure } = unsupported(version);
  yield error("kubernetesVersion", version, message, cure);
}

/** Image of that operator. For a later release only its chart knows the tag, so the name has none. */
export function tigeraOperatorImage(calico: string): string {
  const version = TIGERA_OPERATOR[calico];
  return `quay.io/tigera/operator${version === undefined ? "" : `:v${version}`}`;
}

/** The newest version of a minor version that this release knows. */
export function newestOf(minor: string): string | undefined {
  return KUBERNETES_VERSIONS.find((version) => minorOf(version) === minor);
}

/** Validates that a Kubernetes version has three numbers. */
export function checkVersionForm(text: string): ValueError | undefined {
  const meant = text.replace(/^v/i, "");
  return /^\d+\.\d+\.\d+$/.test(text) ? undefined : { ...unsupported(meant), meant };
}

function unsupported(version: string): ValueError {
  const near = PINNED_VERSIONS.find((v) => minorOf(v) === minorOf(version)) ?? DEFAULT_KUBERNETES_VERSION;
  return { message: `is not a supported version (${ranges()})`, cure: `write "${near}"` };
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
