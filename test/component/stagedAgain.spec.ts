import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { RemoteHost, RoleScript } from "../../components/host";
import { valueOf } from "../../components/host/outputs";
import { example } from "./support/stacks";

/** The command line of phase `apply` when `stage` has printed this; nothing, as in a preview, by default. */
async function applyAfter(stdout?: string) {
  await pulumi.runtime.setMocks(
    { newResource: ({ name, inputs }) => ({ id: name, state: { ...inputs, stdout } }), call: () => ({}) },
    "ha-kubernetes",
    "test",
    stdout === undefined,
  );
  const shell = ["phase_stage() { :; }\nphase_apply() { :; }\nphase_wipe() { :; }\n"];
  const script = new RoleScript("script", { role: "worker", variables: {}, shell });
  const host = new RemoteHost("host", { host: example("small").hosts.masters[0]!, script });
  const { create } = host.phase("apply", {}, [host.phase("stage")]);
  const line = await valueOf(create);
  await pulumi.runtime.disconnect();
  return line;
}

describe("the command line of phase apply", () => {
  it("differs after each run of stage, but only by a comment", async () => {
    const first = await applyAfter("staged at 1.5\npackages=0.1");
    const second = await applyAfter("staged at 2.5\npackages=0.1");
    assert.notEqual(first, second);
    assert.equal(first?.split(" #")[0], second?.split(" #")[0]);
  });

  it("is known in a preview, before stage has run", async () => {
    assert.match((await applyAfter()) ?? "", / apply host=/);
  });

  it("takes no other text from the host", async () => {
    assert.equal(await applyAfter("staged at 1; reboot\nstaged at $(reboot)"), await applyAfter("nothing"));
  });
});
