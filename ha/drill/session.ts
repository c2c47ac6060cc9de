import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { runCommand } from "../../components/host/phases";
import { shellQuote } from "../../components/host/quote";
import { Remote } from "../../components/host/remote";
import { shellFile } from "../../components/host/script";
import type { HostSpec } from "../../components/spec/types";
import { messageOf } from "../shared/errors";

/** Milliseconds between two signs of life. A host looks at its time limit after each. */
const SIGN_MS = 1000;

/** A function of the drills' scripts, and its arguments. */
export type Call = readonly (string | number)[];

/** The command for a call. The scripts are in it, as standard input has the signs of life; encoded, as csh refuses several lines. */
export function commandOf(call: Call): string {
  const scripts = ["drill.sh", "restore.sh"].map((name) => shellFile(join(__dirname, "scripts", name)));
  const words = call.map((word) => shellQuote(String(word))).join(" ");
  return `eval "$(echo ${Buffer.from(scripts.join("\n")).toString("base64")} | base64 -d)"; ${words}`;
}

/** Calls on hosts that last until they are ended. Each has a login of its own, so that it ends with this process. */
export class Sessions {
  private readonly ends: (() => Promise<void>)[] = [];
  private failure: Error | undefined;

  /** @param key private ssh key; undefined: the ssh agent */
  constructor(private readonly key: string | undefined) {}

  /** Resolves when the call has begun. */
  start(host: HostSpec, call: Call, onLine: (line: string) => void = () => undefined): Promise<void> {
    const remote = new Remote(host, this.key);
    const input = new PassThrough();
    const signs = setInterval(() => input.write("\n"), SIGN_MS).unref();
    return new Promise((resolve, reject) => {
      const ended = runCommand(remote, commandOf(call), {
        input,
        onLine: (line) => (line === "begun" ? resolve() : onLine(line)),
      })
        .then(() => new Error(`${host.name}: its time limit has passed`))
        .catch((error: unknown) => new Error(messageOf(error)))
        .then((error) => {
          clearInterval(signs);
          if (!input.writableEnded) this.failure ??= error;
          reject(error);
        });
      this.ends.push(async () => {
        clearInterval(signs);
        input.end();
        // A host that has died never confirms the end.
        await Promise.race([ended, sleep(10_000, undefined, { ref: false })]);
        remote.end();
      });
    });
  }

  /** @throws if a call has ended by itself, as the drill then proves nothing */
  require(): void {
    if (this.failure) throw new Error(`a part of the drill has ended early: ${this.failure.message}`);
  }

  /** Ends all calls. */
  async end(): Promise<void> {
    await Promise.all(this.ends.splice(0).map((end) => end()));
  }
}
