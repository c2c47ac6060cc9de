import { Readable, Writable, type Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createInterface } from "node:readline";
import type { Client, ClientChannel } from "ssh2";
import type { HostSpec } from "../spec/types";
import { AdvisedError } from "./advisedError";
import { DIRECT_SCRIPT } from "./directScript";
import { MARK, WithoutGreeting } from "./greeting";
import { shellQuote } from "./quote";
import { shellFile } from "./script";
import { withoutHeader } from "./shellHeader";
import { logIn, LoginError, sshCommand, UnreachableError } from "./sshLogin";

export { LoginError, UnreachableError };

/** Begins the commands that talk to the cluster, never through the host's proxy. Encoded, as a login shell such as csh refuses several lines. */
const DIRECT = `eval "$(echo ${Buffer.from(withoutHeader(shellFile(DIRECT_SCRIPT))).toString("base64")} | base64 -d)"`;

/** A hardened secure_path of sudo may lack the directories of the package's programs. */
const PATH = "export PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin";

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
  /** Leaves the host's proxy in the environment, for a program that decides itself; false by default. */
  readonly hostProxy?: boolean;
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
  private ended = false;
  /** What the login shell printed before the last command. */
  private greeting = "";
  /** Connections on which a command has started. */
  private readonly working = new WeakSet<Client>();

  /**
   * @param key private ssh key; default: the ssh agent of SSH_AUTH_SOCK
   * @param connectMs timeout of a connection in milliseconds, from the first packet to the accepted key
   * @param startMs the same for the start of its first command; a broken logind delays that by 25 s
   */
  constructor(
    readonly host: HostSpec,
    private readonly key?: string,
    private readonly connectMs = 10_000,
    private readonly startMs = 30_000,
  ) {}

  /** Runs a shell command as root; returns its standard output without the last newline. */
  async run(command: string, options: RunOptions = {}): Promise<string> {
    const client = await this.client();
    const root = this.host.ssh.user === "root" ? "" : "sudo -n ";
    const direct = options.hostProxy === true ? "" : `${DIRECT}; `;
    const filter = new WithoutGreeting().once("marked", () => this.working.add(client));
    let timer: NodeJS.Timeout | undefined;
    return new Promise<string>((resolve, reject) => {
      // Only a connection that has never worked is given up, as its end would cut off the commands that run on it.
      timer = setTimeout(() => this.working.has(client) || reject(this.giveUp(client)), this.startMs).unref();
      client.exec(
        `echo ${MARK}; ${root}bash -c ${shellQuote(`${PATH}; ${direct}${command}`)}`,
        (error, channel) => {
          if (error) reject(new RemoteError(this.host.name, undefined, error.message));
          else this.transfer(channel, filter, options).then(resolve, reject);
        },
      );
    }).finally(() => clearTimeout(timer));
  }

  /**
   * Checks that `pulumi up` can copy its scripts to the host, which it does by sftp. Pulumi's own error names no cause.
   *
   * @throws a LoginError that names the cause, such as a greeting, which an sftp client takes for the server's answer
   */
  async checkSftp(): Promise<void> {
    const client = await this.client();
    const problem = await new Promise<Error | undefined>((resolve) => {
      // A client waits for the rest of a greeting that is shorter than a packet's header.
      const timer = setTimeout(() => resolve(new Error("no answer")), this.connectMs);
      client.sftp((error, sftp) => {
        clearTimeout(timer);
        if (!error) sftp.end();
        resolve(error);
      });
    });
    if (!problem) return;
    await this.run("true");
    const { name, ssh } = this.host;
    throw new LoginError(
      this.greeting === ""
        ? {
            seen: `${name}: sftp does not work: ${problem.message}. Likely cause: sshd has no sftp subsystem`,
            next: "write 'Subsystem sftp internal-sftp' in /etc/ssh/sshd_config, then: systemctl reload ssh",
          }
        : {
            seen: `${name}: sftp does not work, as every login prints "${this.greeting}". Likely cause: a greeting in ~/.bashrc of ${ssh.user}, or in /etc/bash.bashrc`,
            next: `put the line '[[ $- == *i* ]] || return 0' before it, so that this prints nothing: ${sshCommand(ssh)} true`,
          },
    );
  }

  /** Opens a TCP connection from this host to an address, as a jump host does. */
  async tunnel(address: string, port: number): Promise<Duplex> {
    const client = await this.client();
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

  /** Closes the connection for good, so that a command which is still under way can't open another one and keep the program from ending. */
  end(): void {
    this.ended = true;
    this.close();
  }

  /** Ends the connection to a host that hangs. As after a denied login, further commands fail at once until {@link close}. */
  private giveUp(client: Client): LoginError {
    const error = new LoginError({
      seen: `${this.host.name}: it takes the login, but starts no command within ${this.startMs / 1000} s. Likely cause: a disk or a mount hangs, or its memory is exhausted`,
      next: "look at its console, and reset it if it hangs there too",
    });
    this.close();
    client.destroy();
    this.clients = Promise.reject(error);
    this.clients.catch(() => undefined);
    return error;
  }

  private async transfer(
    channel: ClientChannel,
    filter: WithoutGreeting,
    options: RunOptions,
  ): Promise<string> {
    const lastLines: string[] = [];
    const errors = createInterface({ input: channel.stderr }).on("line", (line) => {
      lastLines.push(line);
      if (lastLines.length > 10) lastLines.shift();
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
    const written = pipeline(channel, filter, options.output ?? collected, { end: true });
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
    if (code === 0) await written;
    this.greeting = filter.greeting;
    // The login ended by itself before the command: nologin does, or the command that a cloud image forces on root's key.
    const instead = !filter.marked && code !== undefined;
    if (instead)
      lastLines.unshift(
        `the login as ${this.host.ssh.user} runs no command${this.greeting && `, and prints: ${this.greeting}`}`,
      );
    if (code !== 0 || instead) throw new RemoteError(this.host.name, code, lastLines.join("\n"));
    return Buffer.concat(chunks).toString("utf8").replace(/\n$/, "");
  }

  private async client(): Promise<Client> {
    if (this.ended) throw new Error(`${this.host.name}: the connection is closed`);
    this.clients ??= logIn(this.host, { key: this.key, connectMs: this.connectMs });
    const client = (await this.clients).at(-1);
    if (!client) throw new Error("no connection was made");
    return client;
  }
}

/** Whether a host is reachable by ssh. @throws if it is, but denies the login or can't run a command */
export async function answersBySsh(remote: Remote): Promise<boolean> {
  try {
    await remote.run("true");
    return true;
  } catch (error) {
    if (error instanceof UnreachableError) return false;
    throw error;
  }
}
