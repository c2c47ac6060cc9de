import { doesNotMatch, equal, match, rejects } from "node:assert/strict";
import { appendFileSync, cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exampleHostKey } from "../../spec/exampleKeys";
import { commit, edit, inExampleProject, plan, ROOT } from "./project";

const PROD = "Pulumi.prod.yaml";

function addWorkers(from: number, to: number): void {
  for (let i = from; i <= to; i++)
    appendFileSync(
      PROD,
      `      - { name: worker-${i}, address: 192.168.11.${i}, role: worker, ssh: { hostKey: ${exampleHostKey(`prod worker-${i}`)} } }\n`,
    );
}

describe("ha plan", () => {
  inExampleProject();

  it("finds no change in the example, and refuses neither stack", async () => {
    const { code, text } = await plan();
    equal(code, 0, text);
    match(text, /^dev .* no change.*\nprod .* no change/m);
    doesNotMatch(text, /What up does/);
  });

  it("says that a worker joins", async () => {
    addWorkers(4, 4);
    match((await plan()).text, /^dev .* no change.*\nprod .* 1 host added[^]*1\. join worker-4/m);
  });

  it("warns that an add-on's namespace is deleted, and says what it has not looked at", async () => {
    cpSync(PROD, "without");
    edit(PROD, "profile: small", "profile: small\n    samples: { mysql: { enabled: true } }");
    commit();
    cpSync("without", PROD);
    const { code, text } = await plan();
    equal(code, 1, text);
    match(text, /deletes the namespace mysql[^]*Not checked[^]*claims of yours in mysql/);
  });

  it("names every host that leaves, and what only the cluster can tell", async () => {
    cpSync(PROD, "three");
    edit(PROD, "profile: small", "profile: medium");
    addWorkers(4, 20);
    commit();
    cpSync("three", PROD);
    match(
      (await plan()).text,
      /hosts removed: worker-4, .*worker-20\n[^]*drain worker-[^]*Not checked[^]*volumes on/,
    );
  });

  it("shows a version that is promoted from dev as an upgrade of prod only, in its order", async () => {
    edit("Pulumi.yaml", "1.35.8", "1.36.4");
    edit("Pulumi.dev.yaml", /^ *kubernetesVersion.*\n/m, "");
    const { text } = await plan();
    match(text, /^dev .* no change.*\nprod .* kubernetes 1\.35\.8 to 1\.36\.4/m);
    match(
      text,
      /1\.35\.8 → 1\.36\.4[^]*snapshot[^]*restart on cp-[^]*restart on worker-.*drained[^]*removed APIs/,
    );
  });

  it("shows the stages of a rotation, and refuses one together with a new host", async () => {
    edit(PROD, "profile: small", "profile: small\n    rotation: { clusterCa: 1 }");
    match((await plan()).text, /6 hosts with restarts[^]*1\. trust the new cluster CA.*on cp-1, cp-2, cp-3/);
    addWorkers(4, 4);
    const { code, text } = await plan();
    equal(code, 2);
    match(text, /worker-4 can't join or leave/);
  });

  it("refuses another pod CIDR", async () => {
    edit("Pulumi.yaml", "cni: kube-router", "cni: kube-router\n        podCidr: 10.200.0.0/16");
    const { code, text } = await plan();
    equal(code, 2);
    match(text, /Refused \(dev, prod\)\n.*network\.podCidr/);
  });

  it("lists changes that restart nothing, but no value of a secret", async () => {
    edit("Pulumi.yaml", "retentionDays: 30", "retentionDays: 20");
    appendFileSync(PROD, "  token:\n    secure: v1:CIPHER\n");
    const { text } = await plan();
    match(text, /monitoring\.retentionDays: 30 → 20\n.*ha-kubernetes:token: changed/);
    doesNotMatch(text, /CIPHER/);
  });

  it("reads numbers as Pulumi does", async () => {
    edit(PROD, "role: worker", "role: worker\n        rack: 010");
    match((await plan()).text, /rack \(010\): is read by YAML as the number 8/);
  });

  it("takes a copy of the file as the base", async () => {
    cpSync(PROD, "old");
    addWorkers(4, 4);
    commit();
    match((await plan("--stack", "prod", "--base", "old")).text, /join worker-4/);
    await rejects(plan("--base", "old"), /--stack NAME/);
  });

  it("warns that a copy of the file does not tell the earlier shared settings", async () => {
    const warning = /shared settings.* not compared.*--base REVISION/;
    cpSync(PROD, "old");
    edit("Pulumi.yaml", "1.35.8", "1.36.4");
    match((await plan("--stack", "prod", "--base", "old")).text, warning);
    doesNotMatch((await plan("--stack", "prod")).text, warning);
    writeFileSync("Pulumi.yaml", "name: ha-kubernetes\n");
    doesNotMatch((await plan("--stack", "prod", "--base", "old")).text, warning);
  });

  it("takes a secret named shared for a secret like any other", async () => {
    cpSync(join(ROOT, "examples/stacks/Pulumi.compact.yaml"), PROD);
    appendFileSync(PROD, "  ha-kubernetes:shared:\n    secure: v1:CIPHER\n");
    commit();
    edit(PROD, "CIPHER", "CIPHER2");
    const { text } = await plan("--stack", "prod");
    match(text, /^prod .* 1 setting changed[^]*ha-kubernetes:shared: changed/m);
    doesNotMatch(text, /CIPHER/);
  });

  it("finds stacks in stackConfigDir", async () => {
    mkdirSync("stacks");
    renameSync(PROD, join("stacks", PROD));
    appendFileSync("Pulumi.yaml", "stackConfigDir: stacks\n");
    match((await plan()).text, /^prod .* no change/m);
  });

  it("lists how two stacks differ, with the shared settings", async () => {
    const { text } = await plan("--stack", "prod", "--compare", "dev");
    match(text, /^kubernetesVersion +1\.36\.4 +1\.35\.8$/m);
    match(text, /^load balancers +3 +2$/m);
    doesNotMatch(text, /grafana|hostKey/);
    await rejects(plan("--compare", "dev"), /needs two stacks/);
    await rejects(plan("--stack", "prod", "--compare", "test"), /no file Pulumi\.test\.yaml.*dev, prod/);
  });

  it("fails for a base that git does not know", async () => {
    await rejects(plan("--base", "origin/main"), /origin\/main is no file, and no revision.* Next: /s);
  });

  it("takes a stack that the base lacks for a new cluster, and warns of one that is deleted", async () => {
    renameSync(PROD, "kept");
    match((await plan()).text, /^prod .* file deleted[^]*keeps running/m);
    commit();
    renameSync("kept", PROD);
    match((await plan()).text, /^prod .* new cluster of 8 hosts/m);
  });

  for (const [fault, to] of [
    ["invalid", "profile: tiny"],
    ["no YAML", "profile: [small"],
  ] as const)
    it(`refuses a config that is ${fault}, and only warns of such a base`, async () => {
      edit(PROD, "profile: small", to);
      equal((await plan()).code, 2);
      commit();
      edit(PROD, /profile: .*/, "profile: small");
      const { code, text } = await plan();
      equal(code, 1);
      match(text, /^prod .* not compared[^]*the base config can't be used/m);
    });

  it("compares a renamed stack with its old file, and tells how to rename its state", async () => {
    addWorkers(4, 4);
    renameSync(PROD, "Pulumi.live.yaml");
    const { text } = await plan();
    match(text, /^live .* renamed, 1 host added[^]*pulumi stack rename --stack prod live/m);
    doesNotMatch(text, /file deleted/);
  });

  for (const [shared, message] of [
    ["hello", /shared: "hello" is not a group of keys/],
    ["{ value: [a] }", /shared: a list of 1 is not a group of keys/],
    ["{ profile: small }", /"value:"/],
  ] as const)
    it(`refuses the shared settings ${shared}`, async () => {
      writeFileSync("Pulumi.yaml", `name: site\nconfig:\n  ha-kubernetes:shared: ${shared}\n`);
      const { code, text } = await plan();
      equal(code, 2);
      match(text, message);
    });

  it("does not call a stack fine whose cluster the files don't tell", async () => {
    for (const text of [
      "environment: [site]\n",
      "config:\n  ha-kubernetes:cluster:\n    name: { secure: v1:x }\n",
    ]) {
      writeFileSync(PROD, text);
      match((await plan()).text, /^prod +1 warning +not checked/m);
    }
  });

  it("needs a project", async () => {
    rmSync("Pulumi.yaml");
    await rejects(plan(), /no Pulumi\.yaml/);
  });
});
