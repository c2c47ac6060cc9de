import { strict as assert } from "node:assert";
import { assertTargets } from "../../support/prometheus";
import { COMPACT_WITH_SERVICES, MASTERS, withCluster } from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import type { Config } from "../../../../lab/stackConfig";
import { editConfig, failingUp, runOn, progress, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

/** Uids of the namespace `monitoring` and of the volume claims of its two Prometheus. */
async function identity(): Promise<string[]> {
  const uids = (...of: string[]) =>
    kubectl("get", ...of, "-o", "jsonpath={.metadata.uid} {.items[*].metadata.uid}");
  const ids = [
    await uids("namespace", "monitoring"),
    await uids("-n", "monitoring", "pvc", "-l", "app.kubernetes.io/name=prometheus"),
  ].flatMap((text) => text.trim().split(/\s+/));
  assert.equal(ids.length, 3);
  return ids;
}

/** DaemonSets and StatefulSets of the log service. */
function logWorkloads(): Promise<string> {
  return kubectl("-n", "monitoring", "get", "daemonset,statefulset", "-l", LOGS, "-o", "name");
}

/** Existing namespaces of the services. */
async function namespaces(): Promise<string[]> {
  const names = await kubectl("get", "namespaces", "-o", "jsonpath={.items[*].metadata.name}");
  const ofServices = /^(monitoring|velero|mysql|web-app|distributed-app|nginx-ha|local-path-storage)$/;
  return names
    .split(" ")
    .filter((name) => ofServices.test(name))
    .sort();
}

/** Process ids of programs that must not restart. */
function programs(): Promise<string[]> {
  return Promise.all(MASTERS.map((host) => runOn(host, "pgrep -x 'etcd|kube-apiserver|containerd|kubelet'")));
}

describe("services of a running cluster", () => {
  withCluster(COMPACT_WITH_SERVICES);

  let all: Config | undefined;
  let running: string[];
  before(async () => {
    await editConfig((cluster) => (all = structuredClone(cluster)));
    running = await programs();
  });

  /** Changes sections of the config and runs `up`; returns the number of resources for each kind of change. */
  async function upWith(sections: Record<string, unknown>): Promise<Record<string, number>> {
    await editConfig((cluster) => Object.assign(cluster, sections));
    const { changes } = await up();
    progress.say(JSON.stringify(changes));
    return changes;
  }

  it("include logs that can be disabled without affecting monitoring in the same namespace", async () => {
    const before = await identity();
    assert.notEqual(await logWorkloads(), "");
    await upWith({ logs: { enabled: false }, backup: undefined, samples: undefined });
    assert.deepEqual(await identity(), before);
    assert.equal(await logWorkloads(), "");
  });

  it("are removed with their namespaces when they are disabled, unless these have workloads of the operator", async () => {
    assert.deepEqual(await namespaces(), ["local-path-storage", "monitoring"]);
    const off = { monitoring: { enabled: false, metricsServer: false } };
    const tool = ["-n", "monitoring", "deployment", "tool"];
    await kubectl("create", ...tool, "--image=none", "--replicas=0");
    await editConfig((cluster) => Object.assign(cluster, off));
    assert.match(await failingUp(), /namespace monitoring has objects .*: deployments\/tool\. Switching/);
    await kubectl("delete", ...tool);
    await upWith(off);
    assert.deepEqual(await namespaces(), ["local-path-storage"]);
  });

  it("can be enabled again, and then no scrape target is down", async () => {
    assert(all);
    const { logs, backup, samples, monitoring } = all;
    await upWith({ logs, backup, samples, monitoring });
    await eventually(120, assertTargets);
    assert.deepEqual(Object.keys(await upWith({})), ["same"]);
    assert.deepEqual(await programs(), running);
  });
});

const LOGS = "app.kubernetes.io/name in (log-collector, victoria-logs)";
