import { strict as assert } from "node:assert";
import { parse } from "yaml";
import { dashboardsFor } from "../../../../components/addons/monitoring/dashboards";
import { backUp } from "../../support/veleroBackup";
import { WITH_SERVICES, withCluster } from "../../support/cluster";
import { progress } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { labels, query, RULES } from "../../support/prometheus";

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

/** This cluster has no Loki, and no remote store for etcd's backup. backup-alerts.spec.ts finds the store's metrics. */
const OF_OTHER_CLUSTERS = /^loki_|^ha_kubernetes_etcd_backup_(stored|verified|keys)_/;

withCluster(WITH_SERVICES);

// The dashboard of backups is empty before the first backup.
before(async () => {
  await backUp(`daily-${Date.now()}`, 600);
  await eventually(60, async () =>
    assert((await query("velero_backup_last_successful_timestamp")).length > 0, "not scraped yet"),
  );
});

describe("dashboards", () => {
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
