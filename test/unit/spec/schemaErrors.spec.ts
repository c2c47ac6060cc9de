import { deepEqual } from "node:assert/strict";
import { clusterSchema } from "../../../components/spec/schema";
import { edited, goodConfig, problemsOf, withHost, type Case } from "./configs";

const CASES: Case[] = [
  [
    "a missing config",
    () => undefined,
    ["ha-kubernetes:cluster: is missing", "fix: add it: see docs/config.md"],
  ],
  [
    "a config that is no object",
    () => "cluster",
    [
      'ha-kubernetes:cluster: "cluster" is text where a group of keys is needed',
      "fix: write a group of keys, or delete the key",
    ],
  ],
  [
    "an empty config",
    () => ({}),
    [
      "name: is missing",
      "fix: add it: Name of the cluster, in kubeconfigs and backups. Backups keep the first one.",
      "profile: is missing",
      "fix: add it: Size of the cluster, which sets ranges and defaults (see below).",
      "endpoint.address: is missing",
      "fix: add it: The VIP: a free address in the load balancers' subnet. With an external load balancer, its address or DNS name.",
      "endpoint.dnsName: is missing",
      "fix: add it: Name in every API server's certificate, which HAProxy and clients verify.",
      "hosts: is missing",
      "fix: add it: All hosts of the cluster. They can be added, replaced and removed later.",
    ],
  ],
  [
    "a fraction where a whole number is meant",
    () => goodConfig({ loadBalancer: { virtualRouterId: 5.5 } }),
    [
      "loadBalancer.virtualRouterId: 5.5 is a fraction where a whole number is needed",
      "fix: write a whole number, or delete the key",
    ],
  ],
  [
    "a list that is none",
    () => goodConfig({ hosts: "worker-1" }),
    ['hosts: "worker-1" is text where a list is needed', "fix: write a list, or delete the key"],
  ],
  [
    "a host that is no group of keys",
    () => edited((config) => void config.hosts.splice(8, 1, "worker-1" as never)),
    [
      'hosts[8]: "worker-1" is text where a group of keys is needed',
      "fix: write a group of keys, or delete the key",
    ],
  ],
  [
    "a group of keys for a switch",
    () => goodConfig({ samples: { webApp: {} } }),
    [
      "samples.webApp: a group of keys is written where true or false is needed",
      "fix: write true or false, or delete the key",
    ],
  ],
  [
    "an unknown key that is near a known one",
    () => goodConfig({ netwrk: {} }),
    ["netwrk: a group of keys is under an unknown key", "fix: did you mean network?"],
  ],
  [
    "an unknown key that is near none",
    () => goodConfig({ datacenter: "x" }),
    [
      'datacenter: "x" is under an unknown key',
      `fix: delete it, or use one of ${Object.keys(clusterSchema.shape).join(", ")}`,
    ],
  ],
  [
    "a misspelt required key once, not as missing as well",
    () => withHost("master-1", { address: undefined, adress: "192.168.10.101" }),
    ['hosts[2].adress: "192.168.10.101" is under an unknown key', "fix: did you mean address?"],
  ],
  [
    "a misspelt role",
    () => withHost("master-1", { role: "control-plain" }),
    [
      'hosts[2].role: "control-plain" is none of control-plane, worker, etcd, loadbalancer, master',
      "fix: did you mean control-plane?",
    ],
  ],
  [
    "a topology that does not exist, without judging the hosts by the default one",
    () => goodConfig({ topology: "extern" }),
    ['topology: "extern" is none of stacked, external', "fix: did you mean external?"],
  ],
  [
    "a profile that does not exist",
    () => goodConfig({ profile: "tiny" }),
    ['profile: "tiny" is none of compact, small, medium, large', "fix: write one of these"],
  ],
];

describe("shape of the config", () => {
  for (const [title, config, expected] of CASES) {
    it(`refuses ${title}`, () => deepEqual(problemsOf(config()), expected));
  }
});
