import { strict as assert } from "node:assert";
import { parse } from "yaml";
import { dashboardsFor } from "../../../../components/addons/monitoring/dashboards";
import { createClients, execInClient, IDLE_CPU } from "../../support/client";
import { beforeWithoutTimeout, COMPACT_WITH_SERVICES, MASTERS, withCluster } from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import { progress } from "../../support/lab";
import {
  assertOnlyWatchdogFires,
  assertTargets,
  HOST_LOAD,
  labels,
  query,
  RULES,
} from "../../support/prometheus";
import { eventually, sleep } from "../../support/timeouts";
import { backUp } from "../../support/veleroBackup";

/** Ports of the services in the namespace `monitoring` that have no password. */
const PORTS: Readonly<Record<string, number>> = {
  prometheus: 9090,
  alertmanager: 9093,
  "victoria-logs": 9428,
};

/** The parts of a rule file that are compared. */
interface RuleFile {
  readonly groups: readonly { readonly name: string; readonly rules: readonly unknown[] }[];
}

/** Names of the metrics in the expressions of a rule file. */
function metricsOf(rules: string): string[] {
  const { groups } = parse(rules) as { groups: { rules: { expr: string }[] }[] };
  return groups.flatMap((group) =>
    group.rules.flatMap(({ expr }) => {
      const withoutLabels = expr
        .replaceAll(/"[^"]*"/g, "")
        .replaceAll(/\{[^}]*\}/g, "")
        .replaceAll(/\b(by|on|ignoring|without|group_left|group_right) *\([^)]*\)/g, "");
      return [...withoutLabels.matchAll(/\b([a-z]\w*_\w+)\b(?! *\()/g)].map(([, name = ""]) => name);
    }),
  );
}

/** This cluster has no Loki, and no remote store for etcd's backup. alerts.spec.ts finds the store's metrics. */
const OF_OTHER_CLUSTERS = /^loki_|^ha_kubernetes_etcd_backup_(stored|verified|keys)_/;

/** How long there must be no alert, in minutes. */
const MINUTES = 10;

/** Names of all pending and firing alerts, except those about a host's load. */
async function alerts(): Promise<string[]> {
  const names = labels(await query("ALERTS"), "alertname");
  progress.say(`alerts: ${names.join(", ")}`);
  return names.filter((alert) => !HOST_LOAD.includes(alert));
}

withCluster(COMPACT_WITH_SERVICES);

// The minutes without an alert pass while the other cases run, so none of them may cause a fault.
let quietSince: number;
beforeWithoutTimeout(async () => {
  // For a pod that restarted twice, in the build or in an earlier spec, an alert fires for a quarter of an hour.
  await eventually(20 * 60, async () => assert.deepEqual(await alerts(), ["Watchdog"]));
  quietSince = Date.now();
});

describe("monitoring", () => {
  it("shows the usage of every node and pod in kubectl top", async () => {
    const lines = (await kubectl("top", "nodes", "--no-headers")).trim().split("\n");
    assert.deepEqual(lines.map((line) => line.replace(/\s.*/, "")).toSorted(), MASTERS);
    await eventually(60, async () => {
      const pods = await kubectl("top", "pods", "-n", "mysql", "--no-headers");
      for (const pod of ["mysql-0", "mysql-1", "mysql-2"])
        assert.match(pods, new RegExp(`^${pod} +\\d+m +\\d+Mi`, "m"));
    });
  });

  it("scrapes every component, and no target is down", async () => {
    await eventually(120, assertTargets);
    const [series] = await query('max(prometheus_tsdb_head_series{pod="prometheus-0"})');
    progress.say(`Prometheus has ${series?.value} series`);
  });

  it("accepts connections only from namespaces with its label", async () => {
    const namespace = "strangers";
    const remove = await createClients(["stranger"], namespace, {}, IDLE_CPU);
    try {
      const connect = (target: string) =>
        execInClient(
          "stranger",
          `/agnhost connect ${target}.monitoring:${PORTS[target]} --timeout=3s 2>&1`,
          namespace,
        );
      for (const target of Object.keys(PORTS))
        await assert.rejects(connect(target), /TIMEOUT|REFUSED/, target);
      await kubectl("label", "namespace", namespace, "ha-kubernetes/monitoring-client=true");
      for (const target of Object.keys(PORTS)) await eventually(30, () => connect(target));
    } finally {
      await remove();
    }
  });

  it("loads every alert rule, and only the watchdog fires", async () => {
    const groups = await query('prometheus_rule_group_rules{pod="prometheus-0"}');
    assert.deepEqual(
      groups.map(({ metric, value }) => `${metric["rule_group"]?.split(";")[1]}: ${value} rules`).sort(),
      RULES.flatMap((file) => (parse(file) as RuleFile).groups)
        .map(({ name, rules }) => `${name}: ${rules.length} rules`)
        .sort(),
    );
    const [failures] = await query("sum(prometheus_rule_evaluation_failures_total)");
    assert.equal(failures?.value, 0);
    await eventually(60, assertOnlyWatchdogFires);
  });

  it("sends its alerts to all Alertmanagers", async () => {
    await eventually(60, async () => {
      const received = await query("min by (pod) (alertmanager_alerts{state='active'}) > 0");
      assert.deepEqual(labels(received, "pod"), ["alertmanager-0", "alertmanager-1", "alertmanager-2"]);
      const [members] = await query("min(alertmanager_cluster_members)");
      assert.equal(members?.value, 3);
    });
  });
});

describe("dashboards", () => {
  // The dashboard of backups is empty before the first backup.
  before(async () => {
    await backUp(`daily-${Date.now()}`, 600);
    await eventually(60, async () =>
      assert((await query("velero_backup_last_successful_timestamp")).length > 0, "not scraped yet"),
    );
  });

  for (const { title, panels } of dashboardsFor([{ job: "velero" }])) {
    it(`${title}: every graph has data`, async () => {
      // After a failed scrape, a graph of a single instance is empty until the next one.
      for (const panel of panels)
        await eventually(60, async () => {
          const samples = await query(panel.query);
          assert(samples.length > 0, `${panel.title}: ${panel.query}`);
          for (const [, label = ""] of panel.legend.matchAll(/\{\{(\w+)\}\}/g))
            assert(labels(samples, label).join("") !== "", `${panel.title} has no ${label}`);
        });
    });
  }
});

describe("alert rules", () => {
  it("use only metrics that exist", async () => {
    const names = [...new Set(RULES.flatMap(metricsOf))]
      .filter((name) => !OF_OTHER_CLUSTERS.test(name))
      .sort();
    progress.say(`${names.length} metrics in rules`);
    const existing = await query(
      `count by (__name__) (last_over_time({__name__=~"${names.join("|")}"}[1h]))`,
    );
    assert.deepEqual(labels(existing, "__name__"), names);
  });
});

describe("a cluster without faults", () => {
  it("has no pending or firing alert but the watchdog, and no target that is down, after ten minutes", async () => {
    await sleep(Math.max(0, quietSince + MINUTES * 60_000 - Date.now()));
    assert.deepEqual(labels(await query("up == 0"), "job"), []);
    assert.deepEqual(await alerts(), ["Watchdog"]);
  });
});
