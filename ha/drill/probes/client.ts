import { connect, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import type { Answer, ApiRoute } from "../../../components/observe/apiConnection";
import { messageOf } from "../../shared/errors";
import { now, TIMEOUT } from "./answers";

/** Seconds without an answer after which the clients of Kubernetes give up a connection (apimachinery pkg/util/net/http.go). */
const SILENCE = 45;

/**
 * A client that behaves as those of Kubernetes do: all its requests share one connection of HTTP/2, which it keeps until the other side ends it.
 * A client that connected again after each timeout would hide a load balancer that leaves its clients on a dead server.
 */
export class ProbeClient {
  private session: ClientHttp2Session | undefined;
  private disconnect = (): void => undefined;
  private heard = now();
  private closed = false;

  constructor(private readonly route: ApiRoute) {}

  /** Without an answer the status is 0, and the body has the reason. */
  async send(method: string, path: string, body?: object): Promise<Answer> {
    const signal = AbortSignal.timeout(TIMEOUT * 1000);
    try {
      const stream = this.open(method, path, signal).end(body && JSON.stringify(body));
      let status = 0;
      stream.once("response", (headers) => (status = headers[":status"] ?? 0));
      const answer = await text(stream);
      return { status, body: status === 0 ? "the connection was closed" : answer };
    } catch (error) {
      return { status: 0, body: signal.aborted ? `no answer in ${TIMEOUT} s` : messageOf(error) };
    }
  }

  /** An object; undefined if the request fails. */
  async get<T>(path: string): Promise<T | undefined> {
    const { status, body } = await this.send("GET", path);
    try {
      return status === 200 ? (JSON.parse(body) as T) : undefined;
    } catch {
      // The connection has ended in the middle of the answer.
      return undefined;
    }
  }

  /** Begins a request. */
  open(method: string, path: string, signal?: AbortSignal): ClientHttp2Stream {
    if (this.closed) throw new Error("the client is closed");
    if (now() - this.heard > SILENCE) this.disconnect();
    if (!this.session || this.session.closed || this.session.destroyed) this.session = this.connect();
    const headers = {
      ...this.route.headers,
      ":method": method,
      ":path": path,
      "content-type": "application/json",
    };
    return this.session
      .request({ ...headers, "user-agent": "ha-kubernetes-drill" }, { signal, endStream: false })
      .once("response", () => (this.heard = now()));
  }

  close(): void {
    this.closed = true;
    this.disconnect();
  }

  private connect(): ClientHttp2Session {
    const { address, tls, open } = this.route;
    const transport = open(() => undefined);
    const socket = connectTls({ ...tls, host: address, socket: transport, ALPNProtocols: ["h2"] });
    const session = connect(`https://${address}`, { createConnection: () => socket });
    const disconnect = (): void => {
      session.destroy();
      // A session would wait for a silent server to take its last words.
      transport.destroy();
    };
    const late = setTimeout(disconnect, TIMEOUT * 1000).unref();
    [this.heard, this.disconnect] = [now(), disconnect];
    // Its requests get the error too.
    session.on("error", () => undefined);
    session.once("connect", () => clearTimeout(late)).once("close", disconnect);
    return session;
  }
}
