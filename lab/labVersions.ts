import { KEYED_ADD_ONS, pinnedVersion, versionsAmong } from "../components/spec/addOnVersions";
import { DEFAULT_VERSIONS } from "../components/spec/programVersions";
import { byVersion } from "../components/spec/versionNumbers";

/**
 * Keys of section `versions` for the programs of which a bundle has another release than the pinned one, as the lab can only compile an older
 * one. Where the bundle has the pinned release too, that is named, as a running cluster would keep its version otherwise.
 */
export function labVersions(manifest: string): Record<string, string> {
  const found = (pattern: RegExp) => [...manifest.matchAll(pattern)].map(([, version = ""]) => version);
  const programs: (readonly [key: string, pinned: string, inBundle: string[]])[] = [
    ["containerd", DEFAULT_VERSIONS.containerd, found(/\/containerd-([\d.]+)-linux-/g)],
    ["kubeRouter", DEFAULT_VERSIONS.kubeRouter, found(/ docker\.io\/cloudnativelabs\/kube-router:v(\S+)/g)],
    ...KEYED_ADD_ONS.map(
      (addOn) => [addOn, pinnedVersion(addOn), versionsAmong(addOn, manifest.split(/\s+/))] as const,
    ),
  ];
  return Object.fromEntries(
    programs.flatMap(([key, pinned, inBundle]) => {
      const other = inBundle
        .filter((version) => version !== pinned)
        .toSorted(byVersion)
        .at(-1);
      return other === undefined ? [] : [[key, inBundle.includes(pinned) ? pinned : other]];
    }),
  );
}
