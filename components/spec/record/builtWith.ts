import { z } from "zod";
import { recordedSettings, settingsOf } from "../changes";
import { ConfigError } from "../problems";
import { generationsOf } from "../rotation";
import { addOnsIn } from "../services";
import type { ClusterSpec } from "../types";
import { fromFlat, toFlat } from "./flatRecord";
import { FORMAT, recordSchema, ROTATED_FORMAT, type ClusterRecord } from "./record";

/**
 * The record of a running cluster as a stack stores it, in its output `builtWith`; the next run compares the config with it. Key `format`
 * has the number of its format, and `record` the record in JSON, which {@link readRecord} reads. The other keys repeat it for earlier programs.
 */
export type BuiltWith = Readonly<Record<string, string>>;

/** The record of a cluster, to be stored. Settings that this run does not know, such as CAs, stay as they were recorded. */
export function builtWith(cluster: Omit<ClusterSpec, "warnings">, before: BuiltWith = {}): BuiltWith {
  const earlier = readRecord(before);
  const settings = settingsOf(cluster);
  const { etcd, containerd, runc, cniPlugins, calico, kubeRouter } = cluster.versions;
  const record: ClusterRecord = {
    // Twice, for the order of the keys.
    settings: { ...settings, ...recordedSettings(earlier), ...settings },
    versions: { etcd, containerd, runc, cniPlugins, calico, kubeRouter },
    addOns: addOnsIn(cluster),
    rotation: generationsOf(cluster),
    hosts: Object.values(cluster.hosts)
      .flat()
      .map(({ name, address, role, otherRoles, ssh }) => {
        const origin = role === "loadbalancer" ? undefined : cluster.origins[name];
        return { name, address, role, otherRoles, ...(origin && { hostKey: ssh.hostKey, origin }) };
      }),
    adopted: earlier.adopted,
  };
  // Parsed, so that the keys have the same order in every run.
  const text = JSON.stringify(recordSchema.parse(record));
  return {
    ...before,
    ...toFlat(record),
    format: String(record.rotation ? ROTATED_FORMAT : FORMAT),
    record: text,
  };
}

/** Marks a record as that of a stack whose config has the keys of its cluster, by `ha adopt`. */
export function asAdopted(stored: BuiltWith = {}): BuiltWith {
  return { ...stored, adoptedKeys: "yes" };
}

/** Reads a stored record of any format up to this release's. @throws a ConfigError if it is newer, or damaged */
export function readRecord(stored: BuiltWith): ClusterRecord {
  const format = Number(stored["format"] ?? 0);
  if (format > ROTATED_FORMAT)
    throw unreadable(
      "was written by a later release of ha-kubernetes than this one",
      "install the release that ran the last pulumi up, or a later one; pulumi stack output release names it",
    );
  try {
    const flat = fromFlat(stored);
    if (format === 0) return flat;
    // Programs add the mark of `asAdopted` beside the record.
    return { ...recordSchema.parse(JSON.parse(stored["record"] ?? "")), format, adopted: flat.adopted };
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error).replaceAll("\n", " ") : String(error);
    throw unreadable(
      `can't be read: ${reason}`,
      "pass the output on as builtWith() gave it; if the state was edited, import its backup: pulumi stack import --file FILE",
    );
  }
}

function unreadable(message: string, cure: string): ConfigError {
  return new ConfigError([{ path: "output builtWith", value: "", message, cure }], "the stack's state");
}
