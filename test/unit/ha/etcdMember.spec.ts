import { strict as assert } from "node:assert";
import { memberTable } from "../../../ha/etcd/etcd";
import { readStatus } from "../../../ha/etcd/member";

/** Output of etcdctl 3.6.14. */
const STATUS = (errors = "") =>
  `[{"Endpoint":"http://127.0.0.1:23790","Status":{"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"revision":7,"raft_term":2},"version":"3.6.14","dbSize":20971520,"leader":10276657743932975437,"raftIndex":4,"raftTerm":2,"raftAppliedIndex":4${errors},"dbSizeInUse":5242880,"storageVersion":"3.6.0","dbSizeQuota":2147483648,"downgradeInfo":{}}}]`;

describe("readStatus", () => {
  it("reads a member's status, with an id that is too large for a number", () => {
    assert.deepEqual(readStatus(STATUS(), '[{"endpoint":"x","health":true,"took":"13.196633ms"}]'), {
      id: "8e9e05c52164694d",
      leads: true,
      version: "3.6.14",
      sizeMib: 20,
      usedPercent: 25,
      fillPercent: 1,
      quotaGib: 2,
      index: 4,
      revision: 7,
      latencyMs: 13.196633,
      alarms: [],
    });
  });

  it("tells the leader from a member whose id differs in the last digit only", () => {
    assert.equal(
      readStatus(STATUS().replace('leader":10276657743932975437', 'leader":10276657743932975438')).leads,
      false,
    );
  });

  it("includes only the member's own alarms", () => {
    const errors = ',"errors":["memberID:10276657743932975437 alarm:NOSPACE ","memberID:5 alarm:CORRUPT "]';
    assert.deepEqual(readStatus(STATUS(errors)).alarms, ["NOSPACE"]);
  });
});

describe("memberTable", () => {
  it("has a line for each member, and the reason for one that is down", () => {
    const lines = memberTable([
      { name: "e1", status: readStatus(STATUS()) },
      { name: "e2", problem: "refused" },
    ]).split("\n");
    assert.match(lines[1] ?? "", /^e1 +leader +3\.6\.14 +20\.0 MiB +25 % +1 % +4 +none$/);
    assert.equal(lines[2]?.replace(/ +/g, " "), "e2 DOWN: refused");
  });
});
