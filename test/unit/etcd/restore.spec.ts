import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { freePort } from "../../plugins/support/sshd";
import { TestHost } from "../host/testHost";
import { labTool } from "../support/tools";

/** A line of the CA in the snapshot, and of another cluster's CA. */
const CA = "MIIBthisLineStandsInTheConfigMapOfEachNamespace/+aaaaaaaaaaaaaaa";
const FOREIGN = "MIIBthisLineIsOfAnotherCluster/+aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";

describe("a member of etcd that goes back to a snapshot", function () {
  this.timeout(60_000);
  let tools: string;
  let snapshot: Buffer;
  let data: string;
  let host: TestHost;

  before(async function () {
    tools = dirname(labTool(this, "etcd", "etcdutl"));
    data = mkdtempSync(join(tmpdir(), "ha-kubernetes-etcd-"));
    snapshot = await runMember(tools, data);
  });
  after(() => data && rmSync(data, { recursive: true }));
  TestHost.each((made) => {
    host = made;
    for (const name of ["etcd", "etcdctl", "etcdutl"]) host.fake(name, `exec ${tools}/${name} "$@"`);
    host.write("/var/lib/ha-kubernetes/cluster", "ours\n");
    host.write("/var/snapshot.db", "");
    writeFileSync(host.at("/var/snapshot.db"), snapshot);
  });

  const phase = (name: string, parameters: Record<string, string> = {}, before = "") =>
    host.run(
      {
        phase: `member_stop() { :; }; member_start() { :; }; member_owner() { echo root:root; }\n${before}\nphase_${name}`,
        shell: [
          "resources/etcd/scripts/snapshot.sh",
          "resources/etcd/scripts/identity.sh",
          "resources/etcd/scripts/restore.sh",
        ],
      },
      Object.entries({ file: "/var/snapshot.db", ...parameters }).map(([key, value]) => `${key}=${value}`),
    );
  const refused = async (parameters: Record<string, string>, words: RegExp) => {
    const { status, stderr } = await phase("restore_check", parameters);
    assert.equal(status, 70, stderr);
    assert.match(stderr, words);
  };
  /** Saves the member's data, and returns what the check of the saved file prints. */
  const saved = async (parameters: Record<string, string> = {}, before = "") => {
    const save = await phase("restore_save", parameters, before);
    assert.equal(save.status, 0, save.stderr);
    const [, file = ""] = /^file=(.*)$/m.exec(save.stdout) ?? [];
    const check = await phase("restore_check", { file, ca: CA });
    assert.equal(check.status, 0, check.stderr);
    return check.stdout;
  };
  const change = (edit: (bytes: Buffer) => Buffer) =>
    writeFileSync(host.at("/var/snapshot.db"), edit(Buffer.from(snapshot)));

  it("accepts a complete snapshot of its own cluster, and prints its revision and number of keys", async () => {
    const { status, stdout, stderr } = await phase("restore_check", { ca: CA });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^revision=4\nkeys=3\nsize=\d+$/m);
  });

  it("refuses a cut one, a damaged one and an empty one", async () => {
    change((bytes) => bytes.subarray(0, 10_000));
    await refused({ ca: CA }, /is damaged or cut/);
    change((bytes) => bytes.fill(1, 9_000, 9_001));
    await refused({ ca: CA }, /is damaged or cut/);
    change(() => Buffer.alloc(0));
    await refused({ ca: CA }, /is damaged or cut/);
  });

  it("refuses one of another cluster", () => refused({ ca: FOREIGN }, /belongs to another cluster/));

  it("refuses one of a newer etcd", async () => {
    change((bytes) => {
      const data = bytes.subarray(0, -32);
      for (let at = data.indexOf("3.6.0"); at >= 0; at = data.indexOf("3.6.0", at + 1))
        data.write("3.7.0", at);
      return Buffer.concat([data, createHash("sha256").update(data).digest()]);
    });
    await refused({ ca: CA }, /made by etcd 3\.7, this host has 3\.6/);
  });

  const restore = async (token: string, swap = "") => {
    const members = "h1=https://192.0.2.1:2380";
    for (const [name, before] of [["restore_prepare"], ["restore_swap", swap]] as const) {
      const { status, stderr } = await phase(
        name,
        { members, token, name: "S-e1", revision: "4", bump: "1000" },
        before,
      );
      if (status !== 0) return stderr;
    }
    return "";
  };
  const aside = () => readdirSync(host.at("/var/lib/etcd/before-restore"));
  const revision = () => {
    const args = ["snapshot", "status", host.at("/var/lib/etcd/member/snap/db"), "-w", "json"];
    return (
      JSON.parse(spawnSync(join(tools, "etcdutl"), args, { encoding: "utf8" }).stdout) as { revision: number }
    ).revision;
  };

  it("has the snapshot's data afterwards, at a later revision, and its old data aside", async () => {
    host.write("/var/lib/etcd/member/old", "old");
    assert.equal(await restore("one"), "");
    assert.equal(revision(), 1004);
    assert.equal(host.read(`/var/lib/etcd/before-restore/${aside()[0]}/old`), "old");
  });

  it("keeps the old data if the first restore was killed before or after it had moved that", async () => {
    host.write("/var/lib/etcd/member/old", "old");
    assert.match(await restore("one", "mv() { exit 9; }"), /failed at/);
    assert.equal(host.read("/var/lib/etcd/member/old"), "old");
    assert.match(await restore("two", "put_file() { [ $1 != $RESTORE_UNUSED ] || exit 9; }"), /failed at/);
    assert.equal(await restore("three"), "");
    assert.equal(await restore("four"), "");
    assert.deepEqual(aside().length, 1);
    assert.equal(host.read(`/var/lib/etcd/before-restore/${aside()[0]}/old`), "old");
    assert.equal(revision(), 1004);
  });

  it("refuses the data of another restore", async () => {
    await phase("restore_prepare", {
      members: "h1=https://192.0.2.1:2380",
      token: "one",
      revision: "4",
      bump: "1000",
    });
    const { status, stderr } = await phase("restore_swap", { token: "two" });
    assert.equal(status, 70);
    assert.match(stderr, /another restore ran meanwhile/);
  });

  const own = () =>
    cpSync(join(data, "data", "member"), host.at("/var/lib/etcd/member"), { recursive: true });

  it("reports the state of its data", async () => {
    const facts = async () => (await phase("restore_survey")).stdout;
    assert.match(
      await facts(),
      /^data=none\nquorum=\nrevision=\nkeys=\nrestored=\nunused=\nstarted=\nsnapshots=\[\]$/m,
    );
    own();
    for (const name of ["a", "b"])
      host.write(`/var/lib/ha-kubernetes/etcd-backups/${name}.json`, `{"name":"${name}"}\n`);
    assert.match(
      await facts(),
      /^data=stopped\nquorum=\nrevision=\d+\nkeys=\d\n.*\n.*\n.*\nsnapshots=\[\{"name":"."\},\{"name":"."\}\]$/m,
    );
  });

  it("saves its data while it is stopped, with writes that are only in its log, and does not change it", async () => {
    own();
    assert.match(await saved(), /^revision=[56]\nkeys=[45]$/m);
    for (const path of readdirSync(join(data, "data", "member"), { recursive: true, encoding: "utf8" }))
      if (/\.(wal|snap)$|db$/.test(path))
        assert(
          readFileSync(join(data, "data", "member", path)).equals(
            readFileSync(host.at(`/var/lib/etcd/member/${path}`)),
          ),
          path,
        );
  });

  it("saves its data while it runs, on a host that has never been restored", async () => {
    own();
    const [client, peer] = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`);
    const running = `setpriv --pdeathsig KILL etcd --data-dir /var/lib/etcd --force-new-cluster --listen-peer-urls ${peer} \\
      --listen-client-urls ${client} --advertise-client-urls ${client} 3>&- 4>&- 9>&- &
      member_ctl() { etcdctl --endpoints ${client} "$@"; }
      retry 30 0.2 member_ctl endpoint health`;
    assert.match(await saved({ living: "true" }, running), /^keys=[45]$/m);
  });

  it("saves the data of a restore that was killed before etcd started", async () => {
    assert.equal(await restore("one"), "");
    assert.match((await phase("restore_survey")).stdout, /^unused=one S-e1\nstarted=$/m);
    assert.match(await saved(), /^revision=1004$/m);
  });

  it("notes a start by a boot of its host after a killed restore, and keeps that data in the next restore", async () => {
    assert.equal(await restore("one"), "");
    writeFileSync(host.at("/var/lib/etcd/member/wal/later"), "written since");
    assert.match((await phase("restore_survey")).stdout, /^unused=\nstarted=one S-e1$/m);
    assert.equal(await restore("two"), "");
    assert.equal(host.read(`/var/lib/etcd/before-restore/${aside()[0]}/wal/later`), "written since");
  });

  it("saves the data that a restore has set aside, and refuses a missing folder", async () => {
    own();
    assert.equal(await restore("one"), "");
    const { status, stdout, stderr } = await phase("restore_save", { aside: aside()[0] ?? "" });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^file=/m);
    const refusal = await phase("restore_save", { aside: "20260101T000000Z" });
    assert.equal(refusal.status, 70);
    assert.match(refusal.stderr, /there is no data in .*20260101T000000Z/);
  });

  it("refuses a second operator, and names the first one", async () => {
    host.write("/run/lock/ha-kubernetes-restore.lock", "ann@desk, since 2026-12-18T04:00:00+00:00\n");
    const held = 'exec 7>>"$RESTORE_LOCK"; flock -n 7';
    const { status, stderr } = await phase("restore_lock", { by: "bob@desk" }, held);
    assert.equal(status, 70);
    assert.match(stderr, /another ha restore runs: ann@desk, since/);
    assert.equal((await phase("restore_lock", { by: "bob@desk" })).status, 0);
  });

  it("keeps the last two of the folders with old data", async () => {
    for (const time of ["20261216T000000Z", "20261217T000000Z", "20261218T000000Z"])
      host.write(`/var/lib/etcd/before-restore/${time}/old`, "old");
    assert.equal((await phase("restore_forget")).status, 0);
    assert.deepEqual(aside(), ["20261217T000000Z", "20261218T000000Z"]);
  });
});

/**
 * Runs a real etcd that holds the CA as Kubernetes does; gives a snapshot with three keys at revision 4. Its data stays in the folder
 * `data`, as a loss of power leaves it right after two more writes.
 */
async function runMember(tools: string, folder: string): Promise<Buffer> {
  const [client, peer] = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`);
  assert(client && peer);
  const etcd = spawn(join(tools, "etcd"), [
    ...["--data-dir", join(folder, "data"), "--name", "a", "--initial-cluster", `a=${peer}`],
    ...["--listen-client-urls", client, "--advertise-client-urls", client],
    ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
  ]);
  const ctl = (...args: string[]) => {
    const { status, stderr } = spawnSync(
      join(tools, "etcdctl"),
      ["--endpoints", client, "--dial-timeout=60s", "--command-timeout=60s", ...args],
      {
        encoding: "utf8",
      },
    );
    assert.equal(status, 0, stderr);
  };
  try {
    ctl("put", "/registry/configmaps/default/kube-root-ca.crt", `certificate:\n${CA}\n`);
    ctl("put", "/registry/a", "1");
    ctl("put", "/registry/b", "1");
    ctl("snapshot", "save", join(folder, "snapshot.db"));
    // etcd writes the last entry of its log to the database only with the next one.
    ctl("put", "/registry/c", "1");
    ctl("put", "/registry/d", "1");
    return readFileSync(join(folder, "snapshot.db"));
  } finally {
    const ended = new Promise((resolve) => etcd.once("close", resolve));
    etcd.kill("SIGKILL");
    await ended;
  }
}
