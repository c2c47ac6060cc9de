import { strict as assert } from "node:assert";
import { engineOf } from "../../../../lab/up";
import { deleteLines, restoreLines } from "../hostLines";
import { kubectl } from "../kubectl";
import { lab, state, up, type StoredResource } from "../lab";
import { preview } from "../preview";

async function importState(text: string): Promise<void> {
  await (await engineOf(lab)).pulumi(["stack", "import"], { input: text });
}

/** The state as an `up` leaves it that fails in its checks: with its resources, and the outputs of the `up` before. */
function withOutputsOf(earlier: string, later: string): string {
  const parse = (text: string) => JSON.parse(text) as { deployment: { resources: StoredResource[] } };
  const stackOf = ({ deployment }: ReturnType<typeof parse>) =>
    deployment.resources.find(({ type }) => type === "pulumi:pulumi:Stack")!;
  const mixed = parse(later);
  stackOf(mixed).outputs = stackOf(parse(earlier)).outputs;
  return JSON.stringify(mixed);
}

/** Needs a compact cluster whose worker w1 has left by `deleteLines`, and leaves it with w1. */
export function catchesUpWithStaleState(): void {
  describe("an older copy of state and config, after a colleague has added w1", () => {
    let older = "";
    let uid = "";
    const uidOfW1 = () => kubectl("get", "node", "w1", "-o", "jsonpath={.metadata.uid}{.spec.unschedulable}");

    it("is not mistaken for the state of the `up` that added w1 and failed", async () => {
      older = (await state()).text;
      await restoreLines("w1");
      await up();
      uid = await uidOfW1();
      await importState(withOutputsOf(older, (await state()).text));
      await deleteLines("w1");
      await preview();
    });

    it("catches up by the entry of w1, with the same node", async () => {
      await importState(older);
      await restoreLines("w1");
      await up();
      assert.equal(await uidOfW1(), uid);
    });
  });
}
