import { doesNotMatch, equal, match } from "node:assert/strict";
import { appendFileSync, readFileSync } from "node:fs";
import { exampleHostKey } from "../../spec/exampleKeys";
import { commit, edit, inExampleProject, plan } from "./project";

const PROD = "Pulumi.prod.yaml";

function remove(...names: string[]): void {
  for (const name of names) edit(PROD, new RegExp(` +- name: ${name}\n( {8}.*\n)+`), "");
}

const worker = `      - { name: worker-4, address: 192.168.10.114, role: worker, ssh: { hostKey: ${exampleHostKey("worker-4")} } }\n`;

describe("what an edit causes, according to ha plan", () => {
  inExampleProject();
  const prod = () => plan("--stack", "prod", "--out", "out");
  const comment = (): string => readFileSync("out/comment-001.md", "utf8");

  it("leads the comment if it is a loss of high availability and of data", async () => {
    remove("cp-2", "cp-3");
    const { code, text } = await prod();
    equal(code, 1);
    match(text, /^prod +loses high availability and data/m);
    match(comment(), /^## 🛑[^|]*control plane nodes go from 3 to 1[^|]*wipes cp-2, cp-3[^|]*\| Stack/);
    match(comment(), /### Warnings[^#]*1 control plane node[^]*<summary>Known before[^]*etcd\.backup/);
  });

  for (const [names, result] of [
    [["cp-3"], "high availability and data"],
    [["lb-2"], "high availability"],
    [["worker-3"], "data"],
    [["worker-2", "worker-3"], "high availability and data"],
  ] as const)
    it(`is a loss of ${result} without ${names.join(", ")}`, async () => {
      remove(...names);
      match(
        (await prod()).text,
        new RegExp(`^prod +loses ${result}(,|  )[^]*wipes ${names.join(", ")}`, "m"),
      );
    });

  it("is no wipe for a lost host, and no further loss when its entry goes", async () => {
    edit(PROD, "name: cp-3", "name: cp-3\n        lost: true");
    const { text } = await prod();
    match(text, /gives up cp-3/);
    doesNotMatch(text, /wipes/);
    commit();
    remove("cp-3");
    doesNotMatch((await prod()).text, /loses/);
  });

  it("is a loss of data if metrics are kept for a shorter time", async () => {
    edit("Pulumi.yaml", "retentionDays: 30", "retentionDays: 20");
    match((await prod()).text, /loses data[^]*metrics that are older than 20 days/);
  });

  it("is fine for a new worker, whatever was warned of before", async () => {
    appendFileSync(PROD, worker);
    const { code, text } = await prod();
    equal(code, 0);
    match(text, /^prod +fine[^]*Known before this edit[^]*etcd\.backup/m);
    match(comment(), /^## ✅/);
  });

  it("is no new warning if a host only moves in the list", async () => {
    edit(PROD, "name: cp-3", "name: cp-3\n        cpus: 1");
    equal((await prod()).code, 1);
    commit();
    edit(PROD, "    hosts:\n", `    hosts:\n${worker}`);
    match((await prod()).text, /^prod +fine[^]*Known before this edit[^]*hosts\[5\]\.cpus/m);
  });
});
