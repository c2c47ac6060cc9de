import { z } from "zod";
import { addOnVersionKeys } from "./addOnVersions";
import type { ValueError } from "./problems";
import { about, text } from "./schemaHelpers";
import { checkThreeNumbers } from "./versionNumbers";

/** Versions of new clusters, the same for every Kubernetes version. A running cluster keeps those of its record. */
export const DEFAULT_VERSIONS = {
  // kubeadm takes any etcd from 3.5.24 on (constants.go, MinExternalEtcdVersion); the same for both topologies.
  etcd: "3.6.14",
  containerd: "2.3.7",
  runc: "1.4.3",
  cniPlugins: "1.9.1",
  calico: "3.31.7",
  kubeRouter: "2.11.1",
} as const;

/**
 * The Calico that upstream tests with the default Kubernetes. New clusters get it from `ha init` and `clusterFromConfig`. It is not the
 * parser's default, as a program without a record can't tell a new cluster from a running one, which must keep its version.
 */
export const ADVISED_CALICO = "3.32.1";

/** A program whose version does not follow from that of Kubernetes. */
export type OwnProgram = keyof typeof DEFAULT_VERSIONS;

/** Beginnings of the versions that read the files which the package writes. */
const SUPPORTED: Record<OwnProgram, readonly string[]> = {
  etcd: ["3.6.", "3.7."],
  containerd: ["2."],
  runc: ["1."],
  cniPlugins: ["1."],
  calico: ["3.31.", "3.32."],
  kubeRouter: ["2."],
};

const version = (
  program: OwnProgram,
  name: string,
  byDefault = `${DEFAULT_VERSIONS[program]} for a new cluster`,
): z.ZodOptional<z.ZodType<string>> =>
  text((value) => check(program, value))
    .optional()
    .meta(about(`${name}: ${choices(program)}.`, byDefault));

/** Section `versions`. */
export const versionsSchema = z
  .strictObject({
    etcd: version("etcd", "etcd"),
    containerd: version("containerd", "containerd"),
    runc: version("runc", "runc"),
    cniPlugins: version("cniPlugins", "CNI plugins"),
    calico: version(
      "calico",
      "Calico",
      `${ADVISED_CALICO} for a new cluster, with [exceptions](artifacts.md#calicos-version)`,
    ),
    kubeRouter: version("kubeRouter", "kube-router"),
  })
  .extend(addOnVersionKeys)
  .optional()
  .meta(
    about(
      "Exact [versions](operations/versions.md) beside that of Kubernetes. Without a key a running cluster keeps its version.",
    ),
  );

/** Whether this release can install a version of a program. */
export function supports(program: OwnProgram, version: string): boolean {
  return SUPPORTED[program].some((start) => version.startsWith(start));
}

function check(program: OwnProgram, value: string): ValueError | undefined {
  const cure = `write it like "${DEFAULT_VERSIONS[program]}"`;
  const malformed = checkThreeNumbers(value, DEFAULT_VERSIONS[program]);
  if (malformed) return malformed;
  return supports(program, value)
    ? undefined
    : { message: `is not a supported version (${choices(program)})`, cure };
}

function choices(program: OwnProgram): string {
  return SUPPORTED[program].map((start) => start.replace(/\.$/, ".x")).join(" or ");
}
