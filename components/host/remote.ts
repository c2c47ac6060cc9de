import { Readable, Writable, type Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createInterface } from "node:readline";
import { parsePrivateKey } from "sshpk";
import { Client, type ClientChannel, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import type { HostSpec, SshEndpoint } from "../spec/types";
import { AdvisedError } from "./advisedError";
import { shellQuote } from "./quote";

/** Milliseconds between keepalive messages; after three unanswered ones ssh2 closes the connection. */
const ALIVE_MS = 5_000;

/** There is no ssh connection to a host. Its services may run nevertheless. */
export class UnreachableError extends AdvisedError {}

/** A command on a host failed. */
export class RemoteError extends AdvisedError {
  constructor(
    host: string,
    /** Exit code; undefined if the connection broke or a signal ended the command. */
    readonly code: number | undefined,
    /** The last lines of standard error. */
    readonly stderr: string,
  ) {
    const end = code === undefined ? "the connection or the command was cut off" : `exit code ${code}`;
    super(`${host}: ${end}${stderr && `: ${stderr}`}`);
  }
}

/** Input and output of a command. */
export interface RunOptions {
  /** Standard input. Secrets are passed here, as a command line is visible to all users of the host. */
  readonly input?: string | Readable;
  /** Called with each line of standard error. */
  readonly onLine?: (line: string) => void;
  /** Receives standard output, for large files; `run` then returns an empty text. */
  readonly output?: Writable;
}

/** A host that is reached by ssh. The first command opens a connection, which all further commands share. */
export class Remote {
  private clients?: Promise<Client[]>;

  /**
   * @param key private ssh key; default: the ssh agent of SSH_AUTH_SOCK
   * @param connectMs timeout of a connection in milliseconds, from the first packet to the accepted key
   */
  constructor(
    readonly host: HostSpec,
    private readonly key?: string,
    private readonly connectMs = 10_000,
  ) {}

  /** Runs a shell command as root; returns its standard output without the last newline. */
  async run(command: string, options: RunOptions = {}): Promise<string> {
    const client = (await (this.clients ??= this.connect())).at(-1);
    if (!client) throw new Error("no connection was made");
    const root = this.host.ssh.user === "root" ? "" : "sudo -n ";
    return new Promise((resolve, reject) =>
      client.exec(`${root}bash -c ${shellQuote(command)}`, (error, channel) => {
        if (error) reject(new RemoteError(this.host.name, undefined, error.message));
        else this.transfer(channel, options).then(resolve, reject);
      }),
    );
  }

  /** Opens a TCP connection from this host to an address, as a jump host does. */
  async tunnel(address: string, port: number): Promise<Duplex> {
    const client = (await (this.clients ??= this.connect())).at(-1);
    if (!client) throw new Error("no connection was made");
    return new Promise((resolve, reject) =>
      client.forwardOut("127.0.0.1", 0, address, port, (error, stream) =>
        error ? reject(error) : resolve(stream),
      ),
    );
  }

  /** Closes the connection; the next command opens another one. */
  close(): void {
    void this.clients?.then(
      (clients) => clients.forEach((client) => client.end()),
      () => undefined,
    );
    delete this.clients;
  }

  private async transfer(channel: ClientChannel, options: RunOptions): Promise<string> {
    const lastLines: string[] = [];
    const errors = createInterface({ input: channel.stderr }).on("line", (line) => {
      lastLines.push(line);
      if (lastLines.length > 5) lastLines.shift();
      options.onLine?.(line);
    });
    const closed = new Promise<number | undefined>((resolve) => {
      let code: number | undefined;
      channel.on("exit", (status: number | null) => (code = status ?? undefined));
      channel.on("close", () => resolve(code));
    });
    const chunks: Buffer[] = [];
    const collected = new Writable({
      write(chunk: Buffer, _, next) {
        chunks.push(chunk);
        next();
      },
    });
    const written = pipeline(channel, options.output ?? collected, { end: true });
    // Awaited below, after the exit code: if the command fails, its error says more than this one.
    written.catch(() => undefined);
    // A command may end without reading all of its input; whether that is a failure is told by its exit code.
    channel.on("error", () => undefined);
    if (options.input instanceof Readable) options.input.pipe(channel);
    else channel.end(options.input ?? "");

    const code = await closed;
    // The streams emit the last packet's data only after the event "close".
    await new Promise(setImmediate);
    errors.close();
    if (code !== 0) throw new RemoteError(this.host.name, code, lastLines.join("\n"));
    await written;
    return Buffer.concat(chunks).toString("utf8").replace(/\n$/, "");
  }

  /** Connects to the jump host, if there is one, and to the host; returns the connections in this order. */
  private async connect(): Promise<Client[]> {
    const { name, ssh } = this.host;
    const key = this.key === undefined ? undefined : readableKey(this.key);
    const options = {
      ...(key === undefined ? { agent: process.env["SSH_AUTH_SOCK"] } : { privateKey: key }),
      readyTimeout: this.connectMs,
    };
    if (!ssh.jump) return [await handshake(name, ssh, options)];
    const jump = await handshake(`jump host of ${name}`, ssh.jump, options);
    try {
      const tunnel = await new Promise<Duplex>((resolve, reject) =>
        jump.forwardOut("127.0.0.1", 0, ssh.address, ssh.port, (error, stream) =>
          error ? reject(unreachable(name, ssh, `the jump host reports: ${error.message}`)) : resolve(stream),
        ),
      );
      return [jump, await handshake(name, ssh, { ...options, sock: tunnel })];
    } catch (error) {
      jump.end();
      throw error;
    }
  }
}

/** Whether a host is reachable by ssh. @throws if it is, but can't run a command */
export async function answersBySsh(remote: Remote): Promise<boolean> {
  try {
    await remote.run("true");
    return true;
  } catch (error) {
    if (error instanceof UnreachableError) return false;
    throw error;
  }
}

function handshake(name: string, ssh: SshEndpoint, options: ConnectConfig): Promise<Client> {
  const [type, body = ""] = ssh.hostKey.split(" ");
  const pinnedKey = Buffer.from(body, "base64");
  const config: ConnectConfig = {
    ...options,
    ...(!options.sock && { host: ssh.address, port: ssh.port }),
    username: ssh.user,
    algorithms: { serverHostKey: [type as ServerHostKeyAlgorithm] },
    hostVerifier: (shown: Buffer) => shown.equals(pinnedKey),
    keepaliveInterval: ALIVE_MS,
  };
  return new Promise((resolve, reject) => {
    const client = new Client();
    client.once("ready", () => resolve(client));
    // Not `once`: a later error without a listener would end the process. The commands fail by themselves, as their channels close.
    client.on("error", (error) => reject(unreachable(name, ssh, error.message)));
    client.once("close", () => reject(unreachable(name, ssh, "the connection was closed")));
    client.connect(config);
  });
}

function unreachable(name: string, { user, address, port }: SshEndpoint, reason: string): UnreachableError {
  return new UnreachableError({
    seen: `${name}: no ssh connection to ${address}: ${reason}`,
    next: `ssh -p ${port} ${user}@${address}`,
  });
}

/** Converts a key to OpenSSH's format: ssh2 can't read PKCS #8. */
function readableKey(pem: string): string {
  return parsePrivateKey(pem, "auto").toString("ssh-private");
}
