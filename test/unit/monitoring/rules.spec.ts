import { deepEqual, equal, match, ok } from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { alertRules } from "../../../components/addons/monitoring/prometheus";
import { labTool } from "../support/tools";

/** Input series and the time at which the alert is evaluated. */
interface Case {
  series: Record<string, string>;
  at: string;
}

/** A case in which the alert fires, with its expected labels and texts. */
interface Firing extends Case {
  labels: Record<string, string>;
  summary: string;
  description: string;
}

interface Rule {
  alert: string;
  expr: string;
  for?: string;
  annotations: Record<string, string>;
}

interface RuleFile {
  groups: { rules: Rule[] }[];
}

const CASES = parse(readFileSync(join(__dirname, "cases.yaml"), "utf8")) as Record<
  string,
  { fires: Firing; also?: Firing; below?: Case; silent?: Case }
>;

const FILES = Object.entries(
  alertRules([{ job: "velero" }, { job: "log-collector" }, { job: "metallb-speaker" }]),
).map(([file, text]) => ({
  file,
  text,
  alerts: (parse(text) as RuleFile).groups.flatMap(({ rules }) => rules),
}));

/** Alerts with a promised waiting time (`for`), threshold (`above`) or range (`over`). They stand here too, so that no change of a rule breaks a promise unnoticed. */
const PROMISED: Record<string, { for: string; above?: number; over?: string }> = {
  NodeDown: { for: "2m" },
  NodeHighCPU: { for: "5m", above: 80 },
  NodeHighMemory: { for: "5m", above: 85 },
  PodCrashLooping: { for: "5m", over: "15m" },
  PodNotReady: { for: "10m" },
  APIServerDown: { for: "1m" },
  APIServerHighLatency: { for: "5m", above: 1 },
  etcdDown: { for: "1m" },
  etcdNoLeader: { for: "1m" },
  etcdHighFsyncDuration: { for: "5m", above: 0.5 },
  DeploymentReplicasMismatch: { for: "10m" },
  PersistentVolumeAlmostFull: { for: "5m", above: 90 },
};

/** Further promised alerts, whose numbers may change. */
const ALSO_PROMISED = [
  ...["CertificateExpires", "KubeletCertificateExpires", "ClientCertificateExpires"],
  ...["WorkloadBackupTooOld", "WorkloadBackupUnproven", "LoadBalancerWithoutPeer", "VIPMoved"],
  ...["etcdDatabaseNearQuota", "TargetMissing", "Watchdog", "WorkersOvercommitted"],
];

/** Alerts that always fire. */
const ALWAYS = ["Watchdog"];

describe("alerts", () => {
  let folder: string;
  let promtool: string;
  before(function () {
    promtool = labTool(this, "prometheus", "promtool");
    folder = mkdtempSync(join(tmpdir(), "rules-"));
  });
  after(() => {
    if (folder) rmSync(folder, { recursive: true, force: true });
  });

  for (const { file, text, alerts } of FILES) {
    it(`${file}: each alert fires or stays silent as in cases.yaml, with these texts`, () => {
      const tests = alerts.flatMap(({ alert }) => promtoolTests(alert));
      const path = join(folder, file);
      writeFileSync(`${path}.rules`, text);
      writeFileSync(path, stringify({ rule_files: [`${path}.rules`], evaluation_interval: "15s", tests }));
      const { status, stdout, stderr } = spawnSync(promtool, ["test", "rules", path], { encoding: "utf8" });
      equal(status, 0, stdout + stderr);
    });
  }
});

describe("alerts and their cases", () => {
  it("include those for backups, logs and MetalLB only if these are scraped", () => {
    const files = (...jobs: string[]) => Object.keys(alertRules(jobs.map((job) => ({ job }))));
    const all = FILES.map(({ file }) => file);
    deepEqual([...files(), "workload-backup.yaml", "logs.yaml", "metallb.yaml"].sort(), all);
    deepEqual([...files("velero", "etcd"), "logs.yaml", "metallb.yaml"].sort(), all);
    deepEqual([...files("log-collector", "metallb-speaker"), "workload-backup.yaml"].sort(), all);
  });

  it("include all promised ones, with their numbers", () => {
    const rules = new Map(FILES.flatMap(({ alerts }) => alerts.map((rule) => [rule.alert, rule])));
    deepEqual(
      ALSO_PROMISED.filter((alert) => !rules.has(alert)),
      [],
    );
    for (const [alert, { for: wait, above, over }] of Object.entries(PROMISED)) {
      const { expr = "", for: waits } = rules.get(alert) ?? {};
      equal(waits, wait, alert);
      if (over !== undefined) match(expr, new RegExp(`\\[${over}\\]`), alert);
      if (above === undefined) continue;
      match(expr, new RegExp(`> ${above}(?![\\d.])`), alert);
      ok(CASES[alert]?.below, `${alert} has no case below its threshold`);
    }
  });

  it("have a case that fires and one that stays silent, for each alert", () => {
    const alerts = FILES.flatMap((rules) => rules.alerts.map(({ alert }) => alert)).sort();
    deepEqual(Object.keys(CASES).sort(), alerts);
    deepEqual(
      Object.entries(CASES)
        .filter(([, { silent }]) => silent === undefined)
        .map(([alert]) => alert),
      ALWAYS,
    );
  });

  it("name the next step, except for the alert that always fires", () => {
    for (const { alerts } of FILES) {
      for (const { alert, annotations } of alerts) {
        if (!ALWAYS.includes(alert)) match(annotations["description"] ?? "", /Next: /, alert);
      }
    }
  });
});

function promtoolTests(alert: string): unknown[] {
  const { fires, also, below, silent } = CASES[alert] ?? {};
  return [fires, also, below, silent]
    .filter((test) => test !== undefined)
    .map((test) => ({
      interval: "15s",
      name: `${alert} ${isFiring(test) ? "fires" : "stays silent"}`,
      input_series: Object.entries(test.series).map(([series, values]) => ({ series, values })),
      alert_rule_test: [
        {
          eval_time: test.at,
          alertname: alert,
          exp_alerts: isFiring(test) ? [expected(test)] : [],
        },
      ],
    }));
}

function isFiring(test: Case | Firing): test is Firing {
  return "summary" in test;
}

function expected({ labels, summary, description }: Firing) {
  return { exp_labels: labels, exp_annotations: { summary, description } };
}
