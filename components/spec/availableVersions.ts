import { ADD_ONS, pinnedVersion, versionsAmong, type AddOn } from "./addOnVersions";
import { ADVISED_CALICO, DEFAULT_VERSIONS } from "./programVersions";
import { byVersion } from "./versionNumbers";

/** Programs whose pinned versions have changed between releases of the package. */
type Program = "containerd" | "kubeRouter" | "calico" | AddOn;

/** Versions of some of them. */
export type ChosenVersions = Readonly<Partial<Record<Program, string>>>;

/**
 * The versions to take from what is there: of each program the pinned one, or else the newest.
 *
 * @param list paths of files, references of images and names of runtimes, separated by white space, as in a bundle's manifest
 * @param which `differing` leaves out a program of which only the pinned version is there
 */
export function availableVersions(list: string, which: "all" | "differing" = "all"): ChosenVersions {
  const found = (pattern: RegExp): string[] => [...list.matchAll(pattern)].map(([, version = ""]) => version);
  const words = list.split(/\s+/);
  const programs: (readonly [Program, pinned: string, there: string[]])[] = [
    ["containerd", DEFAULT_VERSIONS.containerd, found(/containerd(?:-|:\/\/v?)(\d[\d.]*\d)/g)],
    ["kubeRouter", DEFAULT_VERSIONS.kubeRouter, found(/docker\.io\/cloudnativelabs\/kube-router:v(\S+)/g)],
    ["calico", ADVISED_CALICO, found(/quay\.io\/calico\/node:v(\S+)/g)],
    ...ADD_ONS.map((addOn) => [addOn, pinnedVersion(addOn), versionsAmong(addOn, words)] as const),
  ];
  return Object.fromEntries(
    programs.flatMap(([program, pinned, there]) => {
      const exact = there.filter((version) => /^\d+\.\d+\.\d+$/.test(version));
      const newest = exact
        .filter((version) => which === "all" || version !== pinned)
        .toSorted(byVersion)
        .at(-1);
      return newest === undefined ? [] : [[program, there.includes(pinned) ? pinned : newest]];
    }),
  );
}
