import { strict as assert } from "node:assert";
import { readStatus, type QueriedMember } from "../../../ha/etcd/member";
import { choose } from "../../../ha/etcd/rejoin";
import { Remote } from "../../../components/host/remote";
import { HOSTS } from "./exampleHosts";

const [spec] = HOSTS;
assert(spec);

/** Members e1, e2, ..., each in a state: "healthy", "down", or an error that it reports. */
const members = (...states: string[]): QueriedMember[] =>
  states.map((state, index) => {
    const remote = new Remote({ ...spec, name: `e${index + 1}` });
    if (state === "down") return { remote, problem: "etcd does not run there" };
    const errors = state === "healthy" ? [] : [state];
    const status = { header: { member_id: 7 }, version: "3.6.14", dbSize: 1, errors };
    return { remote, status: readStatus(JSON.stringify([{ Status: status }])) };
  });

const chosen = (...states: string[]) => choose("e1", members(...states)).remote.host.name;

describe("choose", () => {
  afterEach(() => (process.exitCode = undefined));

  it("returns the member, if enough others for a quorum are healthy", () => {
    assert.equal(chosen("down", "healthy", "healthy"), "e1");
    assert.equal(chosen("etcdserver: no leader", "healthy", "healthy"), "e1");
    assert.equal(chosen("down", "down", "healthy", "healthy", "healthy"), "e1");
  });

  it("refuses if too few other members are healthy", () => {
    const refused = /^Error: refused: only \d of the other members are healthy/;
    assert.throws(() => chosen("healthy", "healthy", "down"), refused);
    assert.throws(() => chosen("down", "etcdserver: no leader", "healthy"), refused);
    assert.throws(() => chosen("down", "down", "down", "healthy", "healthy"), refused);
    assert.throws(() => chosen("down"), refused);
    assert.equal(process.exitCode, 2);
  });

  it("advises a rejoin of another member only if that would be accepted, and else a restore", () => {
    assert.throws(() => chosen("healthy", "healthy", "down"), /Next: .*ha etcd rejoin e3$/);
    assert.throws(
      () => chosen("down", "etcdserver: no leader", "down"),
      /Next: if etcd is only stopped on e3, .*ha restore.*disaster-recovery\.md$/,
    );
    assert.throws(() => chosen("down"), /Next: restore .*ha restore/);
  });

  it("counts a member with a full database as healthy", () => {
    assert.equal(chosen("down", "memberID:7 alarm:NOSPACE", "healthy"), "e1");
  });

  it("refuses a host without a member", () => {
    assert.throws(
      () => choose("w1", members("healthy", "healthy")),
      /w1 has no etcd member; these hosts have one: e1, e2/,
    );
  });
});
