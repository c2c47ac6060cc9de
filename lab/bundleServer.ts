import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { answersInNetns, startFileServer, waitForAnswer } from "./netnsServer";
import { BUNDLE_SERVER, type Lab } from "./lab";
import { commandLineOf } from "./processes";

/** Serves the bundle over HTTP on the lab's bridge, as a site's mirror would. One server runs until the lab's network namespace goes. */
export async function serveBundle(lab: Lab, bundle: string): Promise<void> {
  const note = join(lab.dir, "bundle-server");
  if ((await readFile(note, "utf8").catch(() => "")) === bundle && (await answers(lab))) return;
  await mkdir(lab.dir, { recursive: true });
  await stopServer(lab);
  const { address, port } = BUNDLE_SERVER;
  const pid = startFileServer(lab, bundle, BUNDLE_SERVER);
  await writeFile(`${note}.pid`, String(pid));
  await waitForAnswer(`the bundle server on ${address}:${port}`, () => answers(lab));
  await writeFile(note, bundle);
}

function answers(lab: Lab): Promise<boolean> {
  const url = `http://${BUNDLE_SERVER.address}:${BUNDLE_SERVER.port}/manifest.txt`;
  return answersInNetns(lab, ["-fsSI", url]);
}

async function stopServer(lab: Lab): Promise<void> {
  const pid = Number(await readFile(join(lab.dir, "bundle-server.pid"), "utf8").catch(() => "0"));
  const line = await commandLineOf(pid);
  if (pid > 1 && line.includes("http-server")) process.kill(pid);
}
