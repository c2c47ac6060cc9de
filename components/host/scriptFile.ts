/** A role's script as a file on a host. Pulumi copies it once, and can't know what happens to it afterwards. */
import { mainRole } from "../spec/hosts/roles";
import type { HostSpec } from "../spec/types";
import { shellQuote } from "./quote";
import type { Remote } from "./remote";
import { sha256 } from "./script";
import { ownName } from "./sharedHost";

/** Path of the script, below the ssh user's home directory. */
export function scriptFile(role: string): string {
  return `.ha-kubernetes-${role}.sh`;
}

/** Command that succeeds if the host has this very script. */
export function hasChecksum(role: string, checksum: string): string {
  return `echo ${checksum} ${scriptFile(role)} | sha256sum -c --quiet`;
}

/** Command that succeeds if the script has its last line. One that was cut off would define functions, call none and succeed. */
export function isWhole(role: string): string {
  const file = scriptFile(role);
  return `[ -e ${file} ] && tail -n 1 ${file} | grep -q '^main '`;
}

/**
 * Command that replaces a missing or truncated script by the copy of `keep_script` (lib.sh), if there is one. It is for callers that don't have
 * the script's text, and also runs in a login shell such as csh.
 *
 * @param asRoot whether sudo runs it
 */
export function fromKeptCopy(host: HostSpec, role: string, asRoot = false): string {
  const file = scriptFile(role);
  const kept = `/var/lib/${ownName(role === "loadbalancer" && mainRole(host) !== role)}/${file}`;
  return `${isWhole(role)} || [ ! -e ${kept} ] || ${asRoot ? `{ cp ${kept} ${file} && ${giveToUser(file)}; }` : `cp ${kept} ${file}`}`;
}

/** Writes the script unless the host has it; returns whether it had to. */
export async function ensureScript(remote: Remote, role: string, text: string): Promise<boolean> {
  const file = scriptFile(role);
  const check = hasChecksum(role, sha256(text));
  if ((await remote.run(`{ ${check}; } >/dev/null 2>&1 || echo differs`)) === "") return false;
  // By a rename, as the old file may still run. The size tells whether the connection broke meanwhile.
  const part = shellQuote(`${file}.part`);
  const whole = `[ "$(wc -c <${part})" = ${Buffer.byteLength(text)} ]`;
  await remote.run(`cat >${part} && ${whole} && ${giveToUser(part)} && mv -f ${part} ${file}`, {
    input: text,
  });
  return true;
}

/** Pulumi's next copy is made by the ssh user, who could not overwrite a file of root. */
function giveToUser(file: string): string {
  return `chown "\${SUDO_UID:-0}" ${file}`;
}
