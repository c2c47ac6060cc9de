import { runOn } from "./lab";

/** Shell that prints a line for everything in a site's directories: type, mode, owner, link target and checksum. */
const LIST = `
  set -- /etc /usr/local /opt
  # useradd and userdel leave the previous version of their files under a name that ends with "-".
  find "$@" ! -name '*-' -printf '%p %y %m %u:%g %l\\n'
  find "$@" ! -name '*-' -type f -exec sha256sum {} +
  ls -dA /var/{lib,log,cache}/ha-kubernetes* /root/.ha-kubernetes* 2>/dev/null || true`;

/** The files that a build may change and its wipe has to put back, each line after its host's name. */
export async function siteFiles(hosts: readonly string[]): Promise<Set<string>> {
  const lists = await Promise.all(
    hosts.map(async (host) => (await runOn(host, LIST)).split("\n").map((line) => `${host}: ${line}`)),
  );
  return new Set(lists.flat());
}

/** The lines that only one of two results of {@link siteFiles} has, with "-" for the first and "+" for the second. */
export function differences(before: ReadonlySet<string>, after: ReadonlySet<string>): string[] {
  return [
    ...[...before].filter((line) => !after.has(line)).map((line) => `- ${line}`),
    ...[...after].filter((line) => !before.has(line)).map((line) => `+ ${line}`),
  ];
}
