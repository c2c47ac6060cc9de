import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { parseCluster, parseServices } from "../../../components/spec/parse";
import { ConfigError } from "../../../components/spec/problems";
import { configTable } from "../../../components/spec/docs";
import { LOGS_DEFAULTS } from "../../../components/spec/logs";
import { MONITORING_DEFAULTS } from "../../../components/spec/monitoring";
import { PROFILES, PROFILE_NAMES } from "../../../components/spec/profiles";
import { secretNames } from "../../../components/spec/secretNames";
import { goodConfig, STORAGE_OUTSIDE } from "./configs";

const LEAST = { name: "office", profile: "small" };
const S3 = { bucket: "kept", accessKeySecret: "s3Key", secretKeySecret: "s3Secret" };

/** The message of the error that parsing throws. */
function said(config: unknown): string {
  try {
    parseServices(config);
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
  return "";
}

describe("parseServices", () => {
  it("fills every default of a profile in, from a name and the profile alone", () => {
    for (const profile of PROFILE_NAMES) {
      const { storage, monitoring, logs, samples, backup, warnings } = parseServices({ ...LEAST, profile });
      const { masters, workers } = PROFILES[profile];
      deepEqual(monitoring, {
        ...MONITORING_DEFAULTS[profile],
        retentionDays: 15,
        enabled: true,
        grafana: true,
        metricsServer: true,
        receivers: {},
        maxNodes: masters.max + workers.max,
      });
      deepEqual(logs, { ...LOGS_DEFAULTS[profile], retentionDays: 14, enabled: true, store: "loki" });
      equal(storage.defaultClass, "local-path");
      deepEqual([samples.webApp, samples.mysql.enabled, backup, warnings], [false, false, undefined, []]);
    }
  });

  it("gives the same as parseCluster for the same sections, frozen", () => {
    const sections = {
      storage: STORAGE_OUTSIDE,
      monitoring: { retentionDays: 7, receivers: { webhook: { urlSecret: "hook" } } },
      logs: { s3: { ...S3, url: "https://s3.example.com/" } },
      samples: { nginxHa: true, mysql: { enabled: true, engine: "mariadb" } },
      backup: { s3: S3, schedule: "0 1 * * *" },
    };
    const services = parseServices({ name: "test", profile: "small", ...sections });
    const { storage, monitoring, logs, samples, backup } = parseCluster(goodConfig(sections));
    deepEqual(services, { storage, monitoring, logs, samples, backup, warnings: [] });
    ok(Object.isFrozen(services.monitoring.receivers));
    deepEqual([...secretNames(services).keys()], ["cephKey", "hook", "s3Key", "s3Secret"]);
  });

  it("applies rules across sections, and warns", () => {
    equal(
      said({ ...LEAST, logs: { store: "victorialogs", s3: S3 }, monitoring: { receivers: { webhook: {} } } }),
      "services has 2 problems:\n" +
        "- monitoring.receivers.webhook.urlSecret: is missing\n" +
        "  fix: add it: Name of the secret config key that holds its URL.\n" +
        '- logs.s3: "kept" is not used by VictoriaLogs\n' +
        "  fix: write logs.store: loki, or delete it",
    );
    const { warnings } = parseServices({ ...LEAST, backup: { s3: { ...S3, url: "http://10.0.0.1" } } });
    deepEqual(
      warnings.map(({ path }) => path),
      ["backup.s3.url"],
    );
  });

  it("refuses other sections, and lists its own", () => {
    equal(
      said({ ...LEAST, hosts: [] }),
      "services has 1 problem:\n" +
        "- hosts: a list of 0 is under an unknown key\n" +
        "  fix: delete it, or use one of name, profile, storage, monitoring, logs, samples, backup, versions",
    );
    equal(
      said(undefined),
      "services has 1 problem:\n- services: is missing\n  fix: add it: see docs/config.md",
    );
    throws(() => parseServices({ name: "office", profile: "tiny" }), ConfigError);
  });
});

describe("names of secrets", () => {
  it("stand at keys that end in Secret, by which secretNames finds them", () => {
    const naming = configTable().match(/^\| `[^`]+` .* Name of the secret config key/gm) ?? [];
    deepEqual(
      naming.map((row) => /`([^`]+)`/.exec(row)?.[1] ?? "").filter((key) => !key.endsWith("Secret")),
      // Not a service's: the ssh key is read before anything else.
      ["ssh.privateKey"],
    );
  });
});
