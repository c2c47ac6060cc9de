import { KEYED_ADD_ONS } from "../components/spec/addOnVersions";
import { availableVersions } from "../components/spec/availableVersions";

/** The lab names Calico's version by its flag, and the samples' images by their own keys. */
const KEYS: ReadonlySet<string> = new Set(["containerd", "kubeRouter", ...KEYED_ADD_ONS]);

/**
 * Keys of section `versions` for the programs of which a bundle has another release than the pinned one, as the lab can only compile an older
 * one. Where the bundle has the pinned release too, that is named, as a running cluster would keep its version otherwise.
 */
export function labVersions(manifest: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(availableVersions(manifest, "differing")).filter(([key]) => KEYS.has(key)),
  );
}
