/** The one object that drills leave: a ConfigMap with the time and the verdict of each, for `ha health`. */
import { OWN_PATH } from "../../components/observe/apiObjects";
import type { Kube } from "../../components/observe/kube";
import type { Labels } from "../../components/observe/objects";
import type { Finding } from "../../components/resources/checks/findings";
import { ok, warn } from "../health/findings";
import type { Report } from "./result";

const [PATH, NAME] = [`${OWN_PATH}/configmaps`, "drills"];

/** Notes the drills that were carried out. One with several faults has passed only if all of them have. */
export async function noteDrills(kube: Kube, { began, results }: Report): Promise<void> {
  const data: Record<string, string> = {};
  for (const verdict of ["passed", "failed"])
    for (const { drill } of results.filter((result) => result.verdict === verdict))
      if (verdict === "failed" || !results.some((one) => one.drill === drill && one.verdict === "stopped"))
        data[drill] = `${began} ${verdict}`;
  if (Object.keys(data).length > 0) await kube.apply(PATH, { metadata: { name: NAME }, data });
}

/** The line of `ha health`; none if the API does not answer, which other lines report. */
export function lastDrill(kube: Kube): Promise<Finding[]> {
  return kube.get<{ data?: Labels }>(`${PATH}/${NAME}`).then(
    (noted) => [drillFinding(noted?.data ?? {})],
    () => [],
  );
}

/** @param noted "TIME VERDICT" by the name of the drill */
export function drillFinding(noted: Labels): Finding {
  const drills = Object.entries(noted).map(([name, text = ""]) => ({ name, day: text.slice(0, 10), text }));
  const failed = drills.filter(({ text }) => text.endsWith("failed"));
  if (failed[0]) {
    const seen = failed.map(({ name, day }) => `${name} failed on ${day}`).join(", ");
    return warn("drills", seen, `repair the cause that its report names, then: ha drill ${failed[0].name}`);
  }
  const days = [...new Set(drills.map(({ day }) => day))].sort().reverse();
  const on = (day: string): string => drills.flatMap((one) => (one.day === day ? one.name : [])).join(", ");
  return ok(
    "drills",
    days.map((day) => `last passed on ${day}: ${on(day)}`).join("; ") || "none has run yet",
  );
}
