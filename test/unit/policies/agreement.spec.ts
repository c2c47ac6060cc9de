import assert from "node:assert/strict";
import { planSummary } from "../../../components/planSummary";
import { parseCluster } from "../../../components/spec/parse";
import { ConfigError } from "../../../components/spec/problems";
import { PROFILE_NAMES, PROFILES, type ProfileName, type Topology } from "../../../components/spec/profiles";
import type { ClusterSpec, Role } from "../../../components/spec/types";
import { CLUSTER_RULES } from "../../../policies/cluster";

/** Hosts of each role: their number, or the rack of each, where a "!" marks a lost host. */
type Hosts = Partial<Record<Role, number | string>>;

const HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g";

function configOf(profile: ProfileName, topology: Topology, changed: Hosts): object {
  const { masters, workers, etcdMembers } = PROFILES[profile];
  const etcd = topology === "stacked" ? 0 : etcdMembers.min;
  const roles = { master: masters.min, worker: workers.min, etcd, loadbalancer: 2, ...changed };
  const hosts = Object.entries(roles).flatMap(([role, given], net) =>
    (typeof given === "number" ? Array.from({ length: given }, (_, i) => `r${i}`) : given.split(" ")).map(
      (rack, i) => ({
        name: `${role}-${i}`,
        address: `192.168.${10 + net}.${i + 1}`,
        role,
        rack: rack.replace("!", ""),
        lost: rack.endsWith("!"),
        ssh: { hostKey: HOST_KEY },
      }),
    ),
  );
  return {
    name: "test",
    profile,
    topology,
    endpoint: { address: "192.168.13.100", dnsName: "api.example.com" },
    hosts,
  };
}

/** The cluster; undefined if the config's rules refuse it. */
function accepted(config: object, running: boolean): ClusterSpec | undefined {
  try {
    return parseCluster(config, running ? { builtWith: {} } : {});
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Names of the mandatory policies that a cluster's summary breaks. */
function broken(props: Record<string, unknown>): string[] {
  const cluster = { type: "ha-kubernetes:index:HaCluster", name: "test", props };
  return CLUSTER_RULES.filter(
    ({ level, judge }) => level === "mandatory" && judge(cluster, [cluster]).length > 0,
  ).map(({ name }) => name);
}

describe("the config's rules and the mandatory policies", () => {
  for (const profile of PROFILE_NAMES)
    for (const topology of PROFILES[profile].topologies)
      it(`allow the same numbers of hosts in a ${profile} cluster with ${topology} etcd`, () => {
        const usual = planSummary(parseCluster(configOf(profile, topology, {})));
        const fewest = PROFILES[profile].workers.min;
        const members = [1, 2, 3, 4, 5, 6, 7];
        const counts = {
          master: members,
          etcd: topology === "external" ? members : [],
          worker: [1, fewest - 1, fewest, fewest + 1],
          loadbalancer: [0, 1, 2, 3],
        };
        for (const [role, numbers] of Object.entries(counts))
          for (const count of numbers)
            for (const running of [false, true]) {
              const title = `${count} of role ${role}, ${running ? "running" : "new"}`;
              const cluster = accepted(configOf(profile, topology, { [role]: count }), running);
              if (cluster) {
                assert.deepEqual(broken(planSummary(cluster)), [], title);
                continue;
              }
              // As from a program that makes the cluster's description by itself.
              const list = Array.from({ length: count }, () => ({}));
              const props = {
                master: { masters: list, ...(topology === "stacked" && { etcd: list }) },
                etcd: { etcd: list },
                worker: { workers: count },
                loadbalancer: { loadBalancers: count },
              }[role];
              assert.notDeepEqual(broken({ ...usual, ...props, replacingHosts: running }), [], title);
            }
      });

  const REPLACEMENTS: Record<string, [ProfileName, Topology, Hosts]> = {
    "a fourth control plane node": ["small", "stacked", { master: "a b c a" }],
    "a fourth etcd member": ["small", "external", { etcd: "a b c a" }],
    "a lost control plane node of three": ["small", "stacked", { master: "a b c!" }],
    "a lost worker of three": ["small", "stacked", { worker: "a b c!" }],
    "a lost load balancer": ["small", "stacked", { loadbalancer: "a b!" }],
    "a lost rack with two of five etcd members": ["medium", "external", { etcd: "a a b! b! c" }],
  };
  for (const [title, [profile, topology, hosts]] of Object.entries(REPLACEMENTS))
    it(`allow ${title} in a running cluster, and not in a new one`, () => {
      const config = configOf(profile, topology, hosts);
      assert.deepEqual(broken(planSummary(parseCluster(config, { builtWith: {} }))), []);
      assert.equal(accepted(config, false), undefined);
    });

  it("leave it to the policy to refuse a quorum in one rack, once the replacement is over", () => {
    for (const worker of ["a b c", "a b c!"]) {
      const cluster = accepted(configOf("small", "external", { etcd: "a a c", worker }), true);
      assert.deepEqual(broken(planSummary(cluster!)), ["quorum-over-racks"], worker);
    }
  });

  it("see the same summary in the second run as in the first, which is no change in a preview", () => {
    const config = configOf("small", "stacked", {});
    assert.deepEqual(planSummary(accepted(config, true)!), planSummary(accepted(config, false)!));
  });
});
