import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { alertRules } from "../../components/monitoring/prometheus";
import { CASES } from "../unit/policies/cases";
import { RULES } from "../../policies/rules";

const page = (file: string) => readFileSync(join(resolve(__dirname, "../.."), file), "utf8");

/** The jobs whose rules are not always there. */
const ALL = [{ job: "velero" }, { job: "log-collector" }];

describe("pages of the services", () => {
  it("name every alert in the line of its file", () => {
    const text = page("docs/operations/monitoring.md");
    for (const [file, rules] of Object.entries(alertRules(ALL))) {
      const { groups } = parse(rules) as { groups: { rules: { alert: string }[] }[] };
      const alerts = groups.flatMap((group) => group.rules.map(({ alert }) => alert));
      assert(
        text.includes(`| ${file.replace(".yaml", "")} | ${alerts.join(", ")} |`),
        `${file}: ${alerts.join(", ")}`,
      );
    }
  });

  it("list every policy with its level", () => {
    const listed = [
      ...page("docs/operations/policies.md").matchAll(/^\| ([a-z-]+) \| (mandatory|advisory) \|/gm),
    ];
    assert.deepEqual(
      listed.map(([, name, level]) => `${name} ${level}`).sort(),
      RULES.map(({ name, level }) => `${name} ${level}`).sort(),
    );
  });

  it("name every policy from which an object may argue an exception", () => {
    const arguable = RULES.filter(({ name, judge }) => {
      const annotations = { [`policy.ha-kubernetes.io/${name}`]: "a reason" };
      const argued = CASES[name]!.breaks.map((one) => {
        const metadata = one.props["metadata"] as { annotations?: object } | undefined;
        const excepted = { ...metadata, annotations: { ...metadata?.annotations, ...annotations } };
        return { ...one, props: { ...one.props, metadata: excepted } };
      });
      return argued.every((one) => judge(one, argued).length === 0);
    });
    const [, named] = /only from these: (.*)\.$/m.exec(page("docs/operations/policies.md")) ?? [];
    assert.deepEqual(
      named?.split(", "),
      arguable.map(({ name }) => name),
    );
  });
});
