import { mkdir, rename, writeFile } from "node:fs/promises";
import { existsSync, openSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { inLabNetwork, STACK, type Lab } from "./lab";
import { checkpointFile } from "./checkpoint";
import { checksumsPatch } from "./checksums";
import { EventPipe } from "./eventPipe";
import { run } from "./run";

/** The lab's Pulumi engine: it has its own home, state, passphrase and config, and runs in the lab's network namespace. */
export class Engine {
  constructor(
    private readonly lab: Lab,
    /** Folder with the CLI and its Node language host. */
    private readonly bin: string,
  ) {}

  /** Environment variables that point the engine to the lab's folder. */
  get env(): NodeJS.ProcessEnv {
    const patch = checksumsPatch(this.lab);
    return {
      ...process.env,
      PATH: `${this.bin}:${process.env.PATH ?? ""}`,
      // The lab has its own key, and the plugin `command` fails on the socket of an agent that has ended.
      SSH_AUTH_SOCK: undefined,
      PULUMI_HOME: join(this.lab.dir, "pulumi"),
      // Without `metadata=skip` each state file has a file with attributes beside it, which is written in place. If the
      // engine is killed at that moment, the attributes stay empty and no engine can load the state any more ("failed to
      // load checkpoint: EOF"; gocloud.dev/blob/fileblob).
      PULUMI_BACKEND_URL: `file://${join(this.lab.dir, "state")}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE_FILE: join(this.lab.dir, "passphrase"),
      // The Kubernetes provider leaves a kubeconfig in the temporary folder; here it is removed together with the lab.
      TMPDIR: join(this.lab.dir, "tmp"),
      PULUMI_SKIP_UPDATE_CHECK: "true",
      // The plugins are installed before: the network namespace has no way to the internet.
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
      ...(existsSync(patch) && {
        NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${JSON.stringify(patch)}`,
      }),
    };
  }

  /** File of the stack's config. */
  get configFile(): string {
    return join(this.lab.dir, `Pulumi.${STACK}.yaml`);
  }

  /** Makes the engine's folders, passphrase and stack, unless they exist. */
  async prepare(): Promise<void> {
    await mkdir(join(this.lab.dir, "state"), { recursive: true, mode: 0o700 });
    await mkdir(join(this.lab.dir, "pulumi"), { recursive: true });
    await mkdir(join(this.lab.dir, "tmp"), { recursive: true, mode: 0o700 });
    const passphrase = join(this.lab.dir, "passphrase");
    if (!existsSync(passphrase))
      await writeFile(passphrase, randomBytes(24).toString("base64url"), { mode: 0o600 });
    if (!existsSync(checkpointFile(this.lab))) {
      await this.pulumi(["stack", "init", STACK]);
      // `stack init` has no --config-file and writes the stack's salt beside Pulumi.yaml.
      await rename(join(this.lab.root, `Pulumi.${STACK}.yaml`), this.configFile);
    }
  }

  /** The command line that runs a pulumi command on the lab's stack. */
  command(args: readonly string[]): [string, string[]] {
    const needsStack = !["version", "plugin", "login", "logout", "whoami", "about", "help"].includes(
      args[0] ?? "",
    );
    const stack =
      needsStack && !args.includes("--stack") && !args.includes("-s") && args[1] !== "init"
        ? ["--stack", STACK]
        : [];
    const config = ["up", "preview", "destroy", "refresh", "config", "watch"].includes(args[0] ?? "")
      ? ["--config-file", this.configFile]
      : [];
    // The options go before a `--`, which ends pulumi's own.
    const end = args.indexOf("--");
    const [before, after] = end < 0 ? [args, []] : [args.slice(0, end), args.slice(end)];
    const program = [join(this.bin, "pulumi"), "-C", this.lab.root];
    return ["nsenter", inLabNetwork(this.lab, ...program, ...before, ...stack, ...config, ...after)];
  }

  /** Runs a pulumi command and gives its standard output. */
  pulumi(args: readonly string[], options: { input?: string } = {}): Promise<string> {
    const [command, words] = this.command([...args, "--non-interactive"]);
    return run(command, words, { cwd: this.lab.root, env: this.env, ...options });
  }

  /**
   * Starts a long operation and gives its process. The output goes to the file `log`, the events without values to `events`.
   * The process has a process group of its own, so the caller must forward a Ctrl-C of the terminal.
   */
  start(args: readonly string[], log: string, events: string) {
    const pipe = new EventPipe(events);
    const [command, words] = this.command([...args, "--non-interactive", "--event-log", pipe.path]);
    const out = openSync(log, "w", 0o600);
    // The CLI hides --event-log unless this is set.
    const env = { ...this.env, PULUMI_DEBUG_COMMANDS: "true" };
    const child = spawn(command, words, {
      cwd: this.lab.root,
      env,
      stdio: ["ignore", out, out],
      detached: true,
    });
    return child.on("close", () => pipe.close());
  }
}
