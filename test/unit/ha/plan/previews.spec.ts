import { deepEqual, doesNotMatch, equal, match, rejects } from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { commit, edit, inExampleProject, plan } from "./project";

/** A pulumi whose backend `good` has the stack prod. Its program has one resource, with the shared settings as inputs, which breaks a policy unless they keep metrics for 99 days. */
const PULUMI = `#!/usr/bin/env node
const fs = require("fs");
const [, , command, below] = process.argv;
const option = (name) => process.argv[process.argv.indexOf(name) + 1];
const stored = process.env.PULUMI_BACKEND_URL === "good";
if (below === "ls" && stored) console.log('[{"name": "organization/ha-kubernetes/prod"}]');
else if (below === "ls") { console.error("error: no access"); process.exit(1); }
else if (below === "init") fs.writeFileSync("Pulumi." + process.argv[4] + ".yaml", "");
else if (command === "preview") {
  const inputs = stored ? {} : JSON.parse(fs.readFileSync(option("--config-file"))).config["ha-kubernetes:shared"];
  fs.copyFileSync(option("--config-file"), "given");
  const metadata = { op: stored ? "replace" : "create", urn: "urn:pulumi:s::p::a:b:Thing::one", type: "a:b:Thing", new: { inputs } };
  const level = process.argv.includes("--policy-pack") && option("--policy-pack");
  const policyEvent = { policyName: "rule", enforcementLevel: level, message: "<{%fg 5%}>What it wants.\\none breaks it.<{%reset%}>\\n" };
  const broken = level && inputs.monitoring?.retentionDays !== 99;
  const events = [{ resourcePreEvent: { metadata } }, ...(broken ? [{ policyEvent }] : [])];
  if (fs.existsSync("warning")) events.push({ diagnosticEvent: { severity: "warning", message: fs.readFileSync("warning", "utf8") } });
  if (level === "missing") { console.error("error: no such pack"); process.exit(1); }
  fs.writeFileSync(option("--event-log"), events.map((event) => JSON.stringify(event) + "\\n").join(""));
  console.log("the whole output");
  process.exitCode = level === "mandatory" ? 1 : 0;
}
`;

describe("ha plan --preview", () => {
  inExampleProject();
  const { PATH, PULUMI_BACKEND_URL } = process.env;
  beforeEach(() => {
    mkdirSync("bin");
    writeFileSync("bin/pulumi", PULUMI, { mode: 0o755 });
    Object.assign(process.env, { PATH: `${resolve("bin")}:${PATH}`, PULUMI_BACKEND_URL: "" });
  });
  afterEach(() => {
    Object.assign(process.env, { PATH, PULUMI_BACKEND_URL });
    if (PULUMI_BACKEND_URL === undefined) delete process.env["PULUMI_BACKEND_URL"];
  });

  it("compares resources with those of the base config, attaches the diff, and leaves no stack file", async () => {
    edit("Pulumi.yaml", "retentionDays: 30", "retentionDays: 20");
    match(
      (await plan("--stack", "prod", "--preview", "--out", "out")).text,
      /1 to update.*\n.*update one \(Thing\); inputs: monitoring\n/,
    );
    match(readFileSync("out/prod.diff", "utf8"), /^- +retentionDays: 30\n\+ +retentionDays: 20$/m);
    match(readFileSync("out/prod.txt", "utf8"), /the whole output/);
    deepEqual(
      readdirSync(".").filter((file) => file.includes("preview")),
      [],
    );
  });

  it("compares the backend's stacks with their state", async () => {
    process.env["PULUMI_BACKEND_URL"] = "good";
    match(
      (await plan("--preview")).text,
      /\(dev\): no change\. Without the state[^]*\(prod\): 1 to replace\. Compared with the state/,
    );
  });

  for (const [text, reason] of [
    ["config:\n  ha-kubernetes:cluster:\n    name: { secure: v1:x }\n", /policies: .*encrypted/],
    ["environment: [site]\n", /policies: .*Pulumi ESC/],
  ] as const)
    it(`leaves out the preview from nothing, with the reason ${reason.source}`, async () => {
      writeFileSync("Pulumi.prod.yaml", text);
      const result = await plan("--stack", "prod", "--policy-pack", "mandatory");
      equal(result.code, 1);
      match(result.text, reason);
      doesNotMatch(result.text, /Resources \(/);
    });

  it("previews a stack whose secret named shared hides the shared settings, without them", async () => {
    writeFileSync("Pulumi.prod.yaml", "config:\n  ha-kubernetes:shared: { secure: v1:CIPHER }\n");
    commit();
    await plan("--stack", "prod", "--preview");
    deepEqual(JSON.parse(readFileSync("given", "utf8")), { config: { "ha-kubernetes:shared": {} } });
  });

  it("fails if the backend's stacks can't be listed", async () => {
    process.env["PULUMI_BACKEND_URL"] = "wrong";
    await rejects(plan("--preview"), /can't be listed: error: no access.* Next: /);
  });

  it("does not count the warnings and the advice that the base has too", async () => {
    edit("Pulumi.yaml", "retentionDays: 30", "retentionDays: 31");
    writeFileSync("warning", /etcd\.backup .*/.exec((await plan("--stack", "dev")).text)?.[0] ?? "none");
    const { code, text } = await plan("--stack", "dev", "--policy-pack", "advisory");
    equal(code, 0, text);
    match(text, /Known before this edit[^]*advisory policy rule/);
  });

  it("lists advice of policies, and refuses a violation or a failed preview", async () => {
    edit("Pulumi.yaml", "retentionDays: 30", "retentionDays: 99");
    commit();
    edit("Pulumi.yaml", "retentionDays: 99", "retentionDays: 30");
    const { text } = await plan("--stack", "dev", "--policy-pack", "advisory");
    match(text, /Policy findings \(dev\)\n.*advisory policy rule: one breaks it\.\n/);
    doesNotMatch(text, /Refused/);
    for (const [pack, cause] of [
      ["mandatory", /Refused.*\n.*mandatory policy rule/],
      ["missing", /Refused.*\n.*no such pack/],
    ] as const) {
      const failed = await plan("--stack", "dev", "--policy-pack", pack);
      equal(failed.code, 2);
      match(failed.text, cause);
    }
  });
});
