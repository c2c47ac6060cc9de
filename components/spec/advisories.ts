import { KEYED_ADD_ONS, pinnedVersion, type KeyedAddOn } from "./addOnVersions";
import type { Problem } from "./problems";
import { DEFAULT_VERSIONS, type OwnProgram } from "./programVersions";
import type { ClusterRecord } from "./record/record";
import { byVersion, minorOf, minorsBetween } from "./versionNumbers";

type Program = "kubernetes" | OwnProgram | KeyedAddOn;

/** Versions of the programs that a cluster runs. */
export type VersionsInUse = Readonly<Partial<Record<Program, string>>>;

/**
 * Faults that can matter as this package runs the program, from the publishers' advisories and release notes. Each has the first releases
 * without it, the oldest first. Earlier minor versions than those count as affected, unless a row names the first affected release; later ones do not.
 */
const ADVISORIES: readonly (readonly [Program, fault: string, fixedIn: readonly string[], since?: string])[] =
  [
    ["etcd", "CVE-2026-73500", ["3.6.14", "3.7.1"]],
    ["containerd", "CVE-2026-53488 and four others", ["2.1.9", "2.2.5", "2.3.2"]],
    ["containerd", "CVE-2026-53495, GHSA-rp3h-jf77-q9p4", ["2.2.8", "2.3.5"]],
    ["containerd", "CVE-2026-53493", ["2.2.9", "2.3.6", "2.4.1"]],
    ["containerd", "CVE-2026-95839, GHSA-8647-2jxj-p2rc, GHSA-hc94-p972-ch66", ["2.2.10", "2.3.7", "2.4.2"]],
    ["containerd", "CVE-2026-53490, CVE-2026-156993, CVE-2026-156994", ["2.3.9"]],
    ["runc", "CVE-2026-41579", ["1.3.6", "1.4.3"]],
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

/** One warning for each program whose version has a known advisory, or is past its end of life on that day. */
export function versionWarnings(versions: VersionsInUse, today: Date): Problem[] {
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
    const target = targetOf(
      program,
      faults.map(({ fix }) => fix),
      day,
    );
    return [
      {
        path: program === "kubernetes" ? "kubernetesVersion" : `versions.${program}`,
        value: version,
        message,
        cure: `write ${target === undefined ? "a later minor version" : `"${target}" or later`}, then pulumi up: docs/operations/versions.md`,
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

/** The version to move to: that of new clusters, or a later one with all fixes. Undefined if its life has ended too. */
function targetOf(program: Program, fixes: readonly string[], day: string): string | undefined {
  if (program === "kubernetes") return undefined;
  const isAddOn = (name: Program): name is KeyedAddOn => KEYED_ADD_ONS.some((addOn) => addOn === name);
  const pinned = isAddOn(program) ? pinnedVersion(program) : DEFAULT_VERSIONS[program];
  const target = [pinned, ...fixes].reduce((a, b) => (byVersion(a, b) < 0 ? b : a));
  return endOfLife(program, target, day) === undefined ? target : undefined;
}
