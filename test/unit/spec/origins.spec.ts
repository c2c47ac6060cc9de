import { deepEqual, equal } from "node:assert/strict";
import { builtWith } from "../../../components/spec/record/builtWith";
import { oldestMaster } from "../../../components/spec/hosts/origins";
import { parseCluster } from "../../../components/spec/parse";
import { edited, goodConfig, rawHost, without } from "./configs";

describe("origins of masters and hosts of etcd", () => {
  const first = parseCluster(goodConfig());
  const exchanged = without(["etcd-2"]);
  exchanged.hosts.push(rawHost("etcd", 4));
  const before = builtWith(first);

  it("stay as they are on hosts that stay, so that no phase runs there", () => {
    const { origins } = parseCluster(exchanged, { builtWith: before });
    for (const name of ["etcd-1", "etcd-3", "master-1"]) deepEqual(origins[name], first.origins[name]);
  });

  it("give a new host the turn of the one that left, also in the runs after", () => {
    const cluster = parseCluster(exchanged, { builtWith: before });
    const { joined, turn, peers } = cluster.origins["etcd-4"]!;
    deepEqual([joined, turn, peers.map(({ name }) => name)], [true, 1, ["etcd-1", "etcd-3", "etcd-4"]]);
    const next = parseCluster(exchanged, { builtWith: builtWith(cluster, before) });
    deepEqual(next.origins, cluster.origins);
  });

  it("are new for a reinstalled host, which has another host key", () => {
    const config = edited((raw) => {
      for (const host of raw.hosts) if (host.name === "etcd-1") host.ssh = rawHost("etcd", 9).ssh;
    });
    equal(parseCluster(config, { builtWith: before }).origins["etcd-1"]?.joined, true);
  });

  it("name the oldest master, wherever newer ones stand in the list", () => {
    let [config, recorded] = [goodConfig(), before];
    const oldest = [1, 2, 3].map((leaves) => {
      const others = config.hosts.filter(({ name }) => name !== `master-${leaves}`);
      config = { ...config, hosts: [rawHost("master", leaves + 3), ...others] };
      const cluster = parseCluster(config, { builtWith: recorded });
      recorded = builtWith(cluster, recorded);
      return oldestMaster(cluster)?.name;
    });
    deepEqual(oldest, ["master-2", "master-3", "master-4"]);
    equal(oldestMaster(first)?.name, "master-1");
  });
});
