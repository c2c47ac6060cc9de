import { strict as assert } from "node:assert";
import { cp, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Engine } from "../../../lab/engine";
import type { EventFollower } from "../../../lab/events";
import { pulumiUp, readState } from "../../../lab/up";
import { lab, progress } from "./lab";
import { EngineWithSshAgent, type Agent } from "./sshAgent";

/** A change of one file of the package: this text becomes another. */
export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** An `up` with a changed copy of the package, as an operator runs it who has updated the package; the checkout stays as it is. */
export async function upWithPackage(edits: readonly Edit[]): Promise<EventFollower> {
  return pulumiUp(lab, await engineWithPackage(edits), progress);
}

/** Pulumi's engine with a changed copy of the package. */
export async function engineWithPackage(edits: readonly Edit[], agent?: Agent): Promise<Engine> {
  const root = join(lab.dir, "changed-package");
  await rm(root, { recursive: true, force: true });
  await mkdir(root);
  for (const part of ["components", "index.ts", "Pulumi.yaml", "package.json", "tsconfig.json"])
    await cp(join(lab.root, part), join(root, part), { recursive: true });
  await symlink(join(lab.root, "node_modules"), join(root, "node_modules"));
  for (const { file, from, to } of edits) {
    const text = await readFile(join(root, file), "utf8");
    assert(text.includes(from), `${file} has no ${from} any more`);
    await writeFile(join(root, file), text.replace(from, to));
  }
  const state = await readState(lab);
  assert(state);
  const changed = { ...lab, root };
  return agent
    ? new EngineWithSshAgent(state.tools.pulumi, agent, changed)
    : new Engine(changed, state.tools.pulumi);
}
