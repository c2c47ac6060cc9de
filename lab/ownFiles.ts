import { createHash } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { chartFor } from "../components/charts/charts";
import { cniImages } from "../components/spec/artifacts";
import { cached } from "../tools/cached";
import type { Lab } from "./lab";
import { versionsOf, type Shape } from "./labHosts";
import { run } from "./run";

/** An image archive, as `docker save` writes it, and the images in it. */
export interface Archive {
  readonly path: string;
  readonly images: readonly string[];
}

/** Lists the image archives that the user brings; throws if they or the charts are not all that the shape needs. */
export async function checkOwnFiles(shape: Shape): Promise<Archive[]> {
  const { cni, images, charts, programs } = shape;
  for (const [flag, directory] of Object.entries({ images, charts }))
    if (directory !== undefined && !statSync(directory, { throwIfNoEntry: false })?.isDirectory())
      throw new Error(`--${flag} ${directory} is no directory`);
  const archives = images === undefined ? [] : await archivesIn(images);
  if (cni !== "calico") return archives;
  const brought = archives.flatMap((archive) => archive.images);
  const versions = versionsOf(shape);
  const missing = cniImages(cni, versions).filter((image) => !brought.includes(image));
  const chart = chartFor("tigera-operator", versions).file;
  const problems = [
    ...(missing.length > 0 && programs !== "download"
      ? [
          `--images DIR needs archives of ${missing.join(", ")}. Next, for each: docker pull IMAGE && docker save -o DIR/NAME.tar IMAGE`,
        ]
      : []),
    ...(charts === undefined || !existsSync(join(charts, chart))
      ? [
          `--charts DIR needs the file ${chart}. Next: npm run charts -- tigera-operator@${versions.calico}, and --charts charts`,
        ]
      : []),
  ];
  if (problems.length > 0)
    throw new Error(["the lab can't build Calico, and its hosts have no internet.", ...problems].join("\n"));
  return archives;
}

async function archivesIn(directory: string): Promise<Archive[]> {
  const names = (await readdir(directory)).filter((name) => name.endsWith(".tar")).toSorted();
  return Promise.all(names.map((name) => readArchive(join(directory, name))));
}

async function readArchive(path: string): Promise<Archive> {
  try {
    const manifest = JSON.parse(await run("tar", ["-xOf", path, "manifest.json"])) as {
      RepoTags?: string[] | null;
    }[];
    const images = manifest.flatMap(({ RepoTags }) => RepoTags ?? []).map(fullName);
    if (images.length > 0) return { path, images };
  } catch (error) {
    throw new Error(`${path} has no readable manifest.json. Next: write it again, by docker save`, {
      cause: error,
    });
  }
  throw new Error(
    `${path} has no image with a name. Next: docker save it by its name and tag, not by its id`,
  );
}

/** Docker leaves its own registry out of an image's name; containerd and the stack's list of images have it. */
function fullName(image: string): string {
  if (!image.includes("/")) return `docker.io/library/${image}`;
  return /^([^/]*[.:][^/]*|localhost)\//.test(image) ? image : `docker.io/${image}`;
}

/** Gives a bundle that has these archives too, after its own: of two images with one name, hosts keep the later one. */
export async function bundleWith(lab: Lab, bundle: string, archives: readonly Archive[]): Promise<string> {
  if (archives.length === 0) return bundle;
  const added = await Promise.all(
    archives.map(async (archive) => ({ ...archive, sum: await sha256Of(archive.path) })),
  );
  const lines = added.map(({ sum, images }) => `${sum} images/${sum}.tar ${images.join(" ")}\n`);
  const manifest = (await readFile(join(bundle, "manifest.txt"), "utf8")) + lines.join("");
  const directory = join(
    lab.cache,
    "bundles",
    createHash("sha256").update(manifest).digest("hex").slice(0, 12),
  );
  return cached(directory, async (part) => {
    await run("cp", ["-al", bundle, part]);
    for (const { path, sum } of added) await copyFile(path, join(part, "images", `${sum}.tar`));
    // The copy is a hard link to the first bundle's manifest.
    await rm(join(part, "manifest.txt"));
    await writeFile(join(part, "manifest.txt"), manifest);
  });
}

/** Directory from which the lab's stack reads its charts. */
export function chartsOf(lab: Lab): string {
  return join(lab.dir, "charts");
}

/** Copies the charts of a directory to {@link chartsOf}. Without a SHA256SUMS beside them, they are pinned as they are. */
export async function takeCharts(lab: Lab, directory: string): Promise<void> {
  await mkdir(chartsOf(lab), { recursive: true });
  const pinned = await readFile(join(directory, "SHA256SUMS"), "utf8").catch(() => "");
  const lines = pinned.split("\n").filter(Boolean);
  for (const name of (await readdir(directory)).filter((file) => file.endsWith(".tgz"))) {
    await copyFile(join(directory, name), join(chartsOf(lab), name));
    if (!lines.some((line) => line.endsWith(` ${name}`)))
      lines.push(`${await sha256Of(join(directory, name))}  ${name}`);
  }
  await writeFile(join(chartsOf(lab), "SHA256SUMS"), lines.map((line) => `${line}\n`).join(""));
}

/** Checksum of a file, in hex. */
export async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
}
