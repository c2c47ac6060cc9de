import { join } from "node:path";
import type { Lab } from "../lab";
import { answersInNetns, startInNetns, waitForAnswer } from "../netnsServer";
import { run } from "../run";
import { siteDirectory } from "./certificates";

/** Serves these Debian packages as a flat repository, until the lab's network namespace goes. Gives its line for a host's sources.list. */
export async function serveAptMirror(
  lab: Lab,
  address: string,
  packages: readonly string[],
): Promise<string> {
  const directory = await siteDirectory(lab, "apt");
  const index = `for file in *.deb; do
      dpkg-deb --field "$file"
      printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c1-64)"
    done >Packages`;
  // The server would take the "%3a" of an epoch for a colon.
  const download =
    'rm -f ./*.deb; for name; do apt-get download -qq "$name"; mv "$name"_*.deb "$name.deb"; done';
  await run("bash", ["-ec", `${download}\n${index}`, "bash", ...packages], { cwd: directory });
  startInNetns(lab, join(lab.root, "node_modules/.bin/http-server"), [
    directory,
    "-a",
    address,
    "-p",
    "8001",
    "-s",
  ]);
  const url = `http://${address}:8001`;
  await waitForAnswer(`the apt mirror at ${url}`, () => answersInNetns(lab, ["-fsSI", `${url}/Packages`]));
  return `deb [trusted=yes] ${url} ./`;
}
