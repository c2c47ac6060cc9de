import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { inLabNetwork, type Lab } from "../../lab/lab";
import { INSIDE } from "../../lab/site/server";

/** Loopback address at which the machine reaches upstream's stand-in. */
export const UPLINK = "127.0.43.1";

export const MB_PER_SECOND = 50;

/** Relays connections into the lab's network, all together at {@link MB_PER_SECOND}. Gives a function that ends it and tells the bytes sent. */
export async function openUplink(lab: Lab): Promise<() => number> {
  let bytes = 0;
  let busyUntil = 0;
  async function* throttle(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      busyUntil = Math.max(busyUntil, performance.now()) + chunk.length / (MB_PER_SECOND * 1000);
      // Timers are too coarse for a single chunk.
      const ahead = busyUntil - performance.now();
      if (ahead > 20) await sleep(ahead - 10);
      yield chunk;
    }
  }
  const server = createServer((client) => {
    const relay = spawn("nsenter", inLabNetwork(lab, "socat", "-b262144", "-", `TCP:${INSIDE}:443`));
    Promise.all([pipeline(client, relay.stdin), pipeline(relay.stdout, throttle, client)]).catch(() =>
      relay.kill(),
    );
  });
  await once(server.listen(443, UPLINK), "listening");
  return () => {
    server.close();
    return bytes;
  };
}
