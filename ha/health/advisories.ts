import type { Finding } from "../../components/resources/checks/findings";
import { versionsInUse, versionWarnings } from "../../components/spec/advisories";
import { readRecord, type BuiltWith } from "../../components/spec/record/builtWith";

const CHECK = "advisories";

/**
 * The findings about recorded versions with a known advisory or past their end of life. None without a record. Faults that a new cluster
 * has too are shown, but are no warning: an exit code that is 1 from the first day on would hide every later warning from a monitor.
 */
export function advisoryFindings(builtWith: BuiltWith | undefined, today: Date): Finding[] {
  if (builtWith === undefined) return [];
  const warnings = versionWarnings(versionsInUse(readRecord(builtWith)), today);
  if (warnings.length === 0) {
    const seen = "this release knows of no advisory or end of life for the recorded versions";
    return [{ verdict: "ok", check: CHECK, seen, next: "" }];
  }
  return warnings.map(({ path, value, message, cure, likePinned }) => ({
    verdict: likePinned ? "ok" : "warn",
    check: CHECK,
    seen: `${path} ${value} ${message}${likePinned ? "; a new cluster has these faults too" : ""}`,
    next: cure,
  }));
}
