import { strict as assert } from "node:assert";
import { Command } from "commander";
import { alarmsOn } from "../../../ha/etcd/alarms";
import { addEtcd, roomLeft } from "../../../ha/etcd/etcd";
import { readStatus, type QueriedMember } from "../../../ha/etcd/member";

/** Members e1 and e2, with the ids 1 and 2, which both list these alarms. */
function membersWith(...errors: string[]) {
  return [1, 2].map((id) => ({
    remote: { host: { name: `e${id}` } },
    status: readStatus(JSON.stringify([{ Status: { header: { member_id: id }, dbSize: 1, errors } }])),
  })) as QueriedMember[];
}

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

  it("names an alarm once, with the member that has raised it", () =>
    assert.deepEqual(alarmsOn(membersWith("memberID:2 alarm:NOSPACE ")), [{ alarm: "NOSPACE", host: "e2" }]));

  it("finds the alarms of members that have left", () =>
    assert.deepEqual(
      alarmsOn(
        membersWith("memberID:7 alarm:NOSPACE ", "memberID:8 alarm:NOSPACE ", "memberID:8 alarm:CORRUPT "),
      ),
      [{ alarm: "NOSPACE" }, { alarm: "CORRUPT" }],
    ));

  it("advises a higher quota only if there is one", () => {
    assert.match(
      roomLeft({ fillPercent: 90, quotaGib: 2 }).text,
      /delete objects.*raise etcd\.quotaGiB to 8/,
    );
    assert.match(roomLeft({ fillPercent: 90, quotaGib: 8 }).text, /delete objects(?!.*quotaGiB)/);
    assert.doesNotMatch(roomLeft({ fillPercent: 50, quotaGib: 2 }).text, /Next/);
  });
});
