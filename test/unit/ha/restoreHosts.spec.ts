import assert from "node:assert/strict";
import type { Access } from "../../../components/access";
import { Hosts } from "../../../components/observe/hosts";
import { reachableHosts, refuseUnknownMembers } from "../../../ha/restore/restoreHosts";

describe("a restore with a state that knows m1 to m3", () => {
  const member = (n: number, healthy = true) => ({
    id: `${n}`,
    name: `m${n}`,
    address: `192.0.2.${n}`,
    learner: false,
    healthy,
    leads: false,
  });
  const known = [1, 2, 3].map((n) => member(n));
  const hosts = new Hosts({
    topology: "stacked",
    hosts: known.map((one) => ({ ...one, role: "master" })),
  } as unknown as Access);
  const withMembers = (...more: typeof known) =>
    refuseUnknownMembers(hosts, { members: () => Promise.resolve([...known, ...more]) });

  it("is refused while etcd has another healthy member", () =>
    assert.rejects(withMembers(member(4)), /members on m4.*newest config/));

  it("names disaster recovery if most hosts of etcd are left out", () =>
    assert.rejects(
      reachableHosts(hosts, { without: "m1,m2,m3" }),
      /only 0 of 3 .* Next: .*disaster-recovery\.md/,
    ));

  it("goes on if that member is dead, or etcd can't be read", async () => {
    await assert.doesNotReject(withMembers(member(4, false)));
    await assert.doesNotReject(
      refuseUnknownMembers(hosts, { members: () => Promise.reject(new Error("down")) }),
    );
  });
});
