import { strict as assert } from "node:assert";
import { MEMBERS } from "../../../../lab/hostCommands";
import { upWithPackage } from "../../support/changedPackage";
import { assertApiServersStartedInTurn, uptime } from "../../support/apiServers";
import { EXTERNAL, MASTERS, withCluster } from "../../support/cluster";
import { lab, progress, runOn, up } from "../../support/lab";
import { ApiProbe, textOf } from "../../../../lab/probes/apiProbe";

const WORKERS = ["w1", "w2", "w3"];

/** One restart of a host's unit, in seconds since the machine's start, which all hosts of the lab share. */
interface Restart {
  readonly host: string;
  readonly stopped: number;
  readonly ready: number;
}

/** The latest restart of a unit on each host, by systemd's own times, the earliest first. */
async function restarts(unit: string, hosts: readonly string[]): Promise<Restart[]> {
  const moment = async (host: string, property: string) =>
    Number(await runOn(host, `systemctl show --value -p ${property}TimestampMonotonic ${unit}`)) / 1e6;
  const all = hosts.map(async (host) => ({
    host,
    stopped: await moment(host, "ActiveExit"),
    ready: await moment(host, "ActiveEnter"),
  }));
  return (await Promise.all(all)).sort((a, b) => a.stopped - b.stopped);
}

/** Fails unless the unit was restarted on all hosts after this moment, each time after it was ready on the host before. */
async function assertOneByOne(unit: string, hosts: readonly string[], since: number): Promise<void> {
  const all = await restarts(unit, hosts);
  const times = all.map(({ host, stopped, ready }) => `${host} ${stopped.toFixed(1)} to ${ready.toFixed(1)}`);
  progress.say(`${unit}: ${times.join(", ")}`);
  for (const [i, { host, stopped }] of all.entries()) {
    assert(stopped > since, `${unit} of ${host} was not restarted`);
    const before = all[i - 1];
    assert(!before || stopped > before.ready, `${unit} restarted at once: ${times.join(", ")}`);
  }
}

describe("an update of the package that changes containerd, kubelet and etcd", () => {
  withCluster(EXTERNAL);
  let since: number;
  before(async () => {
    since = await uptime();
  });

  it("goes from host to host, while the API answers", async () => {
    const probe = await ApiProbe.start(lab);
    await upWithPackage([
      {
        file: "components/resources/node/files.ts",
        from: 'stats_collect_period = "10s"',
        to: 'stats_collect_period = "11s"',
      },
      {
        file: "components/resources/node/files.ts",
        from: "StartLimitInterval=0",
        to: "StartLimitInterval=0\n# changed",
      },
      {
        file: "components/resources/controlplane/apiFiles.ts",
        from: '"/version", "/metrics"',
        to: '"/version"',
      },
      { file: "components/resources/etcd/config.ts", from: "RestartSec=1", to: "RestartSec=2" },
    ]);
    const answers = await probe.stop();
    progress.say(`API: ${textOf(answers)}`);
    assert(answers.answers > 10, "the client got no answers at all");
  });

  it("never restarts two masters, two workers of a small cluster or two members of etcd at once", async () => {
    for (const unit of ["containerd", "kubelet"]) {
      await assertOneByOne(unit, MASTERS, since);
      await assertOneByOne(unit, WORKERS, since);
    }
    await assertOneByOne("etcd", MEMBERS, since);
  });

  it("starts the masters' API servers anew with their new files, one after the other", async () => {
    await assertApiServersStartedInTurn(since);
  });

  it("is undone the same way", async () => {
    const changed = await uptime();
    await up();
    await assertOneByOne("containerd", MASTERS, changed);
  });
});
