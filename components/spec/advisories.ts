import { KEYED_ADD_ONS, pinnedVersion, type KeyedAddOn } from "./addOnVersions";
import checksums from "./checksums.json";
import type { Problem } from "./problems";
import { ADVISED_CALICO, DEFAULT_VERSIONS, type OwnProgram } from "./programVersions";
import type { ClusterRecord } from "./record/record";
import { byVersion, minorOf, minorsBetween } from "./versionNumbers";
import { DEFAULT_KUBERNETES_VERSION, newestOf } from "./versions";

type Program = "kubernetes" | OwnProgram | KeyedAddOn;

/** Versions of the programs that a cluster runs. */
export type VersionsInUse = Readonly<Partial<Record<Program, string>>>;

/** A warning about a program's version. */
export interface VersionWarning extends Problem {
  /** Whether the version is as good as that of a new cluster: it still gets fixes, and the pinned one has all its faults too. */
  readonly likePinned: boolean;
}

interface ProgramWarning extends VersionWarning {
  readonly program: Program;
  /** The version with all fixes. */
  readonly target: string;
}

/** Path of the warning that stands for several programs. */
export const SEVERAL_VERSIONS = "versions";

/**
 * Faults that can matter as this package runs the program, from the publishers' advisories and release notes. Each has the first releases
 * without it, the oldest first. Earlier minor versions than those count as affected, unless a row names the first affected release; later ones do not.
 */
const ADVISORIES: readonly (readonly [Program, fault: string, fixedIn: readonly string[], since?: string])[] =
  [
    // kubeadm chooses CoreDNS's version. The other advisories of CoreDNS concern plugins and transports that kubeadm's Corefile does not use.
    ["kubernetes", "CVE-2026-26018 in its CoreDNS", ["1.36.0"]],
    // Pull requests 143427, 143772, 144205 and 144313. 1.36.7 has all four; the releases of other minor versions with them are not known.
    [
      "kubernetes",
      "bugs that can fail a join, keep volumes from attaching, or let pods crash its programs",
      ["1.36.7"],
      "1.36.0",
    ],
    ["etcd", "CVE-2026-73500", ["3.6.14", "3.7.1"]],
    ["etcd", "a member can lose its newest data if power fails after it received a snapshot", ["3.6.15"]],
    ["etcd", "advisories of its libraries", ["3.6.16"]],
    ["etcd", "a member can lose its newest data if power fails after a defragmentation", ["3.6.18"]],
    ["containerd", "CVE-2026-53488 and four others", ["2.1.9", "2.2.5", "2.3.2"]],
    ["containerd", "CVE-2026-53495, GHSA-rp3h-jf77-q9p4", ["2.2.8", "2.3.5"]],
    ["containerd", "CVE-2026-53493", ["2.2.9", "2.3.6", "2.4.1"]],
    ["containerd", "CVE-2026-95839, GHSA-8647-2jxj-p2rc, GHSA-hc94-p972-ch66", ["2.2.10", "2.3.7", "2.4.2"]],
    ["containerd", "CVE-2026-53490, CVE-2026-156993, CVE-2026-156994", ["2.3.9"]],
    ["runc", "CVE-2026-41579", ["1.3.6", "1.4.3"]],
    ["runc", "CVE-2026-135844", ["1.5.4", "1.6.0"]],
    // https://github.com/opencontainers/cgroups/pull/69
    ["runc", "random crashes with cgroup v2 on kernels 6.17 to 7.1", ["1.4.4", "1.5.2"]],
    // Pull requests 13214, 13444 and 13445, merged into the branch of 3.32 after 3.32.1.
    ["calico", "a rare deadlock at Felix's start, and bugs of IP sets with nftables", ["3.32.2"], "3.32.0"],
    ["kubeRouter", "an image whose iptables adds the same rules without end", ["2.1.3"]],
    ["kubeRouter", "GHSA-v5mh-h5hx-7v92 (an admin API without a login, on port 50051)", ["2.6.0"]],
    ["localPathProvisioner", "CVE-2025-62878", ["0.0.34"]],
    ["localPathProvisioner", "CVE-2026-44543", ["0.0.36"]],
    ["alertmanager", "an API that allows requests from any web page", ["0.34.2"]],
    ["victoriaLogs", "an image that only the publisher's customers get", ["1.53.0"], "1.52.1"],
  ];

