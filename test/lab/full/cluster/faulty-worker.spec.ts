import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { hostsOf } from "../../../../lab/labHosts";
import { engineOf, readState } from "../../../../lab/up";
import { writeStackConfig, type Config } from "../../../../lab/stackConfig";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { assertReportedWithin } from "../../support/eventLog";
import { disturbedUp } from "../../support/killedUp";
import { kubectl } from "../../support/kubectl";
import { editConfig, failingUp, lab, runOn, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";
import { startFakeServer, stopFakeServer } from "../../support/fakeArtifactServer";

const SHAPE = { ...EXTERNAL, workers: 4 };
const NEW = { name: "w4", address: "192.168.10.114" };

/** A fault of a new worker. */
interface Fault {
  title: string;
  /** Causes the fault on the host. */
  cause?: () => Promise<unknown>;
  /** Causes the fault in the config. */
  config?: (ssh: Record<string, unknown>) => void;
  /** Error that `up` must report. */
  error: RegExp;
  repair?: () => Promise<unknown>;
}

/** Installs a script on the new worker that runs instead of a command. */
async function fake(command: string, script: string): Promise<void> {
  await runOn(
    "w4",
    `cat >/usr/local/bin/${command} <<'END'\n#!/bin/bash\n${script}\nEND\nchmod 755 /usr/local/bin/${command}`,
  );
}

const FAULTS: Fault[] = [
  {
    title: "its port 10250 is in use",
    cause: () =>
      runOn("w4", "systemd-run --collect --unit=squatter socat TCP-LISTEN:10250,fork,reuseaddr EXEC:true"),
    error: /w4: port 10250 is in use by socat\. Likely cause: .*\. Next: stop it/,
    repair: () => runOn("w4", "systemctl stop squatter"),
  },
  {
    title: "swap is on and can't be switched off",
    cause: () => fake("swapon", "echo '/dev/vdb partition 1G 0B -2'"),
    error: /w4: swap is on: .*\. Likely cause: .*\. Next: switch it off/,
    repair: () => runOn("w4", "rm /usr/local/bin/swapon"),
  },
  {
    title: "its sudo wants a terminal",
    cause: () => runOn("w4", "echo 'Defaults requiretty' >/etc/sudoers.d/tty"),
    config: (ssh) => (ssh.user = "ops"),
    error: /w4: .*without a terminal\. Next: add 'Defaults:ops !requiretty'/,
    repair: () => runOn("w4", "rm /etc/sudoers.d/tty"),
  },
  {
    title: "its clock is ten minutes off",
    cause: () =>
      fake("date", 'if [ "$*" = +%s ]; then echo $(($(/bin/date +%s) + 600)); else exec /bin/date "$@"; fi'),
    error:
      /w4: the clock is (59|60)\ds off .*\. Likely cause: no time synchronisation runs\. Next: install chrony/,
    repair: () => runOn("w4", "rm /usr/local/bin/date"),
  },
  {
    title: "its disk is full",
    cause: () => runOn("w4", "mount -t tmpfs -o size=100m tmpfs /var/lib"),
    error: /w4: \/var\/lib has \d+ MiB free, 4096 MiB are needed\. Likely cause: .*\. Next: make room/,
    repair: () => runOn("w4", "umount /var/lib"),
  },
  {
    title: "another server answers its requests for artifacts",
    cause: () => startFakeServer("w4"),
    error:
      /w4: http.* has sha256 [0-9a-f]{64}, pinned is [0-9a-f]{64}\. Likely cause: .*\. Next: don't use it/,
    repair: () => stopFakeServer("w4"),
  },
  {
    title: "its host key differs from the pinned one",
    config: (ssh) =>
      (ssh.hostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGEESX2X9ToKnm2Ni6LYTgzYXl3opoGXEhmT8dxkBW6i"),
    error: /w4: .*another host key/,
  },
  {
    title: "its ssh user does not exist",
    config: (ssh) => (ssh.user = "nobody-there"),
    error: /w4: .*denies the login as nobody-there/,
  },
  {
    title: "its ssh user may not use sudo",
    cause: () =>
      runOn(
        "w4",
        "useradd -m plain && install -D -o plain -m 600 /root/.ssh/authorized_keys /home/plain/.ssh/authorized_keys && chown -R plain /home/plain/.ssh",
      ),
    config: (ssh) => (ssh.user = "plain"),
    error: /w4: the ssh user plain is not root and may not use sudo without a password\. Next: add/,
    repair: () => runOn("w4", "userdel -r plain 2>/dev/null; true"),
  },
];

function newHost(cluster: Config): Record<string, unknown> {
  const host = cluster.hosts.find(({ name }) => name === "w4");
  assert(host);
  return host.ssh;
}

/** Resets the lab's config, with a fourth worker in it. */
async function freshConfig(): Promise<void> {
  const state = await readState(lab);
  assert(state);
  await writeStackConfig(lab, SHAPE, state.tools.bundle, (await engineOf(lab)).configFile);
}

describe("a new worker with a fault", () => {
  withCluster(EXTERNAL);

  before(async () => {
    await hosts.wipe(lab, "w4");
    await hosts.keys(lab, ["w4"]);
    assert(hostsOf(SHAPE).some(({ address }) => address === NEW.address));
    await freshConfig();
  });

  it("is reported within a minute if the host is unreachable", async () => {
    const unreachable = /w4: no ssh connection to 192\.168\.10\.114: .*(EHOSTUNREACH|timed out)/i;
    assert.match(await failingUp(), unreachable);
    await assertReportedWithin(60, unreachable);
    await hosts.up(lab, [NEW]);
  });

  for (const fault of FAULTS) {
    it(`is reported within a minute if ${fault.title}`, async () => {
      await fault.cause?.();
      await freshConfig();
      await editConfig((cluster) => fault.config?.(newHost(cluster)));
      assert.match(await failingUp(), fault.error);
      await assertReportedWithin(60, fault.error);
      await fault.repair?.();
      assert.equal(
        await kubectl("get", "nodes", "-o", "name", "--no-headers").then((out) => out.split("\n").length),
        6,
      );
    });
  }

  it("joins by another `up` if the first was killed during the join; the ssh user has sudo", async () => {
    await freshConfig();
    await editConfig((cluster) => (newHost(cluster).user = "ops"));
    // By the host's log, as Pulumi's step begins with a wait for the lock.
    const joins = () =>
      eventually(300, () => runOn("w4", "grep -qx -e '-- join' /var/log/ha-kubernetes/apply.log"));
    assert(
      await disturbedUp(joins, ({ child }) => child.kill("SIGKILL")),
      "up ended before w4 began to join",
    );
    const { steps } = await up();
    const commands = steps.filter(({ type }) => type.startsWith("command:")).map(({ name }) => name);
    assert(
      commands.every((name) => name.includes("w4") || /-(check|network|remove|rolling-steps)$/.test(name)),
      `commands of other hosts: ${commands.join(", ")}`,
    );
    await eventually(30, async () =>
      assert.equal(
        await kubectl("get", "node", "w4", "-o", "jsonpath={.status.conditions[?(@.type=='Ready')].status}"),
        "True",
      ),
    );
  });

  it("is cleaned up when it is removed from the config", async () => {
    const state = await readState(lab);
    assert(state);
    await writeStackConfig(
      lab,
      { ...SHAPE, workers: 3 },
      state.tools.bundle,
      (await engineOf(lab)).configFile,
    );
    await up();
    assert.equal(await runOn("w4", "ls -d /etc/kubernetes /var/lib/ha-kubernetes 2>/dev/null; true"), "");
    await hosts.wipe(lab, "w4");
  });
});
