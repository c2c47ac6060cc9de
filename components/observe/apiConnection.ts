/** HTTPS to one API server. It goes through ssh, so it needs neither the VIP nor a route into the cluster's network. */
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { Duplex, PassThrough, Writable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { connect, type ConnectionOptions } from "node:tls";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { seenIn } from "../host/advisedError";
import type { Remote } from "../host/remote";
import { API_SERVER_PORT } from "../spec/wellKnown";

/** Each connection is a session of ssh, and an sshd allows ten for one login (MaxSessions). */
const CONNECTIONS = 2;

/** An answer of the API server. */
export interface Answer {
  readonly status: number;
  readonly body: string;
  /** Seconds after which a busy server wants the request again. */
  readonly retryAfter?: number;
}

/** An API server, and how to get to it. */
export interface ApiRoute {
  /** Its address, which its certificate must have. */
  readonly address: string;
  readonly tls: ConnectionOptions;
  readonly headers?: Readonly<Record<string, string>>;
  /** Opens a connection. @param failed gets the reason if it ends */
  readonly open: (failed: (error: unknown) => void) => Duplex;
}

/** Requests to one API server, over connections that stay open. */
export class ApiConnection {
  private readonly agent = new Agent({ keepAlive: true, maxSockets: CONNECTIONS });
  private failure: unknown;
  private answers = 0;

  /** @param seconds after which a request without an answer fails; its wait behind requests that are answered does not count */
  constructor(
    readonly route: ApiRoute,
    private readonly seconds: number,
  ) {
    const socket = (): Duplex => route.open((error) => (this.failure = error));
    Object.assign(this.agent, {
      createConnection: () => connect({ ...route.tls, host: route.address, socket: socket() }),
    });
  }

  /** @param accept the wanted form of the answer @throws if there is no answer */
  send(method: string, path: string, body?: object, accept?: string): Promise<Answer> {
    const { address } = this.route;
    const json = body && JSON.stringify(body);
    const headers = {
      ...this.route.headers,
      ...(accept !== undefined && { accept }),
      "accept-encoding": "gzip",
      "user-agent": "ha-kubernetes",
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
      "content-length": Buffer.byteLength(json ?? ""),
    };
    let timer: NodeJS.Timeout | undefined;
    return new Promise<Answer>((resolve, reject) => {
      const giveUp = (why: string): void => reject(new Error(`the API server at ${address}: ${why}`));
      const fail = (error: unknown): void => giveUp(seenIn(this.failure ?? error));
      const sent = request({ agent: this.agent, host: address, method, path, headers }, (answer) => {
        this.answers++;
        read(answer).then(resolve, fail);
      });
      const startTimer = (): void => {
        const { answers } = this;
        clearTimeout(timer);
        timer = setTimeout(() => {
          if (!sent.socket && this.answers > answers) return startTimer();
          giveUp(`no answer in ${this.seconds} s`);
          sent.destroy();
        }, this.seconds * 1000).unref();
      };
      startTimer();
      sent.on("socket", startTimer).on("error", fail).end(json);
    }).finally(() => clearTimeout(timer));
  }

  /** Ends all connections. */
  close(): void {
    // Requests that wait for a connection get a new one, which must not stay open.
    Object.assign(this.agent, { keepSocketAlive: () => false });
    this.agent.destroy();
  }
}

async function read(answer: IncomingMessage): Promise<Answer> {
  const { statusCode = 0, headers } = answer;
  const bytes = await buffer(answer);
  const retryAfter = Number(headers["retry-after"]);
  return {
    status: statusCode,
    body: (headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes).toString(),
    ...(retryAfter > 0 && { retryAfter }),
  };
}

/** The route from a control plane node to the API server at an address. @param kubeconfig that node's admin.conf, which stays in memory */
export function routeThrough(
  remote: Remote,
  kubeconfig: string,
  address: string,
  port = API_SERVER_PORT,
): ApiRoute {
  type Entries<K extends string> = Record<K, Partial<Record<string, string>>>[];
  const { clusters = [], users = [] } = (parse(kubeconfig, { logLevel: "silent" }) ?? {}) as {
    clusters?: Entries<"cluster">;
    users?: Entries<"user">;
  };
  const pem = (data = ""): Buffer => Buffer.from(data, "base64");
  const tls = {
    ca: pem(clusters[0]?.cluster["certificate-authority-data"]),
    cert: pem(users[0]?.user["client-certificate-data"]),
    key: pem(users[0]?.user["client-key-data"]),
  };
  return { address, tls, open: (failed) => relay(remote, `${address}:${port}`, failed) };
}

/** A TCP connection from a host. By socat, as a hardened sshd forwards no ports. */
function relay(remote: Remote, target: string, failed: (error: unknown) => void): Duplex {
  const input = new PassThrough();
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => undefined,
    write(chunk: Buffer, _, next) {
      if (!input.writableEnded) input.write(chunk);
      next();
    },
    destroy(error, next) {
      input.end();
      next(error);
    },
  });
  const output = new Writable({
    write(chunk: Buffer, _, next) {
      if (!stream.destroyed) stream.push(chunk);
      next();
    },
  });
  void remote
    .run(`exec socat - TCP:${target},nodelay,connect-timeout=5`, { input, output })
    .catch(failed)
    .finally(() => {
      output.destroy();
      stream.push(null);
    });
  return stream;
}
