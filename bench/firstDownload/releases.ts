/** Packs what the lab has compiled as upstream publishes it. */
import { mkdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { cached } from "../../tools/cached";
import releases from "../../lab/downloads/releases.json";
import type { Lab } from "../../lab/lab";
import { run } from "../../lab/run";
import type { Tools } from "../../lab/tools";
import { MARK, pluginId, pluginIds } from "../../tools/offline-plugins/build";
import { folderName } from "../../tools/offline-plugins/install";

/** Gives a directory with the bundle, Pulumi's CLI and its plugins, all under upstream's paths. */
export function packReleases(lab: Lab, { bundle, pulumi }: Tools): Promise<string> {
  return cached(join(lab.cache, "bundles", `${basename(bundle)}-releases`), async (files) => {
    const pack = async (path: string, ...what: string[]): Promise<void> => {
      await mkdir(dirname(join(files, path)), { recursive: true });
      await run("tar", ["-I", "gzip -1", "-cf", join(files, path), ...what]);
    };
    await run("cp", ["-al", bundle, files]);
    await pack(releases.pulumi.path, "-C", dirname(pulumi), basename(pulumi));
    for (const name of [...pluginIds(), pluginId("kubernetes")].map(folderName)) {
      const path = `get.pulumi.com/releases/plugins/pulumi-${name}-linux-amd64.tar.gz`;
      await pack(path, `--exclude=${MARK}`, "-C", join(lab.dir, "pulumi", "plugins", name), ".");
    }
  });
}
