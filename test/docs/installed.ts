import { strict as assert } from "node:assert";
import { spawn, spawnSync, type SpawnSyncReturns } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { credentials } from "@grpc/grpc-js";
import { AnalyzerClient } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import type { AnalyzerInfo } from "@pulumi/pulumi/proto/analyzer_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { read, ROOT } from "./markdown";

/** A directory outside the checkout, in which the package is packed and installed as by a user. */
export class Outside {
  /** A git repository with the files of the working tree, committed or not. */
  readonly repository: string;
  private readonly env: NodeJS.ProcessEnv;

  constructor(readonly directory: string) {
    const bin = join(directory, "bin");
    mkdirSync(bin);
    // The providers' install scripts would make a real Pulumi download their plugins.
    writeFileSync(join(bin, "pulumi"), '#!/bin/sh\necho "${PULUMI_SAYS:-}"\n', { mode: 0o755 });
    const inherited = Object.entries(process.env).filter(([name]) => !/^(GIT_[^CS]|NODE_PATH$)/.test(name));
    this.env = {
      ...Object.fromEntries(inherited),
      PATH: [bin, process.env["PATH"]].join(delimiter),
      npm_config_ignore_scripts: "false",
      npm_config_prefer_offline: "true",
      npm_config_audit: "false",
      // `npm test --silent` passes its level on, which would hide why an install fails.
      npm_config_loglevel: "error",
      npm_config_update_notifier: "false",
      // As on a machine without a compiler: the optional native parts of ssh2 would take most of the time.
      NODE_GYP_FORCE_PYTHON: "false",
    };
    this.repository = join(directory, "repository");
    for (const file of this.run(["git", "ls-files", "-co", "--exclude-standard", "-z"], ROOT).split("\0"))
      if (file !== "" && existsSync(join(ROOT, file))) cpSync(join(ROOT, file), join(this.repository, file));
    const git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com"];
    for (const words of ["init", "add --all", "commit --no-gpg-sign --no-verify --message=all"])
      this.run([...git, ...words.split(" ")], this.repository);
  }

  /** Runs a command that may fail. */
  attempt([command, ...args]: string[], cwd: string, env: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
    return spawnSync(command!, args, {
      cwd,
      env: { ...this.env, ...env },
      encoding: "utf8",
      maxBuffer: 64 << 20,
      timeout: 600_000,
    });
  }

  /** Runs a command that must succeed, and returns its output. */
  run(words: string[], cwd: string, env: NodeJS.ProcessEnv = {}): string {
    const { status, stdout, stderr, error } = this.attempt(words, cwd, env);
    assert.equal(status, 0, `${words.join(" ")}: ${error?.message ?? ""}\n${stdout}\n${stderr}`);
    return stdout;
  }

  /** Makes a project with these dependencies of its own, installs the package from `source` into it, and returns its directory. */
  install(name: string, source: string, dependencies: Record<string, string> = {}): string {
    const project = join(this.directory, name);
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), JSON.stringify({ name, private: true, dependencies }));
    // npm prefers the versions of a lock file and drops what nothing needs: so no release in the registry changes the result.
    const lock = JSON.parse(read("package-lock.json")) as { packages: object };
    const packages = { ...lock.packages, "": { name } };
    writeFileSync(join(project, "package-lock.json"), JSON.stringify({ ...lock, name, packages }));
    this.run(["npm", "install", source], project);
    return project;
  }

  /** The same without a lock file, so that the project gets the newest dependencies, as that of a new user does. */
  installNewest(name: string, source: string): string {
    const project = join(this.directory, name);
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), JSON.stringify({ name, private: true }));
    this.run(["npm", "install", source], project, { npm_config_prefer_offline: "false" });
    return project;
  }
}

/** Starts a policy pack as Pulumi's language host does, with the SDK that the pack finds, and asks for the names of its policies. */
export async function policiesOf(pack: string): Promise<string[]> {
  const runner = require.resolve("@pulumi/pulumi/cmd/run-policy-pack", { paths: [pack] });
  // The pack connects to the engine only to log.
  const child = spawn(process.execPath, [runner, "", pack], {
    cwd: pack,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  try {
    for await (const port of createInterface(child.stdout)) {
      const client = new AnalyzerClient(`127.0.0.1:${port}`, credentials.createInsecure(), {
        "grpc.enable_http_proxy": 0,
      });
      const info = await new Promise<AnalyzerInfo>((resolve, reject) => {
        client.getAnalyzerInfo(new Empty(), (error, answer) => (error ? reject(error) : resolve(answer)));
      }).finally(() => client.close());
      return info.getPoliciesList().map((policy) => policy.getName());
    }
    return assert.fail("the policy pack ended without serving");
  } finally {
    child.kill();
    await closed;
  }
}
