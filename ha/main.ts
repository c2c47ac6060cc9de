#!/usr/bin/env node
// First, as loading the other files may crash too.
import { doWithoutSsh } from "./shared/crashes";
import { Command } from "commander";
import { RELEASE } from "../components/release";
import { addAdopt } from "./adopt/adopt";
import { addBackup } from "./backup/backup";
import { addCharts } from "./charts/charts";
import { addCheck } from "./check/check";
import { addDrift } from "./drift/drift";
import { addDrill } from "./drill/drill";
import { messageOf } from "./shared/errors";
import { addEtcd } from "./etcd/etcd";
import { addHealth } from "./health/health";
import { addInit } from "./init/init";
import { addKubeconfig } from "./access/kubeconfig";
import { addPin } from "./pin/pin";
import { addPlan } from "./plan/plan";
import { addReboot } from "./reboot/reboot";
import { addRebuild } from "./restore/rebuild";
import { addRepair } from "./repair/repair";
import { addRestore } from "./restore/restore";

const program = new Command("ha")
  .description("Check, back up, restore and repair the Kubernetes cluster of a Pulumi stack")
  .version(RELEASE, "-V, --version", "print the version of ha-kubernetes")
  .option("-s, --stack <name>", "stack of the cluster; default: the selected stack")
  .option("--config-file <file>", "config file of that stack; default: Pulumi.STACK.yaml")
  .configureHelp({ showGlobalOptions: true })
  // Commander would exit with 1 after a wrong command line, which here means "warnings".
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 3))
  .hook("preSubcommand", (_, command) => {
    if (command.name() === "plan") doWithoutSsh();
  })
  .addHelpText(
    "after",
    `
Run it in the directory of Pulumi.yaml, where "pulumi up" runs too: hosts and keys are read from the stack's outputs and config.
Exit codes: 0 fine, 1 warnings, 2 broken, 3 unknown.

Examples:
  $ ha health
  $ ha --stack prod etcd status`,
  );

addInit(program);
addCheck(program);
addPlan(program);
addKubeconfig(program);
addHealth(program);
addDrift(program);
addEtcd(program);
addBackup(program);
addRestore(program);
addRebuild(program);
addRepair(program);
addReboot(program);
addDrill(program);
addAdopt(program);
addCharts(program);
addPin(program);

program.parseAsync().catch((error: unknown) => {
  process.stderr.write(`ha: ${messageOf(error)}\n`);
  if (process.exitCode !== 2) process.exitCode = 3;
});
