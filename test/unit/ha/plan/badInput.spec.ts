import { doesNotMatch, equal, match, rejects } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { commit, inExampleProject, plan } from "./project";

const PROD = "Pulumi.prod.yaml";

describe("ha plan with unusual files", () => {
  inExampleProject();

  for (const text of ["", "# nothing\n", "environment: []\n", "config:\n  ha-kubernetes:clutser: {}\n"])
    it(`refuses ${JSON.stringify(text)} only if the base had a cluster`, async () => {
      writeFileSync(PROD, text);
      const result = await plan("--stack", "prod");
      equal(result.code, 2);
      match(result.text, /no key ha-kubernetes:cluster.*Likely cause: .*Next: /);
      commit();
      match((await plan("--stack", "prod")).text, /^prod +1 warning +not checked/m);
    });

  const forms: Record<string, (text: string) => string | Buffer> = {
    "CR as line ends": (text) => text.replaceAll("\n", "\r"),
    "a byte order mark and CRLF": (text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`,
    "UTF-16LE": (text) => Buffer.from(`\uFEFF${text}`, "utf16le"),
    "UTF-16BE": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
  };
  for (const [name, convert] of Object.entries(forms))
    it(`reads files with ${name}, also in the base`, async () => {
      for (const file of [PROD, "Pulumi.yaml"]) writeFileSync(file, convert(readFileSync(file, "utf8")));
      match((await plan("--stack", "prod")).text, /^prod .* no change/m);
      commit();
      match((await plan("--stack", "prod")).text, /^prod .* no change/m);
    });

  for (const [file, value] of [
    [PROD, "&a [*a]"],
    [PROD, "&a { b: { <<: *a } }"],
    ["Pulumi.yaml", "&a [[*a]]"],
  ] as const)
    it(`refuses ${value} in ${file}`, async () => {
      appendFileSync(file, `  a: ${value}\n`);
      const { code, text } = await plan("--stack", "prod");
      equal(code, 2);
      match(text, new RegExp(`${file} .*\\*a at line \\d+ is inside the value that it stands for`));
    });

  it("takes an alias for the latest anchor of its name", async () => {
    appendFileSync(PROD, "  a: &a [&a 1, *a]\n");
    doesNotMatch((await plan("--stack", "prod")).text, /refused/);
  });

  it("says so if there is no repository, or no commit yet", async () => {
    rmSync("../.git", { recursive: true });
    await rejects(plan(), /in no repository.*Next: git init/s);
    execFileSync("git", ["init", "-q"]);
    await rejects(plan(), /has no commit yet.*Next: commit/s);
  });
});
