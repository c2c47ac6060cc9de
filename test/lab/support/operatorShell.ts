import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inLabNetwork, STACK } from "../../../lab/lab";
import { hostsOf } from "../../../lab/labHosts";
import { engineOf, readState } from "../../../lab/up";
import { lab } from "./lab";

/** The shell blocks of a page in docs/operations, in their order. */
export async function commandsOf(page: string): Promise<string[]> {
  const text = await readFile(join(lab.root, "docs/operations", page), "utf8");
  // Blocks in numbered lists are indented.
  const blocks = [...text.matchAll(/^( *)```sh\n([\s\S]*?)^\1```$/gm)].map(([, indent = "", body = ""]) =>
    body.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
  );
  assert(blocks.length > 0, `${page} has no shell blocks`);
  return blocks;
}

/**
 * Runs commands from the documentation as an operator would, with kubectl, ha, pulumi and ssh for the lab's cluster. Fails if a command
 * fails; returns the output.
 *
 * @param words values for the placeholders in capitals, such as HOST
 */
export async function runAsOperator(
  commands: string,
  words: Readonly<Record<string, string>> = {},
): Promise<string> {
  const filled = Object.entries(words).reduce(
    (text, [name, word]) => text.replace(new RegExp(`\\b${name}\\b`, "g"), word),
    commands,
  );
  const { env } = await engineOf(lab);
  const path = await writePrograms();
  process.stderr.write(`$ ${filled.trimEnd().replaceAll("\n", "\n$ ")}\n`);
  const child = spawn("nsenter", inLabNetwork(lab, "bash", "-o", "pipefail", "-ec", filled), {
    cwd: lab.root,
    env: { ...env, PATH: `${path}:${env.PATH ?? ""}`, KUBECONFIG: join(lab.dir, "kubeconfig") },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (data: Buffer) => {
      output += data.toString();
      process.stderr.write(data);
    });
  const code = await new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("close", resolve);
  });
  assert.equal(code, 0, `${filled}\n${output}`);
  return output;
}

/** Writes scripts for kubectl, ssh, ha and pulumi that work on this lab; returns their folder. */
async function writePrograms(): Promise<string> {
  const state = await readState(lab);
  assert(state);
  const engine = await engineOf(lab);
  const [, [, pulumi = ""]] = engine.command(["up"]);
  const folder = join(lab.dir, "operator");
  const ssh = join(lab.dir, "ssh");
  const hosts = hostsOf(state.shape).map(
    ({ name, address }) => `Host ${name} ${address}\n  HostName ${address}\n  HostKeyAlias ${name}\n`,
  );
  const common = `Host *\n  User root\n  IdentityFile ${ssh}/id_ed25519\n  UserKnownHostsFile ${ssh}/known_hosts\n  LogLevel ERROR\n`;
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, "ssh_config"), [...hosts, common].join(""));
  const commands = {
    kubectl: `exec ${state.tools.kubectl} "$@"`,
    ssh: `exec /usr/bin/ssh -F ${folder}/ssh_config "$@"`,
    // Without this folder in PATH, as `ha` has to call pulumi itself, not the script below.
    // Code 1 of `ha health` means warnings: the lab has no remote store for backups.
    ha: `PATH=\${PATH#*:} ${process.execPath} --import tsx ${lab.root}/ha/main.ts --stack ${STACK} --config-file ${engine.configFile} "$@" || [ "$1 $?" = "health 1" ]`,
    // --yes, because there is no terminal for a question; `pulumi preview` asks none, and does not know it.
    pulumi: `[ "$1" = preview ] || set -- "$@" --yes --skip-preview
exec ${pulumi} "$@" --stack ${STACK} --config-file ${engine.configFile} --non-interactive`,
  };
  for (const [name, command] of Object.entries(commands))
    await writeFile(join(folder, name), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  return folder;
}
