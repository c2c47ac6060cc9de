/** Puts the provider plugins into a PULUMI_HOME: the official one if it is installed or can be downloaded, else its stand-in. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { cp, mkdir, rename, rm } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { buildStandIn, MARK, pluginId, pluginIds, type PluginId } from "./build";

/** An installed plugin and its origin. */
export interface Installed extends PluginId<string> {
  kind: "official" | "stand-in" | "built";
  /** Why this kind was taken, for the operator. */
  note: string;
}

const DOWNLOADS = "https://get.pulumi.com/releases/plugins";
const PROBE_SECONDS = 5;
/** The lab's other downloads share the line. */
const INSTALL_MS = 1_800_000;

/**
 * Installs all plugins and tells which kind each is.
 *
 * @param kubernetes builds the official Kubernetes provider from its Go module and gives its folder; called only if it
 *   can't be downloaded. Absent: that provider is not installed.
 */
export async function install(
  pulumiHome: string,
  cache: string,
  kubernetes?: () => Promise<string>,
): Promise<Installed[]> {
  const plugins = join(pulumiHome, "plugins");
  await mkdir(plugins, { recursive: true });
  let downloads: boolean | undefined;
  const place = async (id: PluginId<string>, make: () => Promise<Installed>): Promise<Installed> => {
    const present = await takePresent(id, plugins);
    if (present !== undefined) return present;
    downloads ??= canDownload(id);
    if (downloads && (await download(id, pulumiHome, plugins)))
      return { ...id, kind: "official", note: "downloaded" };
    return make();
  };
  const installed: Installed[] = [];
  for (const id of pluginIds()) installed.push(await place(id, () => useStandIn(id, plugins, cache)));
  if (kubernetes) {
    const id = pluginId("kubernetes");
    installed.push(
      await place(id, async () => {
        await replace(await kubernetes(), join(plugins, folderName(id)));
        return { ...id, kind: "built", note: "the official one, from its Go module" };
      }),
    );
  }
  return installed;
}

/** Name of the folder in which the Pulumi CLI looks for a plugin. */
export function folderName({ name, version }: PluginId<string>): string {
  return `resource-${name}-v${version}`;
}

async function takePresent(id: PluginId<string>, plugins: string): Promise<Installed | undefined> {
  const target = join(plugins, folderName(id));
  if (isOfficial(target)) return { ...id, kind: "official", note: "was there" };
  const own = join(homedir(), ".pulumi", "plugins", folderName(id));
  if (!isOfficial(own)) return undefined;
  // The CLI does not follow links in this folder.
  await replace(own, target);
  return { ...id, kind: "official", note: `copied from ${own}` };
}

function isOfficial(folder: string): boolean {
  return existsSync(folder) && !existsSync(join(folder, MARK)) && !existsSync(`${folder}.partial`);
}

function canDownload({ name, version }: PluginId<string>): boolean {
  const machine = { x64: "amd64", arm64: "arm64" }[process.arch as string] ?? process.arch;
  const file = `pulumi-resource-${name}-v${version}-${process.platform}-${machine}.tar.gz`;
  const probe = [
    "-fsSI",
    "-o",
    "/dev/null",
    "--connect-timeout",
    `${PROBE_SECONDS}`,
    "--max-time",
    `${2 * PROBE_SECONDS}`,
  ];
  return spawnSync("curl", [...probe, `${DOWNLOADS}/${file}`], { stdio: "ignore" }).status === 0;
}

async function download(id: PluginId<string>, pulumiHome: string, plugins: string): Promise<boolean> {
  const target = join(plugins, folderName(id));
  // With a stand-in in this folder the CLI takes the plugin as installed, and downloads nothing.
  await rm(target, { recursive: true, force: true });
  const child = spawn("pulumi", ["plugin", "install", "resource", id.name, id.version], {
    env: { ...process.env, PULUMI_HOME: pulumiHome, PULUMI_SKIP_UPDATE_CHECK: "true" },
    stdio: ["ignore", "ignore", "inherit"],
    timeout: INSTALL_MS,
  });
  await once(child, "close").catch(() => undefined);
  return child.exitCode === 0 && isOfficial(target);
}

async function useStandIn(id: PluginId, plugins: string, cache: string): Promise<Installed> {
  await replace(await buildStandIn(id, cache), join(plugins, folderName(id)));
  return { ...id, kind: "stand-in", note: "the official one is neither here nor downloadable" };
}

async function replace(source: string, target: string): Promise<void> {
  const unfinished = `${target}.${process.pid}`;
  await cp(source, unfinished, { recursive: true });
  await rm(target, { recursive: true, force: true });
  await rename(unfinished, target);
}
