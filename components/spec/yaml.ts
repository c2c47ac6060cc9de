import { stringify } from "yaml";

/**
 * A value as a YAML document. It also quotes texts that only YAML 1.1 reads as something else, such as no, 0123 or 1_000: the parsers of
 * Kubernetes and Prometheus follow that version.
 */
export function toYaml(value: unknown): string {
  return stringify(value, { compat: "yaml-1.1" });
}
