import { existsSync } from "node:fs";
import { readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { exec } from "../hosts/hosts";
import { inLabNetwork, type Lab } from "../lab";
import { answersInNetns, startInNetns, waitForAnswer } from "../netnsServer";
import { run } from "../run";
import { serverCertificate, siteCa, siteDirectory } from "./certificates";
import { INSIDE, needPrograms } from "./server";
import { NAMES, type Fault } from "./upstreamHosts";

const NAME = "upstream";
const REGISTRY_PORT = 5001;
const REGISTRY = `127.0.0.1:${REGISTRY_PORT}`;

/** Serves a bundle's binaries and images under upstream's names and paths, by TLS, until the lab's network namespace goes. */
export async function serveUpstream(lab: Lab, bundle: string): Promise<void> {
  await needPrograms(lab, { "docker-registry": "docker-registry", skopeo: "skopeo" });
  const directory = await siteDirectory(lab, NAME);
  await rm(join(directory, "files"), { force: true });
  await symlink(bundle, join(directory, "files"));
  await setFaults(lab, []);
  const ca = await siteCa(lab);
  const curl = ["-fsS", "--noproxy", "*", "--cacert", ca.cert, "--connect-to", `::${INSIDE}:443`];
  const answers = (): Promise<boolean> => answersInNetns(lab, [...curl, "https://registry.k8s.io/v2/"]);
  if (!(await answers())) {
    const storage = { filesystem: { rootdirectory: join(directory, "images") } };
    const config = join(directory, "registry.yaml");
    await writeFile(config, stringify({ version: "0.1", storage, http: { addr: REGISTRY } }));
    await serverCertificate(lab, NAME, NAMES);
    await writeFile(join(directory, "requests.log"), "");
    startInNetns(lab, "docker-registry", ["serve", config]);
    const server = [join(__dirname, "upstreamServer.ts"), directory, INSIDE, String(REGISTRY_PORT)];
    startInNetns(lab, process.execPath, ["--import", "tsx", ...server]);
    await waitForAnswer(`upstream's stand-in at ${INSIDE}`, answers);
  }
  await pushImages(lab, bundle, directory);
}

async function pushImages(lab: Lab, bundle: string, directory: string): Promise<void> {
  for (const line of (await readFile(join(bundle, "manifest.txt"), "utf8")).split("\n")) {
    const [sum = "", archive = "", ...images] = line.split(" ");
    const pushed = join(directory, `pushed-${sum}`);
    if (images.length === 0 || existsSync(pushed)) continue;
    for (const image of images) {
      const copy = [
        "skopeo",
        "--insecure-policy",
        "copy",
        "--quiet",
        "--dest-tls-verify=false",
        "--dest-compress-level=1",
      ];
      const ends = [`docker-archive:${join(bundle, archive)}:${image}`, `docker://${REGISTRY}/${image}`];
      await run("nsenter", inLabNetwork(lab, ...copy, ...ends), { env: { PATH: process.env.PATH } });
    }
    await writeFile(pushed, "");
  }
}

/** Lets a host find upstream's names at the lab's server, and trust its certificate as it would upstream's. */
export async function leadToUpstream(lab: Lab, host: string): Promise<void> {
  const line = [INSIDE, ...NAMES].join(" ");
  // Appending saves the seconds of update-ca-certificates, whose later runs find the first file.
  const script = `grep -qxF '${line}' /etc/hosts && exit
    echo '${(await siteCa(lab)).pem}' | tee /usr/local/share/ca-certificates/lab-upstream.crt >>/etc/ssl/certs/ca-certificates.crt &&
    echo '${line}' >>/etc/hosts`;
  const { code, stderr } = await exec(lab, host, script);
  if (code !== 0) throw new Error(`${host} can't be led to upstream's stand-in: ${stderr}`);
}

/** Replaces the faults of the server. */
export async function setFaults(lab: Lab, faults: readonly Fault[]): Promise<void> {
  await writeFile(join(await siteDirectory(lab, NAME), "faults.json"), JSON.stringify(faults));
}

/** The requests since the server's start, each as "ANSWER URL". */
export async function upstreamRequests(lab: Lab): Promise<string[]> {
  return (await readFile(join(await siteDirectory(lab, NAME), "requests.log"), "utf8")).split("\n");
}
