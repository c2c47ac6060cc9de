import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { running } from "../../../lab/hosts/hosts";
import { engineOf, operate } from "../../../lab/up";
import { assertWiped } from "./hostAssertions";
import { lab, progress, state } from "./lab";

/** Destroys the stack and fails unless every running host is like new. */
export async function destroyAndCheck(): Promise<void> {
  await destroy();
  await Promise.all((await running(lab)).map(({ name }) => assertWiped(name)));
}

/** Destroys the stack and fails if a resource is left. */
export async function destroy(): Promise<void> {
  await operate(lab, await engineOf(lab), progress, [
    "destroy",
    "--yes",
    "--skip-preview",
    "--parallel",
    "48",
  ]);
  const left = (await state()).resources.filter(({ type }) => type !== "pulumi:pulumi:Stack");
  assert.equal(left.length, 0, await readFile(join(lab.dir, "destroy.log"), "utf8"));
}