/** The last days on which minor versions get fixes. */
const ENDS_OF_LIFE: Partial<Record<Program, Readonly<Record<string, string>>>> = {
  // https://kubernetes.io/releases/
  kubernetes: { "1.35": "2027-02-28", "1.36": "2027-06-28", "1.37": "2027-10-28" },
  // https://github.com/containerd/containerd/blob/main/RELEASES.md
  containerd: {
    "2.0": "2027-03-01",
    "2.1": "2026-07-03",
    "2.2": "2026-11-06",
    "2.3": "2028-04-30",
    "2.4": "2027-05-16",
  },
  // Two minor versions get fixes, so each ends with the release of the next but one.
  calico: { "3.31": "2026-10-01" },
  // Only the latest minor version gets fixes, so 2.10 ended with the release of 2.11.0.
  kubeRouter: { "2.10": "2026-08-16" },
  // https://endoflife.date/grafana
  grafana: { "12.4": "2027-05-24" },
};

/** The downloads of the programs that hosts verify by a checksum. */
const BINARIES: Partial<Record<Program, readonly (keyof typeof checksums)[]>> = {
  kubernetes: ["kubeadm", "kubelet", "kubectl"],
  etcd: ["etcd"],
  containerd: ["containerd"],
  runc: ["runc"],
  cniPlugins: ["cni-plugins"],
};

/** The versions of a recorded cluster, without the pod networks and add-ons that it does not run. */
export function versionsInUse({ settings, versions, addOns }: ClusterRecord): VersionsInUse {
  const cni = settings["network.cni"];
  return {
    kubernetes: settings.kubernetesVersion,
    ...versions,
    calico: cni === "calico" ? versions?.calico : undefined,
    kubeRouter: cni === "kube-router" ? versions?.kubeRouter : undefined,
    ...addOns,
  };
}

/** The warnings for people. The faults that a new cluster has too, and that no single edit mends, share one, so that they don't bury the others. */
export function versionWarnings(versions: VersionsInUse, today: Date): VersionWarning[] {
  const all = warningsByProgram(versions, today);
  const shared = all.filter(
    ({ likePinned, program, target }) => likePinned && checksumStep(program, target) !== undefined,
  );
  if (shared.length === 0) return all;
  const edits = shared.flatMap(({ program, path, value }) => {
    const better = betterWithChecksum(program, value);
    return better === undefined ? [] : [`${path} "${better}"`];
  });
  const partly = edits.length > 0 ? `${edits.join(", ")} would mend some without that; ` : "";
  const together = {
    path: SEVERAL_VERSIONS,
    value: shared.map(({ program, value }) => `${program} ${value}`).join(", "),
    message: "have known faults, and the releases with all fixes need checksums from you",
    cure: `${partly}see docs/operations/versions.md#faults-that-a-new-cluster-has-too`,
    likePinned: true,
  };
  return [...all.filter((one) => !shared.includes(one)), together];
}

