import type { Duplex } from "node:stream";
import { parsePrivateKey } from "sshpk";
import { Client, type ServerHostKeyAlgorithm } from "ssh2";
import type { HostSpec, SshEndpoint } from "../spec/types";
import { AdvisedError } from "./advisedError";
import { shellQuote } from "./quote";
import { agentFor } from "./sshAgent";

/** Milliseconds between keepalive messages; after three unanswered ones ssh2 closes the connection. */
const ALIVE_MS = 5_000;

/** There is no ssh connection to a host. Its services may run nevertheless. */
export class UnreachableError extends AdvisedError {}

/** A machine answers at a host's address, but not with its host key. */
export class HostKeyError extends UnreachableError {}

/** What to do about a {@link HostKeyError}. */
export const VERIFY_HOST_KEY =
  "read its key on its console: cat /etc/ssh/ssh_host_*_key.pub. If that is the config's, another machine has its address. " +
  "Otherwise put the old key back, or write the new one into its entry, after which pulumi up takes the host for reinstalled";

/** A host or its jump host has proven its host key, and lets nobody in or runs no command. It is not dead. */
export class LoginError extends AdvisedError {}

/** How to log in. */
export interface Login {
  /** Private ssh key; undefined: the ssh agent of SSH_AUTH_SOCK. */
  readonly key: string | undefined;
  /** Timeout in milliseconds, from the first packet to the accepted key. */
  readonly connectMs: number;
}

/** Connects to the jump host, if there is one, and to the host; returns the connections in this order. */
export async function logIn({ name, ssh }: HostSpec, login: Login): Promise<Client[]> {
  if (!ssh.jump) return [await handshake(name, ssh, login)];
  const jump = await handshake(`jump host of ${name}`, ssh.jump, login);
  try {
    const tunnel = await new Promise<Duplex>((resolve, reject) =>
      jump.forwardOut("127.0.0.1", 0, ssh.address, ssh.port, (error, stream) =>
        error ? reject(unreachable(name, ssh, `the jump host reports: ${error.message}`)) : resolve(stream),
      ),
    );
    return [jump, await handshake(name, ssh, login, tunnel)];
  } catch (error) {
    jump.end();
    throw error;
  }
}

/** The command by which an operator logs in to a host. */
export function sshCommand({ user, address, port, jump }: HostSpec["ssh"]): string {
  const via = jump ? ["-J", `${jump.user}@${jump.address}:${jump.port}`] : [];
  return ["ssh", ...(port === 22 ? [] : ["-p", String(port)]), ...via, `${user}@${address}`]
    .map(shellQuote)
    .join(" ");
}

function handshake(
  name: string,
  ssh: SshEndpoint,
  { key, connectMs }: Login,
  sock?: Duplex,
): Promise<Client> {
  const [type, body = ""] = ssh.hostKey.split(" ");
  const pinnedKey = Buffer.from(body, "base64");
  const privateKey = key === undefined ? undefined : readableKey(key);
  return new Promise((resolve, reject) => {
    const client = new Client();
    const agent = privateKey === undefined ? agentFor(client) : undefined;
    let otherKey = false;
    let proven = false;
    let agentProblem = privateKey === undefined && !agent ? "SSH_AUTH_SOCK is not set" : undefined;
    const fail = ({ level, message }: { level?: string; message: string }): void => {
      // ssh2 goes on with the agent's next key.
      if (level === "agent") agentProblem = message;
      else if (proven && level !== "client-timeout")
        reject(loginError(name, ssh, message, loginCause(privateKey !== undefined, agentProblem)));
      else reject(otherKey ? hostKeyError(name, ssh) : unreachable(name, ssh, message));
    };
    // Otherwise the small packets of each command wait 40 ms for an acknowledgement.
    client.once("connect", () => client.setNoDelay(true));
    client.once("handshake", () => (proven = true));
    client.once("ready", () => resolve(client));
    // Not `once`: a later error without a listener would end the process. The commands fail by themselves, as their channels close.
    client.on("error", fail);
    client.once("close", () => fail({ message: "the connection was closed" }));
    client.connect({
      ...(sock ? { sock } : { host: ssh.address, port: ssh.port }),
      username: ssh.user,
      privateKey,
      agent,
      algorithms: { serverHostKey: [type as ServerHostKeyAlgorithm] },
      hostVerifier: (shown: Buffer) => !(otherKey = !shown.equals(pinnedKey)),
      readyTimeout: connectMs,
      keepaliveInterval: ALIVE_MS,
    });
  });
}

function loginCause(byKey: boolean, agentProblem: string | undefined): string {
  if (byKey) return "ssh.user is wrong, or the key of ssh.privateKey is not in that user's authorized_keys";
  if (agentProblem !== undefined)
    return `the config has no ssh.privateKey, and the ssh agent can't be used: ${agentProblem}`;
  return "ssh.user is wrong, or the ssh agent has no key or valid certificate for it among its first ones (ssh-add -L)";
}

function loginError(name: string, ssh: SshEndpoint, reason: string, cause: string): LoginError {
  return new LoginError({
    seen: `${name}: ${ssh.address} answers, but denies the login as ${ssh.user}: ${reason}. Likely cause: ${cause}`,
    next: sshCommand(ssh),
  });
}

function hostKeyError(name: string, ssh: SshEndpoint): HostKeyError {
  return new HostKeyError({
    seen: `${name}: no ssh connection to ${ssh.address}: host key mismatch: it shows another host key than the config's`,
    next: VERIFY_HOST_KEY,
  });
}

function unreachable(name: string, ssh: SshEndpoint, reason: string): UnreachableError {
  return new UnreachableError({
    seen: `${name}: no ssh connection to ${ssh.address}: ${reason}`,
    next: sshCommand(ssh),
  });
}

/** Converts a key to OpenSSH's format: ssh2 can't read PKCS #8. */
function readableKey(pem: string): string {
  return parsePrivateKey(pem, "auto").toString("ssh-private");
}
