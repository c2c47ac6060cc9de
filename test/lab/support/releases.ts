import { mkdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { Engine } from "../../../lab/engine";
import type { EventFollower } from "../../../lab/events";
import { haCommand } from "../../../lab/hostCommands";
import { run } from "../../../lab/run";
import { editConfig } from "../../../lab/stackConfig";
import { pulumiUp, readState } from "../../../lab/up";
import { lab, progress } from "./lab";

/** The commit that released each format, as CONTRIBUTING.md lists them. */
export const RELEASED = {
  1: "23ff217",
  2: "f5279d2",
  3: "1078ec5",
  4: "bf1d545",
  5: "2df452a6",
  6: "54189b71",
} as const;

/** A released format. */
export type Format = keyof typeof RELEASED;

/** Unpacks a release from the git history, with today's npm packages; returns its directory. */
async function checkOut(format: Format): Promise<string> {
  const root = join(lab.dir, `release-${format}`);
  await rm(root, { recursive: true, force: true });
  await mkdir(root);
  await run("git", ["-C", lab.root, "archive", "--output", join(root, "source.tar"), RELEASED[format]]);
  await run("tar", ["-C", root, "-xf", join(root, "source.tar")]);
  await symlink(join(lab.root, "node_modules"), join(root, "node_modules"));
  return root;
}

/**
 * Runs `pulumi up` of an earlier release on the lab's stack. The config loses its `versions`: those releases refuse some of the keys, and have
 * pinned what the lab compiles. So the next `up` also shows that the cluster keeps its versions.
 */
export async function upWithRelease(format: Format): Promise<EventFollower> {
  await editConfig(lab, (cluster) => delete cluster["versions"]);
  const { tools } = (await readState(lab))!;
  return pulumiUp(lab, new Engine({ ...lab, root: await checkOut(format) }, tools.pulumi), progress);
}

/** Runs `ha` of an earlier release on the lab's stack; returns its standard output. */
export async function haOfRelease(format: Format, ...args: string[]): Promise<string> {
  const {
    command,
    args: words,
    options,
  } = await haCommand({ ...lab, root: await checkOut(format) }, ...args);
  return run(command, words, options);
}
