import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";

// Watches objects until it is ended. ApiWriter starts it in the lab's network.
// usage: watch.ts URL VERSION FILE     VERSION: of the list after which the watch begins; FILE: client certificate and its key, in PEM

/** Milliseconds without any event after which the connection counts as broken. */
const SILENCE_MS = 3000;

/** Milliseconds before a new connection. */
const PAUSE_MS = 50;

interface WatchEvent {
  readonly type: string;
  readonly object: { readonly metadata: { readonly name?: string; readonly resourceVersion?: string } };
}

const [, , url = "", first = "", identity = ""] = process.argv;
const pem = readFileSync(identity);
const connection = { agent: new Agent({ keepAlive: true }), rejectUnauthorized: false, cert: pem, key: pem };

/**
 * Watches as the clients of Kubernetes do: after a refusal, or a broken or silent connection, it goes on from the last event. Prints a line for each event:
 * type, name and time in seconds since 1970.
 */
function watch(version: string): void {
  let last = version;
  const again = () => setTimeout(() => watch(last), PAUSE_MS);
  const sent = request(`${url}?watch=1&resourceVersion=${version}`, connection, (answer) => {
    let received = "";
    answer
      .once("close", again)
      .once("error", () => undefined)
      .setEncoding("utf8")
      .on("data", (data: string) => {
        // A refusal has no events.
        if (answer.statusCode !== 200)
          return void process.stderr.write(`watch: status ${answer.statusCode}\n`);
        const lines = (received + data).split("\n");
        received = lines.pop() ?? "";
        for (const line of lines) {
          const { type, object } = JSON.parse(line) as WatchEvent;
          last = object.metadata.resourceVersion ?? last;
          process.stdout.write(`${type} ${object.metadata.name} ${Date.now() / 1000}\n`);
        }
      });
    sent.off("error", again).on("error", () => undefined);
  });
  sent.setTimeout(SILENCE_MS, () => sent.destroy(new Error("silent")));
  sent.once("error", again).end();
}

watch(first);
