import assert from "node:assert/strict";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { parseCluster } from "../../components/spec/parse";
import { secretNames } from "../../components/spec/secretNames";
import { withShared } from "../../components/stack/sharedSettings";
import { RULES } from "../../policies/rules";
import { CANARY, record, type Run } from "./support/engine";
import { broken } from "./support/policies";
import { build } from "./support/stacks";

const load = createRequire(__filename);
const ROOT = join(__dirname, "..", "..");
const EXAMPLES = join(ROOT, "examples");

/** Secrets that the examples ask their users to set. */
const SECRETS = ["kubeconfig", "alertWebhook"];

function configIn(file: string): Record<string, unknown> {
  return (parse(readFileSync(file, "utf8")) as { config?: Record<string, unknown> }).config ?? {};
}

function assertPassesPolicies(run: Run): void {
  assert.ok(run.all.length > 10);
  const mandatory = RULES.filter(({ level }) => level === "mandatory");
  assert.deepEqual(
    broken(run).filter((line) => mandatory.some(({ name }) => line.startsWith(`${name}: `))),
    [],
  );
}

describe("the policy pack, for the examples", () => {
  const checkout = process.cwd();
  let projects: string;

  // Outside the checkout, with packages that lead back to it: the programs import them by name.
  before(() => {
    projects = mkdtempSync(join(tmpdir(), "examples-"));
    const providers = readdirSync(join(ROOT, "node_modules", "@pulumi")).map((name) => `@pulumi/${name}`);
    for (const name of ["ha-kubernetes", ...providers]) {
      const target = join(ROOT, name === "ha-kubernetes" ? "components/index.ts" : `node_modules/${name}`);
      mkdirSync(join(projects, "node_modules", name), { recursive: true });
      writeFileSync(
        join(projects, "node_modules", name, "index.js"),
        `module.exports = require(${JSON.stringify(target)});`,
      );
    }
    process.chdir(projects);
  });
  after(() => {
    process.chdir(checkout);
    rmSync(projects, { recursive: true });
  });

  /** Previews a program with mocks, whose project is ha-kubernetes whichever the example's own is. */
  function preview(program: string, config: Record<string, unknown>): Promise<Run> {
    const key = (name: string): string => `ha-kubernetes:${name.replace(/^.*:/, "")}`;
    const values = Object.entries({
      ...config,
      ...Object.fromEntries(SECRETS.map((name) => [name, CANARY])),
    }).map(([name, value]): [string, string] => [
      key(name),
      typeof value === "string" ? value : JSON.stringify(value),
    ]);
    pulumi.runtime.setAllConfig(Object.fromEntries(values), SECRETS.map(key));
    return record(async () => {
      const exported = load(program) as object | (() => Promise<unknown>);
      if (typeof exported === "function") await (exported as () => Promise<unknown>)();
    }, true);
  }

  for (const name of readdirSync(EXAMPLES).filter((one) => existsSync(join(EXAMPLES, one, "index.ts"))))
    it(`finds no mandatory violation in the program ${name}`, async () => {
      cpSync(join(EXAMPLES, name), join(projects, name), {
        recursive: true,
        filter: (path) => !path.endsWith("node_modules"),
      });
      assertPassesPolicies(
        await preview(join(projects, name, "index.ts"), configIn(join(EXAMPLES, name, "Pulumi.dev.yaml"))),
      );
    });

  it("finds none in the program of docs/getting-started.md", async () => {
    const [, program = ""] =
      /```js\n(.*?)```/s.exec(readFileSync(join(ROOT, "docs", "getting-started.md"), "utf8")) ?? [];
    writeFileSync(join(projects, "index.js"), program);
    assertPassesPolicies(
      await preview(join(projects, "index.js"), configIn(join(EXAMPLES, "cluster", "Pulumi.dev.yaml"))),
    );
  });

  // The programs in Python and YAML have no config of their own, and build the same component.
  const stacks = readdirSync(join(EXAMPLES, "stacks")).map((file) => `stacks/${file}`);
  for (const file of [...stacks, "environments/Pulumi.dev.yaml", "environments/Pulumi.prod.yaml"])
    it(`finds none in the stack ${file}`, async () => {
      const shared = file.startsWith("environments")
        ? (configIn(join(EXAMPLES, "environments/Pulumi.yaml"))["ha-kubernetes:shared"] as { value: object })
        : undefined;
      const own = configIn(join(EXAMPLES, file))["ha-kubernetes:cluster"];
      const cluster = parseCluster(withShared(own, shared?.value));
      const secrets = Object.fromEntries([...secretNames(cluster).keys()].map((name) => [name, CANARY]));
      assertPassesPolicies(await build(cluster, { secrets }));
    });
});
