import { strict as assert } from "node:assert";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { code, pages, read, ROOT } from "./markdown";

const { scripts } = JSON.parse(read("package.json")) as { scripts: Record<string, string> };

/** The lab's own commands, as its command line declares them. */
const LAB = [...read("lab/cli.ts").matchAll(/(?:\.command|^\w+)\("(\w+)"/gm)].map(([, name]) => name);

/** The paths of all that is below a directory of the repository. */
const filesOf = (directory: string): string[] =>
  readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" }).map((file) =>
    join(directory, file),
  );

/** The commands of `ha`, with those below them such as `etcd status`. */
const HA = filesOf("ha")
  .filter((file) => file.endsWith(".ts"))
  .flatMap((file) => [...read(file).matchAll(/\.command\("(\w+)"/g)].map(([, name]) => name));

interface Named {
  readonly file: string;
  readonly line: string;
}

const lines: Named[] = pages().flatMap(({ file, text }) =>
  code(text).flatMap((body) => body.split("\n").map((line) => ({ file, line: line.replace(/\s+#.*$/, "") }))),
);

function matches(pattern: RegExp): { file: string; name: string }[] {
  return lines.flatMap(({ file, line }) =>
    [...line.matchAll(pattern)].map(([, name]) => ({ file, name: name ?? "" })),
  );
}

describe("commands that the documents name", () => {
  it("are scripts of package.json where npm runs them", () => {
    const named = matches(/\bnpm run (?:--silent )?([\w:-]+)/g);
    assert(named.length > 10);
    for (const { file, name } of named) assert(name in scripts, `${file}: npm run ${name} does not exist`);
  });

  it("are commands of the lab after npm run lab --", () => {
    const named = matches(/\bnpm run (?:--silent )?lab -- (\w+)/g);
    assert(named.length > 5);
    for (const { file, name } of named) assert(LAB.includes(name), `${file}: the lab has no command ${name}`);
  });

  it("are commands of ha after ha", () => {
    const words = matches(/(?:^|-- |npx |\$ )ha (?!--)(\w+)/g);
    const below = matches(/(?:^|-- |npx )ha (?:etcd|backup|repair) (?!--)(\w+)/g);
    assert(words.length > 20 && below.length > 10);
    for (const { file, name } of [...words, ...below])
      assert(HA.includes(name), `${file}: ha has no command ${name}`);
  });

  it("are files of the repository where a shell runs them", () => {
    const named = matches(
      /(?:^|bash |\$\(|; )((?:bench|lab|components|test|tools|\.ci|\.github)\/[\w./-]+\.\w+|\.ci\/run)/g,
    );
    for (const { file, name } of named) assert(existsSync(join(ROOT, name)), `${file}: there is no ${name}`);
  });
});

describe("pages and messages", () => {
  it("advise no command that would fetch another's package from the registry", () => {
    const fetches = /\b(npx|npm (exec|x|install|i)|dlx|bunx)( +-[\w=-]*)* +ha(-kubernetes)?(?![\w./-])/;
    const sources = ["components", "ha", "policies"]
      .flatMap(filesOf)
      .filter((file) => /\.(ts|sh|yaml)$/.test(file));
    const files = [...pages().map(({ file }) => file), ...sources];
    assert.deepEqual(
      files.filter((file) => fetches.test(read(file))),
      [],
    );
  });
});
