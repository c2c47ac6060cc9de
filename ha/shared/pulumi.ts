import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";

/**
 * Runs a pulumi command.
 *
 * @param input standard input, for secrets
 * @param env changes of the environment; undefined removes a variable
 */
export async function pulumi(
  args: readonly string[],
  input = "",
  env: NodeJS.ProcessEnv = {},
): Promise<{ code: number | null; output: string; errors: string }> {
  const child = spawn("pulumi", [...args, "--non-interactive"], {
    // Its notice of a new version would be the last line of an error.
    env: { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "true", ...env },
  });
  child.stdin.on("error", () => undefined);
  child.stdin.end(input);
  const ended = new Promise<number | null>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", resolve);
  });
  const [code, output, errors] = await Promise.all([
    ended.catch((error: unknown) => {
      throw new Error(`pulumi can't be started (${String(error)}). Next: install the Pulumi CLI`);
    }),
    text(child.stdout),
    text(child.stderr),
  ]);
  return { code, output, errors };
}
