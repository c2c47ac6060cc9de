/** Edits of the add-ons that would harm what the operator runs. */
import type { NamespaceFacts } from "../observe/addOns";
import { firstOf } from "../spec/lists";
import { namesIn } from "./wanted";

/**
 * Why add-ons can't be switched on or off. Each owns its namespace: its network policy applies to every pod there, and its end deletes
 * all objects there.
 *
 * @param wanted the namespaces of the add-ons that are on in the config
 * @param stored those that the stack's state has
 */
export function namespaceRefusals(
  seen: readonly NamespaceFacts[],
  wanted: readonly string[],
  stored: readonly string[],
): string[] {
  return seen.flatMap(({ name, foreign }) => {
    if (foreign.length === 0 || wanted.includes(name) === stored.includes(name)) return [];
    const has = `the namespace ${name} has objects that ha-kubernetes did not make: ${firstOf(foreign, 5)}`;
    return stored.includes(name)
      ? `${has}. Switching its add-on off would delete them, with their data. Safe path: move them to another namespace or delete them; or leave the add-on on`
      : `${has}. Its add-on would restrict their traffic, and delete them when it is switched off. Safe path: move them to another namespace; or leave the add-on off`;
  });
}

/** Why `storage.ceph.clusterId` can't change: the driver finds a volume's monitors by the id with which it was made. */
export function cephRefusals(volumes: readonly { name: string; clusterId: string }[]): string[] {
  const [first] = volumes;
  if (!first) return [];
  return [
    `with another storage.ceph.clusterId these volumes could not be mounted again: ${firstOf(namesIn(volumes), 5)}. ` +
      `Safe path: write ${first.clusterId} again, or delete these volumes first`,
  ];
}
