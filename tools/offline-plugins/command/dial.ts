/** Ssh connections as the official plugin makes them: tried again, perhaps over a jump host, and with its error texts. */
import { connect, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { parsePrivateKey } from "sshpk";
import { Client, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import { agentFor, agentSocketProblem } from "../../../components/host/sshAgent";
import { messageOf } from "../protocol/messageOf";
import type { Connection, Endpoint } from "./connection";

/** Go's default for TCP connections. */
const KEEPALIVE_MS = 15_000;

/** Pauses between attempts, as pulumi/pulumi has them (sdk/go/common/util/retry). */
const PAUSE = { firstMs: 100, factor: 1.5, maxMs: 5000 };

/** A connected client, and how to end it together with its jump host's connection. */
export interface Dialed {
  client: Client;
  close: () => void;
}

/** Connects to a host, over its jump host if it has one. */
export async function dial(connection: Connection, signal: AbortSignal): Promise<Dialed> {
  const { proxy, dialErrorLimit } = connection;
  const login = loginOf(connection);
  await dialAgent();
  if (!proxy) {
    const client = await withRetry(dialErrorLimit, signal, async () =>
      handshake(connection, login, await tcp(connection)),
    );
    return { client, close: () => client.end() };
  }
  try {
    const jump = await dial(proxy, signal);
    try {
      const client = await withRetry(dialErrorLimit, signal, async () =>
        handshake(connection, login, await forward(jump.client, connection)),
      );
      return { client, close: () => (client.end(), jump.close()) };
    } catch (error) {
      jump.close();
      throw error;
    }
  } catch (error) {
    throw new Error(`proxy: ${messageOf(error)}`, { cause: error });
  }
}

/** Tries until it works, or until one attempt more than `limit` has failed; a negative limit is none. */
async function withRetry<T>(limit: number, signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
  let pause = PAUSE.firstMs;
  for (let failed = 0; ; failed++) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      if (limit >= 0 && failed >= limit) {
        throw new Error(`after ${failed} failed attempts: ${messageOf(error)}`, { cause: error });
      }
    }
    // The next round tells why it was aborted.
    await sleep(pause, undefined, { signal }).catch(() => undefined);
    pause = Math.min(pause * PAUSE.factor, PAUSE.maxMs);
  }
}

/** The private key, if there is one. A key that can't be read fails here, before any attempt. */
function loginOf({ privateKey }: Endpoint): Pick<ConnectConfig, "privateKey"> {
  if (privateKey === undefined) return {};
  // ssh2 reads every kind of key in OpenSSH's own format, but not in PKCS #8.
  return { privateKey: parsePrivateKey(privateKey, "auto").toString("ssh-private") };
}

/** The official plugin connects to the agent even with a private key, and fails on that before any attempt. */
async function dialAgent(): Promise<void> {
  const problem = await agentSocketProblem();
  if (problem === undefined) return;
  const reason = REASONS[/\bE[A-Z]+\b/.exec(problem)?.[0] ?? ""] ?? problem;
  throw new Error(`dial unix ${process.env["SSH_AUTH_SOCK"]}: ${reason}`);
}

function handshake(
  { user, hostKey }: Endpoint,
  login: ReturnType<typeof loginOf>,
  stream: Duplex,
): Promise<Client> {
  const [type, body = ""] = hostKey.split(" ");
  const expected = Buffer.from(body, "base64");
  let mismatch = false;
  return new Promise((resolve, reject) => {
    const client = new Client();
    // The official plugin offers all of the agent's identities, certificates too.
    const agent = login.privateKey === undefined ? agentFor(client) : undefined;
    const fail = (error: Error & { level?: string }): void => {
      client.destroy();
      let reason = error.message;
      if (mismatch) reason = "ssh: host key mismatch";
      else if (error.level === "client-authentication") {
        const methods = (agent ?? login.privateKey) ? "none publickey" : "none";
        reason = `ssh: unable to authenticate, attempted methods [${methods}], no supported methods remain`;
      }
      reject(new Error(`ssh: handshake failed: ${reason}`));
    };
    client.once("ready", () => resolve(client));
    // Stays: an error after the handshake closes the channels, which tell of it.
    client.on("error", fail);
    client.once("close", () => fail(new Error("EOF")));
    client.connect({
      ...login,
      agent,
      sock: stream,
      username: user,
      algorithms: { serverHostKey: [type as ServerHostKeyAlgorithm] },
      hostVerifier: (key: Buffer) => !(mismatch = !key.equals(expected)),
      // perDialTimeout is for the TCP connection only; Go's handshake has no limit of its own.
      readyTimeout: 0,
    });
  });
}

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connect: connection refused",
  EHOSTUNREACH: "connect: no route to host",
  ENOENT: "connect: no such file or directory",
  ENETUNREACH: "connect: network is unreachable",
  ETIMEDOUT: "connect: connection timed out",
};

function tcp({ host, port, perDialTimeout }: Endpoint): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      keepAlive: true,
      keepAliveInitialDelay: KEEPALIVE_MS,
      noDelay: true,
      timeout: perDialTimeout * 1000,
    });
    const fail = (error: NodeJS.ErrnoException): void =>
      reject(new Error(`dial tcp ${host}:${port}: ${REASONS[error.code ?? ""] ?? error.message}`));
    socket.once("error", fail);
    socket.once("timeout", () => socket.destroy(new Error("i/o timeout")));
    socket.once("connect", () => {
      socket.setTimeout(0).removeListener("error", fail);
      resolve(socket);
    });
  });
}

function forward(jump: Client, { host, port }: Endpoint): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    jump.forwardOut("127.0.0.1", 0, host, port, (error, stream) => (error ? reject(error) : resolve(stream)));
  });
}
