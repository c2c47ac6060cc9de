/** Logins by the ssh agent, also with the identities that ssh2 leaves out, such as certificates. */
import { connect } from "node:net";
import { OpenSSHAgent, utils, type Client, type ParsedKey, type SigningRequestOptions } from "ssh2";

const AGENT = { list: 11, identities: 12, sign: 13, signature: 14, rsaSha512: 4 };

/** RSA certificates are offered with SHA-512, as current sshd takes no SHA-1. */
const RSA_CERTIFICATE = {
  type: "ssh-rsa-cert-v01@openssh.com",
  offered: "rsa-sha2-512-cert-v01@openssh.com",
};

/** The parts of ssh2's Protocol by which it sends a login request. test/unit/host/login.spec.ts fails if a version lacks them. */
interface Protocol {
  readonly _authsQueue: string[];
  readonly _cipher: { encrypt(packet: Buffer): void };
  readonly _packetRW: {
    readonly write: { allocStart: number; alloc(size: number): Buffer; finalize(packet: Buffer): Buffer };
  };
}

type Done<T> = (error?: Error | null, result?: T) => void;

/** The agent of SSH_AUTH_SOCK for one client's login; undefined without that variable. */
export function agentFor(client: Client): OpenSSHAgent | undefined {
  const socket = process.env["SSH_AUTH_SOCK"];
  return socket ? new WholeAgent(socket, client) : undefined;
}

/** Why nothing accepts connections at SSH_AUTH_SOCK; undefined if something does, or without that variable. Pulumi ignores it on Windows. */
export function agentSocketProblem(): Promise<string | undefined> {
  const path = process.env["SSH_AUTH_SOCK"];
  if (!path || process.platform === "win32") return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const socket = connect({ path }, () => {
      socket.destroy();
      resolve(undefined);
    });
    socket.on("error", ({ message }) => resolve(message));
  });
}

class WholeAgent extends OpenSSHAgent {
  private readonly unparsed = new WeakSet<object>();

  constructor(
    private readonly socket: string,
    private readonly client: Client,
  ) {
    super(socket);
  }

  override getIdentities(done: Done<ParsedKey[]>): void {
    this.ask(Buffer.of(AGENT.list), AGENT.identities)
      // After their count, each key is followed by its comment.
      .then((answer) => fields(answer.subarray(4)).filter((_, i) => i % 2 === 0))
      .then(
        (blobs) =>
          done(
            undefined,
            blobs.map((blob) => this.identity(blob)),
          ),
        done,
      );
  }

  override sign(
    key: ParsedKey | Buffer | string,
    data: Buffer,
    options?: SigningRequestOptions | Done<Buffer>,
    done?: Done<Buffer>,
  ): boolean {
    if (typeof key === "string" || Buffer.isBuffer(key) || !this.unparsed.has(key))
      return super.sign(key, data, options as SigningRequestOptions, done);
    const flags = (key.type as string) === RSA_CERTIFICATE.offered ? AGENT.rsaSha512 : 0;
    const request = [Buffer.of(AGENT.sign), field(key.getPublicSSH()), field(data), uint32(flags)];
    this.ask(Buffer.concat(request), AGENT.signature)
      .then((signature) => this.logIn(data, signature))
      .catch((error: unknown) => done?.(error as Error));
    return true;
  }

  /** A key as ssh2 parses it, or else an object that it takes for a parsed key, and of which it reads only type and bytes. */
  private identity(blob: Buffer): ParsedKey {
    const parsed = utils.parseKey(blob);
    if (!(parsed instanceof Error)) return parsed;
    const type = String(fields(blob)[0]);
    const anyKey = utils.parseKey(
      Buffer.concat([field(Buffer.from("ssh-ed25519")), field(Buffer.alloc(32))]),
    );
    const key = Object.create(anyKey, {
      type: { value: type === RSA_CERTIFICATE.type ? RSA_CERTIFICATE.offered : type },
      getPublicSSH: { value: () => blob },
    }) as ParsedKey;
    this.unparsed.add(key);
    return key;
  }

  /**
   * Sends the signed request in ssh2's place, which would give the signature the certificate's type instead of its key's.
   *
   * @param signed the session's id and the request (RFC 4252, 7)
   */
  private logIn(signed: Buffer, signature: Buffer): void {
    const protocol = (this.client as unknown as { _protocol: Protocol })._protocol;
    const payload = Buffer.concat([signed.subarray(4 + signed.readUInt32BE(0)), signature]);
    const { write } = protocol._packetRW;
    const packet = write.alloc(payload.length);
    packet.set(payload, write.allocStart);
    protocol._authsQueue.push("publickey");
    protocol._cipher.encrypt(write.finalize(packet));
  }

  /** Sends one message to the agent; resolves to its answer, without the type. */
  private async ask(message: Buffer, expected: number): Promise<Buffer> {
    const socket = connect(this.socket);
    socket.write(field(message));
    let received = Buffer.alloc(0);
    for await (const chunk of socket) {
      received = Buffer.concat([received, chunk as Buffer]);
      const [answer] = fields(received);
      if (answer?.[0] === expected) return answer.subarray(1);
      if (answer !== undefined) break;
    }
    throw new Error("it declines the request");
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Bytes after their length (RFC 4251, 5). */
function field(bytes: Buffer): Buffer {
  return Buffer.concat([uint32(bytes.length), bytes]);
}

/** The whole fields at the start of a message. */
function fields(bytes: Buffer): Buffer[] {
  const end = bytes.length < 4 ? Infinity : 4 + bytes.readUInt32BE(0);
  return end > bytes.length ? [] : [bytes.subarray(4, end), ...fields(bytes.subarray(end))];
}