/** One warning for each program whose version has a known advisory, or is past its end of life on that day. */
export function warningsByProgram(versions: VersionsInUse, today: Date): ProgramWarning[] {
  const day = today.toISOString().slice(0, 10);
  return (Object.keys(versions) as Program[]).flatMap((program) => {
    const version = versions[program];
    if (version === undefined) return [];
    const faults = faultsOf(program, version);
    const end = endOfLife(program, version, day);
    if (faults.length === 0 && end === undefined) return [];
    const message = [
      ...(faults.length > 0 ? [`has known faults: ${faults.map(({ fault }) => fault).join("; ")}`] : []),
      ...(end === undefined ? [] : [`is past its end of life, which was ${end}`]),
    ].join(", and ");
    const pinned = program === "kubernetes" ? (newestOf(minorOf(version)) ?? version) : pinnedOf(program);
    const ofPinned = faultsOf(program, pinned).map(({ fault }) => fault);
    const likePinned = end === undefined && faults.every(({ fault }) => ofPinned.includes(fault));
    const target = faults.reduce(
      (best, { fix }) => (byVersion(best, fix) < 0 ? fix : best),
      pinnedOf(program),
    );
    return [
      {
        path: program === "kubernetes" ? "kubernetesVersion" : `versions.${program}`,
        value: version,
        message,
        cure: `${adviceOf(program, version, target, day)}: docs/operations/versions.md`,
        likePinned,
        program,
        target,
      },
    ];
  });
}

function faultsOf(program: Program, version: string): { fault: string; fix: string }[] {
  return ADVISORIES.flatMap(([name, fault, fixedIn, since = "0"]) => {
    if (name !== program || byVersion(version, since) < 0) return [];
    const fix = fixedIn.find((one) => minorsBetween(version, one) >= 0);
    return fix !== undefined && byVersion(version, fix) < 0 ? [{ fault, fix }] : [];
  });
}

/** When a version's support ended, if it has. A minor version before all listed ones ended no later than the first of them. */
function endOfLife(program: Program, version: string, day: string): string | undefined {
  const [minor, end] =
    Object.entries(ENDS_OF_LIFE[program] ?? {}).find(([listed]) => minorsBetween(version, listed) >= 0) ?? [];
  if (end === undefined || day <= end) return undefined;
  return minor === minorOf(version) ? `on ${end}` : `before ${end}`;
}

/** What to write to get the version of new clusters, or a later one with all fixes. */
function adviceOf(program: Program, version: string, target: string, day: string): string {
  if (endOfLife(program, target, day) !== undefined) return "write a later minor version, then pulumi up";
  const step = checksumStep(program, target);
  if (step === undefined) return `write "${target}" or later, then pulumi up`;
  const better = betterWithChecksum(program, version);
  const partly = better === undefined ? "" : `; "${better}" has fewer fixes, and needs no checksum`;
  return `write "${target}", and ${step}, then pulumi up${partly}`;
}

/** How to supply the checksums of a version; undefined if this release has them, or none is needed. */
function checksumStep(program: Program, version: string): string | undefined {
  if (program === "calico" && version !== ADVISED_CALICO) return `run ha charts tigera-operator@${version}`;
  const missing = (BINARIES[program] ?? []).filter((binary) => !(version in checksums[binary]));
  if (missing.length === 0) return undefined;
  return (
    `add the publisher's checksum to artifacts.checksums as ${missing.map((binary) => `${binary}@${version}`).join(", ")} ` +
    "(pulumi preview names the file; a bundle needs that file instead)"
  );
}

/** The newest version of which this release has checksums, if it is later than this one and has fewer faults. */
function betterWithChecksum(program: Program, version: string): string | undefined {
  const [binary] = BINARIES[program] ?? [];
  const newest = binary && Object.keys(checksums[binary]).toSorted(byVersion).at(-1);
  if (newest === undefined || byVersion(version, newest) >= 0) return undefined;
  return faultsOf(program, newest).length < faultsOf(program, version).length ? newest : undefined;
}

/** The version of new clusters. */
function pinnedOf(program: Program): string {
  if (program === "kubernetes") return DEFAULT_KUBERNETES_VERSION;
  if (program === "calico") return ADVISED_CALICO;
  const isAddOn = (name: Program): name is KeyedAddOn => KEYED_ADD_ONS.some((addOn) => addOn === name);
  return isAddOn(program) ? pinnedVersion(program) : DEFAULT_VERSIONS[program];
}
