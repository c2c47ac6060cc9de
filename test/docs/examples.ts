import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { Outside } from "./installed";
import { read, ROOT } from "./markdown";

/** A resource that the example asked the engine for. */
interface RegisteredResource {
  readonly type: string;
  readonly name: string;
  readonly inputs: Record<string, unknown>;
  readonly provider: string;
}

/** What a program asked for, what it exported (of an async program only the names), and the scripts that it would copy to hosts. */
export interface Result {
  readonly asked: RegisteredResource[];
  readonly exported: Record<string, unknown>;
  readonly scripts: string[];
}

/** Runs a program against mocks, in a process of its own; prints its Result. */
const RUNNER = `
const pulumi = require("@pulumi/pulumi");
const asked = [];
pulumi.runtime.setAllConfig(JSON.parse(process.env.CONFIG));
(async () => {
  await pulumi.runtime.setMocks({
    newResource: ({ type, name, inputs, provider }) => {
      asked.push({ type, name, inputs, provider });
      const made = type.startsWith("random:") ? { result: name } : type.startsWith("tls:") ? { certPem: name + " cert", privateKeyPem: name + " key", publicKeyPem: name + " pub", certRequestPem: name, validityEndTime: "2029-12-20T00:00:00Z" } : {};
      return { id: name + "-id", state: { ...inputs, ...made, outputs: {} } };
    },
    call: ({ inputs }) => inputs,
  }, process.env.PROJECT, "test", false, "organization");
  const program = require("./index.ts");
  const exported = typeof program === "function" ? Object.fromEntries(Object.keys(await program()).map((name) => [name, true])) : program;
  await pulumi.runtime.disconnect();
  const scripts = await Promise.all(asked.filter(({ inputs }) => inputs.source).map(({ inputs }) => inputs.source.path));
  process.stdout.write(JSON.stringify({ asked, exported, scripts }));
})();
`;

/** Copies an example into a directory of a project that has the package, and runs it with its example config and these secrets. */
export function runExample(
  outside: Outside,
  example: string,
  to: string,
  secrets: Record<string, string> = {},
): Result {
  cpSync(join(ROOT, "examples", example), to, {
    recursive: true,
    filter: (path) => !/(node_modules|package-lock\.json)$/.test(path),
  });
  writeFileSync(join(to, "runner.cjs"), RUNNER);
  const stack = parse(read(`examples/${example}/Pulumi.dev.yaml`)) as { config: Record<string, unknown> };
  const config = Object.entries({ ...stack.config, ...secrets }).map(([key, value]) => [
    key,
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  const node = [process.execPath, "--require", require.resolve("tsx/cjs"), "runner.cjs"];
  const env = { PROJECT: example, CONFIG: JSON.stringify(Object.fromEntries(config)) };
  return JSON.parse(outside.run(node, to, env)) as Result;
}
