import { strict as assert } from "node:assert";
import { Command } from "commander";
import { addEtcd, roomLeft } from "../../../ha/etcd/etcd";

/** The value of option `fix` that `ha etcd alarms` works with, for these arguments. */
function fixOf(...args: string[]): unknown {
  const program = new Command("ha").exitOverride();
  addEtcd(program);
  const alarms = program.commands[0]!.commands.find((command) => command.name() === "alarms")!;
  // The real action would read a stack.
  alarms.action(() => undefined);
  program.parse(["etcd", "alarms", ...args], { from: "user" });
  return alarms.optsWithGlobals()["fix"];
}

describe("ha etcd alarms", () => {
  it("fixes nothing without a flag", () => assert.equal(fixOf(), undefined));
  for (const flag of ["--fix", "--cure"]) it(`fixes with ${flag}`, () => assert.equal(fixOf(flag), true));

  it("advises a higher quota only if there is one", () => {
    assert.match(
      roomLeft({ fillPercent: 90, quotaGib: 2 }).text,
      /delete objects.*raise etcd\.quotaGiB to 8/,
    );
    assert.match(roomLeft({ fillPercent: 90, quotaGib: 8 }).text, /delete objects(?!.*quotaGiB)/);
    assert.doesNotMatch(roomLeft({ fillPercent: 50, quotaGib: 2 }).text, /Next/);
  });
});
