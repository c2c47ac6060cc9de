import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { DEFAULT_KUBERNETES_VERSION } from "../components/spec/versions";
import type { Lab } from "./lab";
import { install as installPlugins } from "../tools/offline-plugins/install";
import type { Progress } from "../ha/shared/progress";
import { run } from "./run";
import type { Shape } from "./labHosts";

/** Programs and files that the lab uses on the machine itself. */
export interface Tools {
  /** Folder of the Pulumi CLI and its Node language host. */
  pulumi: string;
  /** Folder with the binaries and images that the hosts install. */
  bundle: string;
  /** Path of a kubectl of the cluster's version. */
  kubectl: string;
  /** Path of the object store's program; absent if the cluster has no backups. */
  objectStore?: string;
}

/** Debian packages that the lab needs, each by a shell command that succeeds if they are installed. */
const PACKAGES: Record<string, string> = {
  "command -v mmdebstrap": "mmdebstrap",
  "command -v systemd-nspawn": "systemd-container",
  "command -v jq": "jq",
  "command -v curl": "curl",
  "command -v ip": "iproute2",
  "command -v ssh": "openssh-client",
  "command -v openssl": "openssl",
};

/** Further packages, by the way in which the lab gets its programs. */
const PACKAGES_TO = {
  download: { "command -v skopeo": "skopeo" },
  compile: {
    "command -v gcc && echo '#include <stdio.h>' | gcc -E -": "gcc libc6-dev",
    "pkg-config --exists libseccomp": "pkg-config libseccomp-dev",
    "command -v zstd": "zstd",
  },
};

/** Compiles the tools that are missing; to be called after {@link installPackages}. */
export async function compileTools(lab: Lab, shape: Shape, progress: Progress): Promise<Tools> {
  const onLine = (line: string) => progress.say(line);
  const script = (path: string, ...args: string[]) =>
    run("bash", [join(lab.root, "lab", path), ...args], { onLine });
  const missing = await missingPrograms(lab, shape);
  // In one call each library is compiled once, and all processors are busy.
  if (missing.length > 0)
    await progress.stage(`compile ${missing.join(", ")}`, () => script("tools/build.sh", ...missing));
  const pulumi = await progress.stage("Pulumi CLI and language host", () => script("tools/pulumi.sh"));
  await getPlugins(lab, pulumi, () => script("tools/build.sh", "pulumi-resource-kubernetes"), progress);
  const bundle = await progress.stage("bundle of binaries and images", () =>
    script("bundle/build.sh", ...bundleArguments(shape)),
  );
  const kubernetes = await script(
    "tools/build.sh",
    `kubernetes@${shape.kubernetes ?? DEFAULT_KUBERNETES_VERSION}`,
  );
  const kubectl = join(kubernetes, "kubectl");
  if (shape.without?.includes("backup")) return { pulumi, bundle, kubectl };
  const objectStore = join(await script("tools/build.sh", "versitygw"), "versitygw");
  return { pulumi, bundle, kubectl, objectStore };
}

/** Path of the load generator Vegeta, which is compiled if it is missing. */
export async function vegetaOf(lab: Lab): Promise<string> {
  return join(await run("bash", [join(lab.root, "lab/tools/build.sh"), "vegeta"]), "vegeta");
}

/** Names of the programs that this shape needs and that are not compiled on this machine yet. */
export async function missingPrograms(lab: Lab, shape: Shape): Promise<string[]> {
  const script = (path: string, ...args: string[]) => run("bash", [join(lab.root, "lab", path), ...args]);
  const lines = (text: string) => text.split("\n").filter(Boolean);
  const names = lines(await script("bundle/build.sh", "--tools", ...bundleArguments(shape)));
  // The clients of the tests and benchmarks send their requests with Vegeta.
  names.push("pulumi-resource-kubernetes", "vegeta");
  if ((await script("tools/pulumi.sh", "--found")) === "") names.push("pulumi");
  if (!shape.without?.includes("backup")) names.push("versitygw");
  const folders = lines(await script("tools/build.sh", "--dir", ...names));
  return names.filter((_, i) => !existsSync(folders[i] ?? ""));
}

/** Downloads the sources of {@link missingPrograms}. A failed download is no error, as the build repeats it. */
export async function fetchSources(lab: Lab, shape: Shape): Promise<void> {
  const missing = await missingPrograms(lab, shape);
  await run("bash", [join(lab.root, "lab", "tools/build.sh"), "--fetch", ...missing]).catch(() => undefined);
}

function bundleArguments({ without = [], kubernetes = DEFAULT_KUBERNETES_VERSION }: Shape): string[] {
  return [...without.flatMap((part) => ["--without", part]), kubernetes];
}

/** Installs the missing packages of {@link PACKAGES}. */
export async function installPackages({ programs = "compile" }: Shape, progress: Progress): Promise<void> {
  const missing: string[] = [];
  for (const [probe, packages] of Object.entries({ ...PACKAGES, ...PACKAGES_TO[programs] })) {
    await run("bash", ["-c", probe]).catch(() => missing.push(...packages.split(" ")));
  }
  if (missing.length === 0) return;
  await progress.stage(`Debian packages: ${missing.join(" ")}`, () =>
    run("bash", [join(__dirname, "install-packages.sh"), ...missing]),
  );
}

/** Installs the provider plugins with the CLI in directory `pulumi`. @param kubernetes gives that provider if it can't be downloaded */
export async function getPlugins(
  lab: Lab,
  pulumi: string,
  kubernetes: () => Promise<string>,
  progress: Progress,
): Promise<void> {
  process.env.PATH = `${pulumi}:${process.env.PATH ?? ""}`;
  const home = join(lab.dir, "pulumi");
  await mkdir(home, { recursive: true });
  for (const plugin of await progress.stage("provider plugins", () =>
    installPlugins(home, lab.cache, kubernetes),
  )) {
    progress.say(`plugin ${plugin.name} ${plugin.version}: ${plugin.kind} (${plugin.note})`);
  }
}
