import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { Client, type ServerHostKeyAlgorithm } from "ssh2";
import { AdvisedError, seenIn } from "../../components/host/advisedError";
import type { Remote } from "../../components/host/remote";
import { serverName } from "../../components/spec/validators/hostKey";
import { messageOf } from "../shared/errors";

export { serverName };

/** The key types that the config can pin, the preferred one first. */
const TYPES: readonly ServerHostKeyAlgorithm[] = [
  "ssh-ed25519",
  "ecdsa-sha2-nistp256",
  "ecdsa-sha2-nistp384",
  "ecdsa-sha2-nistp521",
];

const CONNECT_MS = 10_000;

/** An ssh server's address. */
export interface Server {
  readonly address: string;
  readonly port: number;
}

/** A key that a server has shown. */
export interface ShownKey {
  /** `TYPE BASE64`. */
  readonly hostKey: string;
  /** Whether a known_hosts file has it for this server; if not, somebody must vouch for it. */
  readonly known: boolean;
}

/**
 * Reads a server's host key without logging in, and compares it with known_hosts files.
 *
 * @throws if they have another key for the server, or have revoked this one
 */
export async function readHostKey(
  server: Server,
  files: readonly string[],
  jump?: Remote,
): Promise<ShownKey> {
  const entries = (await Promise.all(files.map((file) => lookUp(server, file)))).flat();
  const pinned = entries.filter(
    ({ marker, type }) => marker === undefined && TYPES.some((one) => one === type),
  );
  const isKnown = (type: string): number => Number(pinned.some((entry) => entry.type === type));
  const hostKey = await scan(
    server,
    TYPES.toSorted((a, b) => isKnown(b) - isKnown(a)),
    jump,
  );
  const shows = `${serverName(server)} shows the host key ${fingerprint(hostKey)}`;
  const revoked = entries.find((entry) => entry.marker === "@revoked" && entry.hostKey === hostKey);
  if (revoked) throw new Error(`${shows}, which ${revoked.file} has revoked. Next: give the host a new key`);
  const known = pinned.some((entry) => entry.hostKey === hostKey);
  const [other] = pinned;
  if (other && !known)
    throw new Error(
      `${shows}, but ${other.file} has ${fingerprint(other.hostKey)}. Likely cause: the host was reinstalled, or another machine answers. ` +
        `Next: compare it on the host's console, then: ssh-keygen -R '${serverName(server)}' -f ${other.file}`,
    );
  return { hostKey, known };
}

/** A key's fingerprint as `ssh-keygen -l` prints it. */
export function fingerprint(hostKey: string): string {
  const bytes = Buffer.from(hostKey.split(" ")[1] ?? "", "base64");
  return `SHA256:${createHash("sha256").update(bytes).digest("base64").replace(/=+$/, "")}`;
}

interface Entry {
  readonly file: string;
  readonly marker: string | undefined;
  readonly type: string;
  readonly hostKey: string;
}

/** By ssh-keygen, which matches hashed names, lists and patterns exactly as ssh does. */
async function lookUp(server: Server, file: string): Promise<Entry[]> {
  if (!existsSync(file)) return [];
  const { stdout } = await promisify(execFile)("ssh-keygen", ["-F", serverName(server), "-f", file]).catch(
    (error: unknown) => {
      if ((error as { code?: unknown }).code === 1) return { stdout: "" };
      throw new Error(`ssh-keygen can't search ${file}: ${messageOf(error).trim()}`, { cause: error });
    },
  );
  return [...stdout.matchAll(/^\s*(?:(@\S+)\s+)?[^#\s]\S*[ \t]+(\S+)[ \t]+(\S+)/gm)].map(
    ([, marker, type = "", body]) => ({ file, marker, type, hostKey: `${type} ${body}` }),
  );
}

async function scan(
  server: Server,
  types: ServerHostKeyAlgorithm[],
  jump: Remote | undefined,
): Promise<string> {
  const { address, port } = server;
  const client = new Client();
  try {
    const route = jump ? { sock: await jump.tunnel(address, port) } : { host: address, port };
    return await new Promise<string>((resolve, reject) => {
      client.on("error", reject).once("close", () => reject(new Error("the connection was closed")));
      client.connect({
        ...route,
        // Never sent: the connection ends at the key.
        username: "none",
        readyTimeout: CONNECT_MS,
        algorithms: { serverHostKey: types },
        hostVerifier: (key: Buffer) => {
          resolve(`${key.toString("latin1", 4, 4 + key.readUInt32BE())} ${key.toString("base64")}`);
          return false;
        },
      });
    });
  } catch (error) {
    const reason = seenIn(error) || String((error as { code?: unknown }).code);
    const advice = error instanceof AdvisedError ? error.fields.next : undefined;
    throw new AdvisedError(
      reason.includes("no matching host key")
        ? {
            seen: `${serverName(server)} has no ed25519 or ECDSA host key`,
            next: "on the host: ssh-keygen -A, and restart sshd",
          }
        : {
            seen: `${serverName(server)}: no ssh connection: ${reason}`,
            next: advice ?? `ssh -p ${port} ${address}`,
          },
      { cause: error },
    );
  } finally {
    client.end();
  }
}
