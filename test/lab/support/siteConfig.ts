import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import type { Config } from "../../../lab/stackConfig";
import { editConfig } from "./lab";

/** Keys that come from the lab's config: its source of binaries, its relaxed checks, and the add-ons whose images it has. */
const OF_THE_LAB = ["artifacts", "etcd", "ignorePreflightErrors", "storage", "monitoring", "logs"];

const group = (config: Config, key: string) => config[key] as Record<string, unknown> | undefined;

/** Replaces the lab's config by a file of `sites`. Each host gets the key of the lab's host with its address. */
export async function useSite(file: string, more: object = {}): Promise<void> {
  const site = parse(await readFile(join(__dirname, "sites", file), "utf8")) as Config;
  await editConfig((cluster) => {
    for (const { address, ssh } of site.hosts)
      ssh["hostKey"] = cluster.hosts.find((host) => host.address === address)?.ssh["hostKey"];
    site["ssh"] = { ...group(site, "ssh"), privateKey: group(cluster, "ssh")?.["privateKey"] };
  });
  await useConfig(site, more);
}

/** Replaces the lab's config by this one, but for the keys that the lab needs. */
export async function useConfig(config: Config, more: object = {}): Promise<void> {
  // The machine's kernel may lack IP-in-IP.
  const network = group(config, "network");
  if (network?.["cni"] === "kube-router") network["encapsulation"] = "None";
  await editConfig((cluster) => {
    // The lab names the versions that it compiles.
    const versions = { ...group(config, "versions"), ...group(cluster, "versions") };
    for (const key of Object.keys(cluster))
      if (!OF_THE_LAB.includes(key)) Reflect.deleteProperty(cluster, key);
    Object.assign(cluster, { ...config, ...cluster, versions }, more);
  });
}
