/**
 * Run by build.sh, in the compiled package. Programs can import any of its files, so each module that has moved gets a file under
 * its old path that forwards to it.
 */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";

/** Directories by their old names. */
const DIRECTORIES: Readonly<Record<string, string>> = {
  backup: "addons/backup",
  checks: "resources/checks",
  controlplane: "resources/controlplane",
  etcd: "resources/etcd",
  hostCheck: "resources/hostCheck",
  loadbalancer: "resources/loadbalancer",
  logs: "addons/logs",
  monitoring: "addons/monitoring",
  network: "addons/network",
  node: "resources/node",
  pki: "resources/pki",
  samples: "addons/samples",
  storage: "addons/storage",
  workers: "resources/workers",
};

/** Single modules by their old paths. */
const MODULES: Readonly<Record<string, string>> = {
  "backup/store": "addons/backup/storageLocation",
  "controlplane/hostRemoval": "resources/change/hostRemoval",
  "controlplane/memberSteps": "plan/members",
  "controlplane/previewHosts": "stack/preview",
  "controlplane/unreachableHosts": "stack/unreachableHosts",
  "deprecated/index": "compat/index",
  "deprecated/profiles": "compat/profiles",
  "monitoring/backupDashboard": "addons/monitoring/dashboards/backups",
  "monitoring/dashboards": "addons/monitoring/dashboards/index",
  "monitoring/namespace": "objects/namespace",
  "rolling/engineReporter": "resources/change/engineReporter",
  "rolling/lock": "steps/lock",
  "rolling/lockOfUp": "resources/change/lockOfUp",
  "rolling/preview": "stack/preview",
  "rolling/reporter": "steps/reporter",
  "rolling/rollingChange": "resources/change/rollingChange",
  "spec/builtWith": "spec/record/builtWith",
  "spec/capacity": "spec/hosts/capacity",
  "spec/hostKey": "spec/validators/hostKey",
  "spec/names": "spec/validators/names",
};

const components = join(__dirname, "..");

function forward(old: string, now: string): void {
  // Fails the build if the module has moved again.
  require.resolve(join(components, `${now}.js`));
  const target = JSON.stringify(`./${relative(dirname(old), now)}`);
  const write = (ending: string, text: string): void =>
    writeFileSync(join(components, old + ending), `${text}\n`, { flag: "wx" });
  mkdirSync(join(components, dirname(old)), { recursive: true });
  write(".js", `module.exports = require(${target});`);
  write(".d.ts", `export * from ${target};`);
}

for (const [old, now] of Object.entries(DIRECTORIES))
  for (const file of readdirSync(join(components, now), { recursive: true, encoding: "utf8" }))
    if (file.endsWith(".js")) forward(join(old, file.slice(0, -3)), join(now, file.slice(0, -3)));
for (const [old, now] of Object.entries(MODULES)) forward(old, now);
