import { join } from "node:path";
import type { Lab } from "../lab";
import { serveFiles } from "../netnsServer";
import { run } from "../run";
import { siteDirectory } from "./certificates";

/** Serves these Debian packages as a flat repository, until the lab's network namespace goes. Gives its line for a host's sources.list. */
export async function serveAptMirror(
  lab: Lab,
  address: string,
  packages: readonly string[],
): Promise<string> {
  const directory = await siteDirectory(lab, "apt");
  await run("bash", ["-ec", 'rm -f ./*.deb; apt-get download -qq "$@"', "bash", ...packages], {
    cwd: directory,
  });
  await run("bash", [join(__dirname, "index-packages.sh"), directory]);
  const url = await serveFiles(lab, directory, { address, port: 8001 });
  return `deb [trusted=yes] ${url} ./`;
}
