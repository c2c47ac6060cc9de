import { deepEqual } from "node:assert/strict";
import { builtWith } from "../../../components/spec/record/builtWith";
import { parseCluster } from "../../../components/spec/parse";
import type { Role } from "../../../components/spec/types";
import { goodConfig, problemsOf, rawHost, withHost, type RawConfig } from "./configs";

const before = builtWith(parseCluster(goodConfig()));
const refusal = (config: RawConfig) => problemsOf(config, { builtWith: before });

/** A host of each role, with its address. */
const HOSTS: [name: string, role: Role, address: string][] = [
  ["lb-1", "loadbalancer", "192.168.10.11"],
  ["master-1", "master", "192.168.10.101"],
  ["etcd-1", "etcd", "192.168.10.201"],
  ["worker-1", "worker", "192.168.10.111"],
];

for (const [name, role, address] of HOSTS)
  describe(`a running cluster's host with role ${role}`, () => {
    it("keeps its address", () => {
      deepEqual(refusal(withHost(name, { address: "192.168.10.99" })), [
        `hosts (${name}): 192.168.10.99 was ${address} when the cluster was built, and a host keeps its address`,
        "fix: take the change back, or add the host under another name",
      ]);
    });

    const taken = [
      `hosts (new): ${address} is the address of ${name}, which has not left the cluster`,
      `fix: write the name ${name} again; for another machine, first delete the entry of ${name} and run \`pulumi up\`, ` +
        "or keep it with `lost: true` if it is dead",
    ];

    it("keeps its name", () => deepEqual(refusal(withHost(name, { name: "new" })), taken));

    it("gives its address to a new host only if it is lost", () => {
      const config = withHost(name, { lost: true });
      config.hosts.push(rawHost(role, 1, { name: "new" }));
      deepEqual(refusal(config), []);
    });
  });

describe("a living cluster's worker", () => {
  it("does not become a master", () => {
    const config = withHost("worker-3", { role: "master" });
    config.hosts.push(rawHost("worker", 4));
    deepEqual(
      refusal(config).filter((line) => line.includes("worker-3")),
      ["hosts (worker-3): control-plane was worker when the cluster was built, and a host keeps its roles"],
    );
  });
});
