import { join } from "node:path";
import { messageOf } from "../../ha/shared/errors";
import type { Progress } from "../../ha/shared/progress";
import type { Lab } from "../lab";
import type { Shape } from "../labHosts";
import type { Archive } from "../ownFiles";
import { run } from "../run";
import { getPlugins, type Tools } from "../tools";
import { downloadBundle, downloadsOf } from "./bundle";
import { downloadDirectory } from "./files";
import releases from "./releases.json";

/** Takes the lab's tools from upstream's releases; needs no Go. */
export async function downloadTools(
  lab: Lab,
  shape: Shape,
  own: readonly Archive[],
  progress: Progress,
): Promise<Tools> {
  const downloads = downloadsOf(
    shape,
    own.flatMap(({ images }) => images),
  );
  const [pulumi, bundle, store] = await Promise.all([
    pulumiWithPlugins(lab, progress),
    downloadBundle(lab.cache, downloads, progress),
    shape.without?.includes("backup") ? undefined : release(lab, "versitygw", progress),
  ]).catch((error: unknown) => {
    const next =
      "the same command again, which keeps what has arrived; or, with Go: npm run lab -- up --programs compile";
    throw new Error(`${messageOf(error)}\nNext: ${next}`, { cause: error });
  });
  const kubectl = join(bundle, downloads.binaries.find(({ name }) => name === "kubectl")?.path ?? "");
  return { pulumi, bundle, kubectl, ...(store !== undefined && { objectStore: join(store, "versitygw") }) };
}

async function pulumiWithPlugins(lab: Lab, progress: Progress): Promise<string> {
  const installed = await run("bash", [join(lab.root, "lab/tools/pulumi.sh"), "--found"]);
  const pulumi = installed || (await release(lab, "pulumi", progress));
  const refuse = (): Promise<string> =>
    Promise.reject(new Error("Pulumi's plugin kubernetes can't be downloaded"));
  await getPlugins(lab, pulumi, refuse, progress);
  return pulumi;
}

function release(lab: Lab, name: keyof typeof releases, progress: Progress): Promise<string> {
  const { path, sha256 } = releases[name];
  return progress.stage(name, () => downloadDirectory(lab.cache, `https://${path}`, sha256));
}
