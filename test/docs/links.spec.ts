import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { parseCluster } from "../../components/spec/parse";
import { anchors, code, links, pages, read, ROOT } from "./markdown";

describe("links between the documents", () => {
  for (const { file, text } of pages()) {
    it(`${file}: every relative link and anchor resolves`, () => {
      for (const link of links(text).filter((target) => !/^[a-z]+:/.test(target))) {
        const [path = "", anchor] = link.split("#");
        const target = path === "" ? file : join(dirname(file), path);
        assert(existsSync(join(ROOT, target)), `${link}: no ${target}`);
        if (anchor !== undefined) assert(anchors(read(target)).includes(anchor), `${link}: no such heading`);
      }
    });
  }

  it("every page of docs/ is within two links of the README", () => {
    const linkedFrom = (file: string): string[] =>
      links(read(file))
        .filter((link) => !/^[a-z]+:/.test(link))
        .map((link) => join(dirname(file), link.replace(/#.*/, "")))
        .filter((target) => target.endsWith(".md"));
    const near = new Set(linkedFrom("README.md").flatMap((file) => [file, ...linkedFrom(file)]));
    const far = pages().filter(({ file }) => file.startsWith("docs/") && !near.has(file));
    assert.deepEqual(
      far.map(({ file }) => file),
      [],
    );
  });

  it("every page that a message or a comment names exists", () => {
    const pattern = '(^|[ ("`])docs/[a-z/-]+\\.md';
    const found = execFileSync(
      "git",
      ["grep", "-ohE", pattern, "--", "components", "ha", "policies", "lab", "bench"],
      {
        cwd: ROOT,
        encoding: "utf8",
      },
    );
    const named = new Set(found.match(/docs\/\S+/g));
    assert(named.size > 5);
    assert.deepEqual(
      [...named].filter((file) => !existsSync(join(ROOT, file))),
      [],
    );
  });
});

describe("stacks that the documents name", () => {
  const named = new Set(
    pages().flatMap(({ text }) =>
      [...text.matchAll(/(?:examples\/stacks\/)?Pulumi\.[\w-]+\.yaml/g)].map(([f]) => f),
    ),
  );
  // Made by a reader, or by the lab.
  const others = ["Pulumi.mysite.yaml", "Pulumi.STACK.yaml", "Pulumi.lab.yaml"];

  it("are some", () => assert(named.size > 3));

  for (const file of [...named].filter((name) => !others.includes(name)).sort()) {
    it(`${file} exists and is valid`, () => {
      const path = [file, join("examples", "stacks", file)].find((one) => existsSync(join(ROOT, one)));
      assert(path, `there is no ${file}`);
      const stack = parse(read(path)) as { config: Record<string, unknown> };
      parseCluster(stack.config["ha-kubernetes:cluster"]);
    });
  }
});

describe("what must not be in the documents", () => {
  for (const { file, text } of pages()) {
    it(`${file} names no path of one machine and no private key`, () => {
      for (const body of code(text))
        assert.doesNotMatch(body, /\/work\/|\/root\/\.cache|BEGIN [A-Z ]*PRIVATE KEY/);
    });
  }
});
