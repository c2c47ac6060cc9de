import { spawn } from "node:child_process";
import { once } from "node:events";
import { inLabNetwork, type Lab } from "../lab";

/** A running client of the cluster. */
export interface Client {
  /** Lines of its output so far. */
  lines(): string[];
  /** Ends it. */
  stop(): void;
}

/** Ends a client whose test has not ended it. */
const MAX_SECONDS = "3600";

/**
 * Starts a program in the lab's network as a client of the cluster; resolves with its first line of output. Real clients don't share their
 * processors with a cluster, so it gets them first. Some machines refuse real-time priorities; the gaps then look longer.
 *
 * @param command shell command
 */
export async function startClient(lab: Lab, command: string): Promise<Client> {
  const urgent = `chrt --rr --pid 1 $$ || true; ${command}`;
  const child = spawn("nsenter", inLabNetwork(lab, "timeout", MAX_SECONDS, "bash", "-c", urgent), {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (data: string) => (output += data));
  await Promise.race([
    once(child.stdout, "data"),
    once(child, "close").then(() => Promise.reject(new Error(`the client has ended: ${command}`))),
  ]);
  // The last line may be incomplete.
  return { lines: () => output.split("\n").slice(0, -1), stop: () => void child.kill() };
}
