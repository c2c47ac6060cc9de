import assert from "node:assert/strict";
import {
  revisionBump,
  interruptedRestore,
  lossReport,
  availableSnapshots,
  survivorOf,
  timeOfName,
  type MemberData,
  type Snapshot,
} from "../../../ha/backup/snapshots";

const snapshot = (time: string, member: string, where: Snapshot["where"]): Snapshot => ({
  name: `${time}-${member}`,
  time: timeOfName(time) ?? "",
  member,
  revision: 100,
  keys: 10,
  size: 1,
  where,
});

describe("availableSnapshots", () => {
  const older = "20261218T030000Z";
  const newer = "20261218T034000Z";

  it("lists each snapshot once, newest first, and first the member that has it on its disk", () => {
    const lists = new Map([
      ["e1", [snapshot(newer, "e2", ["store"]), snapshot(older, "e1", ["host", "store"])]],
      ["e2", [snapshot(newer, "e2", ["host", "store"]), snapshot(older, "e1", ["store"])]],
      ["e3", []],
    ]);
    assert.deepEqual(
      availableSnapshots(lists).map(({ snapshot: { name }, hosts }) => [name, hosts]),
      [
        [`${newer}-e2`, ["e2", "e1"]],
        [`${older}-e1`, ["e1", "e2"]],
      ],
    );
  });
});

describe("timeOfName", () => {
  it("reads the time in a snapshot's name, and returns undefined for another file", () => {
    assert.equal(timeOfName("20261218T034000Z-e2.db"), "2026-12-18T03:40:00Z");
    assert.equal(timeOfName("snapshot.db"), undefined);
  });
});

/** Data of a member before a restore; none by default. */
const member = (host: string, rest: Partial<MemberData> = {}): MemberData => ({
  host,
  data: rest.revision === undefined ? "none" : "living",
  snapshots: [],
  ...rest,
});

describe("revisionBump", () => {
  it("is 20 % more than the highest revision that any member has seen", () => {
    const members = [member("e1"), member("e2", { revision: 20_000_000, restored: 30_000_000 })];
    assert.equal(revisionBump(5_000, members), 36_000_000);
  });

  it("is at least a million more, which is an hour of unknown writes", () => {
    assert.equal(revisionBump(5_000, [member("e1", { revision: 4_000 })]), 1_005_000);
  });

  it("is a billion more if no member knows its revision", () => {
    assert.equal(revisionBump(5_000, [member("e1")]), 1_000_005_000);
    assert.equal(revisionBump(5_000, [member("e1", { restored: 1_000_010_000 })]), 2_000_010_000);
  });
});

describe("survivorOf", () => {
  const known = availableSnapshots(new Map([["e1", [snapshot("20261218T034000Z", "e1", ["host"])]]]));
  const left = [member("e1"), member("e2", { revision: 130 }), member("e3", { revision: 150 })];

  it("returns the member with the newest data, if etcd has no quorum", () => {
    assert.equal(survivorOf(left, known)?.host, "e3");
    assert.equal(survivorOf(left, [])?.host, "e3");
  });

  it("returns no member if a snapshot is as new", () => {
    assert.equal(survivorOf([member("e1"), member("e2", { revision: 100 })], known), undefined);
    assert.equal(survivorOf([member("e1")], []), undefined);
  });

  it("returns no member if etcd works, as the operator then wants an older state", () => {
    assert.equal(survivorOf([...left, member("e4", { revision: 150, quorum: true })], known), undefined);
  });
});

describe("interruptedRestore", () => {
  const started = { revision: 1_000_150, quorum: true, started: "restore-1 S-e1" };
  const left = [member("e1", started), member("e2", { unused: "restore-1 S-e1" }), member("e3")];

  it("returns the interrupted restore with the members that have its data", () => {
    for (const wanted of [undefined, "S-e1"])
      assert.deepEqual(interruptedRestore(left, wanted), { name: "S-e1", quorum: true, hosts: ["e1", "e2"] });
    const ofFile = left.map((one) => ({
      ...one,
      ...(one.host !== "e3" && { started: "restore-1 file s.db" }),
    }));
    assert.equal(interruptedRestore(ofFile, "./s.db")?.name, "file s.db");
  });

  it("returns it also if etcd has lost its quorum since", () => {
    const silent = left.map((one) => ({ ...one, quorum: false }));
    assert.equal(interruptedRestore(silent, "S-e1")?.quorum, false);
  });

  it("returns nothing if another snapshot is wanted, or if only a minority has a note of it", () => {
    assert.equal(interruptedRestore(left, "T-e1"), undefined);
    assert.equal(
      interruptedRestore([member("e1", started), member("e2"), member("e3")], undefined),
      undefined,
    );
  });
});

describe("lossReport", () => {
  const taken = { title: "snapshot S", time: "2026-12-18T03:40:00Z", keys: 10, revision: 100 };

  it("tells the age of the snapshot, the objects of each member and the number of lost writes", () => {
    const text = lossReport(
      taken,
      [
        member("e1"),
        member("e2", { data: "stopped", revision: 130, keys: 12 }),
        member("e3", { revision: 150, keys: 14 }),
        member("e4", { data: "left out" }),
      ],
      new Date("2026-12-18T04:05:00Z"),
    );
    assert.equal(
      text,
      `  snapshot S, taken 25 minutes ago: 10 objects, revision 100
  e1: no readable data
  e2: 12 objects, revision 130, etcd does not answer
  e3: 14 objects, revision 150
  e4: left out
  lost: every change since then, at least 50 writes
`,
    );
  });

  it("tells no number of writes if an earlier restore has raised the revisions", () => {
    const text = lossReport(taken, [member("e1", { revision: 1_000_150, keys: 10, restored: 1_000_100 })]);
    assert.match(text, /lost: every change since then\n$/);
  });

  it("tells the loss of the interrupted restore that is completed", () => {
    const left = [member("e1", { revision: 100, keys: 10, unused: "restore-1 S" })];
    assert.match(
      lossReport({ ...taken, survivor: "e1" }, left),
      /lost: changes after the snapshot of the interrupted restore/,
    );
  });

  it("tells that only the latest writes are lost if a member's own data is restored", () => {
    const text = lossReport({ ...taken, survivor: "e1" }, [member("e1", { revision: 100, keys: 10 })]);
    assert.match(text, /lost: only writes that e1 had not received when the other members failed\n$/);
  });
});
