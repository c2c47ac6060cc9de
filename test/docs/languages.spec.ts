import { strict as assert } from "node:assert";
import { read } from "./markdown";

describe("docs/languages.md", () => {
  for (const file of ["examples/python/__main__.py", "examples/yaml/Pulumi.yaml"])
    it(`shows ${file} as it is, which has at most 30 lines and exports what the next run and ha need`, () => {
      const program = read(file);
      assert(read("docs/languages.md").includes(program));
      assert(program.trimEnd().split("\n").length <= 30);
      for (const name of ["access", "builtWith", "kubeconfig"])
        assert.match(program, new RegExp(`^(pulumi\\.export\\("${name}",|  ${name}:) `, "m"));
    });
});
