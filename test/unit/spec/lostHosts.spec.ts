import { deepEqual, match } from "node:assert/strict";
import { parseCluster } from "../../../components/spec/parse";
import { edited, problemsOf, rawHost } from "./configs";

/** The good config with a fourth worker, and `lost: true` on this host. */
const withLost = (name: string) =>
  edited((config) => {
    config.hosts.push(rawHost("worker", 4));
    Object.assign(
      config.hosts.find((host) => host.name === name)!,
      { lost: true },
    );
  });

describe("a host with `lost: true`", () => {
  it("is in no list of hosts but its own, and its address may have a new owner", () => {
    const config = withLost("worker-4");
    config.hosts.push({ ...rawHost("worker", 5), address: rawHost("worker", 4).address });
    const { hosts, lostHosts } = parseCluster(config, { builtWith: {} });
    deepEqual(
      hosts.workers.map(({ name }) => name),
      ["worker-1", "worker-2", "worker-3", "worker-5"],
    );
    deepEqual(
      lostHosts.map(({ name, lost }) => [name, lost]),
      [["worker-4", true]],
    );
  });

  for (const [name, role] of [
    ["lb-1", "loadBalancers"],
    ["etcd-1", "etcd"],
  ] as const)
    it(`may have any role: ${name}`, () => {
      const { hosts, lostHosts } = parseCluster(withLost(name), { builtWith: {} });
      deepEqual([hosts[role].some((host) => host.name === name), lostHosts[0]?.name], [false, name]);
    });

  it("may be one of the three workers that the samples need", () => {
    const config = { ...withLost("worker-3"), samples: { webApp: true, mysql: { enabled: true } } };
    config.hosts.pop();
    const warnings = parseCluster(config, { builtWith: {} }).warnings.filter(({ path }) =>
      path.startsWith("samples"),
    );
    deepEqual(
      warnings.map(({ path }) => path),
      ["samples.webApp", "samples.mysql.enabled"],
    );
    for (const { path, message, cure } of warnings) {
      match(message, /runs 3 replicas, each on a worker of its own, and there are 2 workers/);
      deepEqual(cure, `add 1 worker, or set ${path}: false`);
    }
  });

  it("is refused in a cluster that is not built yet", () => {
    match(
      problemsOf(withLost("worker-4")).join("\n"),
      /hosts\[\d+\]\.lost: true in a cluster that is not built yet/,
    );
  });
});
