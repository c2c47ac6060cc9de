import { existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Command } from "commander";
import { parseDocument } from "yaml";
import { shellQuote } from "../../components/host/quote";
import { ask } from "../shared/ask";
import { messageOf } from "../shared/errors";
import { outputsSoFar, type StackSelection } from "../shared/stack";

/** Adds `ha kubeconfig`. */
export function addKubeconfig(program: Command): void {
  program
    .command("kubeconfig")
    .description("save the administrator's kubeconfig, and print the line that makes kubectl use it")
    .option("--out <file>", "where to save it; default: ./kubeconfig")
    .addHelpText(
      "after",
      `
Only you can read the file. It replaces an earlier kubeconfig for the same API address, and no other file.

Examples:
  $ eval "$(ha kubeconfig)"
  $ ha --stack prod kubeconfig --out kubeconfig.prod`,
    )
    .action(async (_, command: Command) => {
      const options = command.optsWithGlobals<StackSelection & { readonly out?: string }>();
      const { kubeconfig = "" } = await outputsSoFar(options).catch(async (error: unknown) => {
        // Pulumi does not ask while its output goes into a pipe.
        if (!process.stdin.isTTY || !messageOf(error).includes("passphrase must be set")) throw error;
        process.env["PULUMI_CONFIG_PASSPHRASE"] = await ask("The stack's passphrase: ", true);
        return outputsSoFar(options);
      });
      const file = resolve(options.out ?? "kubeconfig");
      saveKubeconfig(file, kubeconfig);
      process.stdout.write(`export KUBECONFIG=${shellQuote(file)}\n`);
    });
}

/** Writes a file that only its owner can read. Another cluster's file stays: a shell that uses it would silently reach this cluster. */
export function saveKubeconfig(file: string, kubeconfig: string): void {
  if (kubeconfig === "")
    throw new Error(
      "the stack has no output kubeconfig. Likely cause: the cluster is not built yet. Next: pulumi up",
    );
  if (!existsSync(dirname(file)))
    throw new Error(`the directory of ${file} does not exist. Next: mkdir -p ${shellQuote(dirname(file))}`);
  if (existsSync(file) && !statSync(file).isFile())
    throw new Error(`${file} is not a regular file. Next: name one by --out`);
  const [target, before] = existsSync(file) ? [realpathSync(file), readFileSync(file, "utf8")] : [file, ""];
  if (before !== "" && onlyServer(before) !== onlyServer(kubeconfig))
    throw new Error(
      `${file} is not a kubeconfig of this cluster alone, and stays as it is. Likely cause: it is that of another stack. Next: name another file by --out`,
    );
  const part = `${target}.${process.pid}.part`;
  try {
    writeFileSync(part, kubeconfig, { mode: 0o600, flag: "wx" });
    renameSync(part, target);
  } finally {
    rmSync(part, { force: true });
  }
}

function onlyServer(kubeconfig: string): unknown {
  const document = parseDocument(kubeconfig, { logLevel: "silent" });
  return document.hasIn(["clusters", 1]) ? undefined : document.getIn(["clusters", 0, "cluster", "server"]);
}
