import { strict as assert } from "node:assert";
import { lstatSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { addCluster } from "../../../../ha/init/stackFile";
import { testFolder } from "../../support/folder";

const CLUSTER = { name: "no", hosts: [{ name: "0123", role: ["control-plane", "worker"] }] };

describe("the stack's file of ha init", () => {
  const folder = testFolder();
  const fileWith = (text: string): string => {
    const file = join(folder(), "Pulumi.site.yaml");
    writeFileSync(file, text, { mode: 0o640 });
    return file;
  };

  for (const text of [
    "",
    "{}\n",
    "encryptionsalt: v1:AAAA:v1:BBBB",
    "# only a comment\n",
    "config: {}\nencryptionsalt: v1:AAAA\n",
    "config: # mine\n",
    "---\nconfig:\r\n    # why\r\n    a:b: 0123\r\n    a:c:\r\n        secure: v1:CCCC\r\nencryptionsalt: 'v1:AAAA'\r\n",
  ])
    it(`keeps every line of ${JSON.stringify(text)}`, () => {
      const file = fileWith(text);
      addCluster(file, CLUSTER);
      const after = readFileSync(file, "utf8");
      const { config } = parse(after, { version: "1.1" }) as { config: Record<string, unknown> };
      assert.deepEqual(config["ha-kubernetes:cluster"], CLUSTER);
      let at = 0;
      for (const line of text.replace(/ ?\{\}/, "").split("\n")) {
        at = after.indexOf(line, at);
        assert(at >= 0, `${line} is not in: ${after}`);
      }
    });

  it("keeps a link and the mode", () => {
    const [file, link] = [fileWith("encryptionsalt: v1:AAAA\n"), join(folder(), "link.yaml")];
    symlinkSync(file, link);
    addCluster(link, CLUSTER);
    assert(lstatSync(link).isSymbolicLink());
    assert.match(readFileSync(file, "utf8"), /ha-kubernetes:cluster/);
    assert.equal(statSync(file).mode & 0o777, 0o640);
  });

  for (const text of [
    "config:\n  ha-kubernetes:cluster:\n    name: old\n",
    "config:\n  cluster: {name: old}\n",
    "config: {a:b: c}\n",
    "config: text\n",
    "config: [\n",
    "- a list\n",
    "a: 1\n---\nb: 2\n",
  ])
    it(`refuses ${JSON.stringify(text)}`, () => {
      const file = fileWith(text);
      assert.throws(() => addCluster(file, CLUSTER), /stays as it is/);
      assert.equal(readFileSync(file, "utf8"), text);
    });
});
