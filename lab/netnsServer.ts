import { spawn } from "node:child_process";
import { join } from "node:path";
import { inLabNetwork, type Lab } from "./lab";
import { run } from "./run";

/** Starts a server in the lab's network namespace and gives its process id; it ends with the namespace. */
export function startInNetns(
  lab: Lab,
  program: string,
  args: string[],
  env: NodeJS.ProcessEnv = process.env,
): number | undefined {
  const child = spawn("nsenter", inLabNetwork(lab, program, ...args), {
    detached: true,
    stdio: "ignore",
    env,
  });
  child.unref();
  return child.pid;
}

/** Whether curl with these arguments gets an answer from inside the lab's network namespace. */
export function answersInNetns(lab: Lab, curl: string[]): Promise<boolean> {
  return run("nsenter", inLabNetwork(lab, "curl", "--max-time", "2", ...curl)).then(
    () => true,
    () => false,
  );
}

/** Waits up to a minute until a started server answers; `server` is its name and address for the error. */
export async function waitForAnswer(server: string, answers: () => Promise<boolean>): Promise<void> {
  for (let i = 0; !(await answers()); i++) {
    if (i > 300) throw new Error(`${server} does not answer`);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

/** Starts to serve a directory over HTTP, and gives the server's process id. */
export function startFileServer(
  lab: Lab,
  directory: string,
  { address, port }: { address: string; port: number },
): number | undefined {
  const server = join(lab.root, "node_modules/.bin/http-server");
  return startInNetns(lab, server, [directory, "-a", address, "-p", String(port), "-s", "-c-1"]);
}

/** Serves a directory over HTTP, unless a server answers there already; gives its URL. */
export async function serveFiles(
  lab: Lab,
  directory: string,
  { address, port }: { address: string; port: number },
): Promise<string> {
  const url = `http://${address}:${port}`;
  const answers = (): Promise<boolean> => answersInNetns(lab, ["-fsSI", `${url}/`]);
  if (await answers()) return url;
  startFileServer(lab, directory, { address, port });
  await waitForAnswer(`the server at ${url}`, answers);
  return url;
}
