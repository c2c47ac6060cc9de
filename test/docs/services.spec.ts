import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { alertRules } from "../../components/addons/monitoring/prometheus";
import { CASES } from "../unit/policies/cases";
import { RULES } from "../../policies/rules";

const page = (file: string) => readFileSync(join(resolve(__dirname, "../.."), file), "utf8");

/** Whether one line of the page has all of these words. */
const namesTogether = (file: string, words: readonly string[]) =>
  page(file)
    .split("\n")
    .some((line) => words.every((word) => line.split(/[^\w-]+/).includes(word)));

/** The words on a page's lines that match a pattern, by line. */
const wordsOfLines = (file: string, pattern: RegExp) =>
  page(file)
    .split("\n")
    .filter((line) => pattern.test(line))
    .map((line) => line.match(/\w[\w-]*/g) ?? []);

/** The jobs whose rules are not always there. */
const ALL = [{ job: "velero" }, { job: "log-collector" }, { job: "metallb-speaker" }];

describe("pages of the services", () => {
  it("name every alert in the line of its file, and no other", () => {
    for (const [file, rules] of Object.entries(alertRules(ALL))) {
      const { groups } = parse(rules) as { groups: { rules: { alert: string }[] }[] };
      const alerts = groups.flatMap((group) => group.rules.map(({ alert }) => alert));
      const name = file.replace(".yaml", "");
      const listed = wordsOfLines("docs/operations/monitoring.md", new RegExp(`^\\W+${name} `));
      assert.deepEqual(new Set(listed.flat()), new Set([name, ...alerts]));
    }
  });

  it("list every policy with its level, and no other", () => {
    const listed = wordsOfLines("docs/operations/policies.md", /^\W+[\w-]+\W+(mandatory|advisory) /);
    assert.deepEqual(
      new Set(listed.map((words) => words.slice(0, 2))),
      new Set(RULES.map(({ name, level }) => [name, level])),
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
    const names = arguable.map(({ name }) => name);
    const named = RULES.filter(({ name }) => namesTogether("docs/operations/policies.md", [...names, name]));
    assert.deepEqual(
      named.map(({ name }) => name),
      names,
    );
  });
});
