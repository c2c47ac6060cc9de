import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { randomInt, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RemoteError } from "../../../components/host/remote";
import { retry } from "../../../components/host/retry";
import { Etcd } from "../../../components/observe/etcd";
import { Hosts } from "../../../components/observe/hosts";
import { providersOf } from "../../../components/observe/providers";
import { need } from "../support/programs";
import { labTool } from "../support/tools";
import { hostWithoutSsh, makeCertificate, runHere } from "./support";

describe("the client of etcd, with three real members, of which the config lacks e3", () => {
  // The port is fixed, so each member has an address of its own.
  const network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  const all = [1, 2, 3].map((n) => hostWithoutSsh(`e${n}`, "etcd", { address: `${network}.${n}` }));
  const hosts = new Hosts({ topology: "external", hosts: all.slice(0, 2) });
  const etcd = new Etcd(hosts);
  const processes: ChildProcess[] = [];
  let [folder, off, cutOff] = ["", "", ""];

  const kill = async (child: ChildProcess): Promise<unknown> =>
    child.exitCode === null && child.signalCode === null && child.kill("SIGKILL") && once(child, "close");
  const shows = (expected: string): Promise<void> =>
    retry(
      60,
      async () => {
        const members = await etcd.members();
        assert.equal(members.map(({ name, healthy }) => `${healthy ? "" : "!"}${name}`).join(" "), expected);
      },
      100,
    );

  before(async function () {
    need(this, "openssl", "curl");
    const program = labTool(this, "etcd", "etcd");
    folder = mkdtempSync(join(tmpdir(), "ha-kubernetes-test-"));
    const pem = makeCertificate(all.map(({ address }) => address));
    for (const file of ["ca.crt", "admin.crt"])
      writeFileSync(join(folder, file), new X509Certificate(pem).toString());
    writeFileSync(join(folder, "admin.key"), pem);
    for (const { name, address } of all) {
      const flags = [
        `--name=${name}`,
        `--data-dir=${join(folder, name)}`,
        ...["listen", "advertise"].map((verb) => `--${verb}-client-urls=https://${address}:2379`),
        ...["listen", "initial-advertise"].map((verb) => `--${verb}-peer-urls=http://${address}:2380`),
        `--initial-cluster=${all.map((one) => `${one.name}=http://${one.address}:2380`).join()}`,
        ...["cert", "trusted-ca"].map((file) => `--${file}-file=${join(folder, "ca.crt")}`),
        `--key-file=${join(folder, "admin.key")}`,
        "--client-cert-auth",
        "--unsafe-no-fsync",
      ];
      processes.push(spawn(program, flags, { stdio: "ignore" }));
    }
    for (const remote of hosts.all)
      remote.run = async (command) => {
        if (remote.host.name === cutOff && command.includes("curl "))
          throw new RemoteError(cutOff, 28, "curl: (28) Connection timed out");
        if (remote.host.name === off) throw new RemoteError(off, undefined, "");
        return command.startsWith("systemctl")
          ? "running"
          : runHere(command.replaceAll("/etc/etcd/pki", folder));
      };
    await shows("e1 e2 e3");
  });
  after(async () => {
    for (const child of processes) await kill(child);
    if (folder !== "") rmSync(folder, { recursive: true, force: true });
  });

  it("tells the size of the database", async () => {
    const bytes = await etcd.largestDatabase();
    assert(bytes >= 4096 && bytes < 2 ** 20, String(bytes));
  });

  it("knows the leader, and hands the leadership to another member", async () => {
    const members = await etcd.members();
    const [from, to] = [members.find(({ leads }) => leads)!, members.find(({ leads }) => !leads)!];
    await etcd.moveLeader(from, to);
    await retry(
      10,
      async () =>
        assert.deepEqual(
          (await etcd.members()).filter(({ leads }) => leads),
          [{ ...to, leads: true }],
        ),
      100,
    );
  });

  it("gives etcd's own words for a refusal", async () => {
    const [first] = await etcd.members();
    await assert.rejects(etcd.remove({ ...first!, id: "1" }, first!), /etcd at .*: etcdserver: /);
  });

  it("calls from another host when its own has died", async () => {
    off = "e1";
    await shows("e1 e2 e3");
    off = "";
  });

  it("does not take all members for dead because one host can't reach them", async () => {
    cutOff = "e1";
    const providers = await providersOf("etcd", hosts, new Etcd(hosts));
    cutOff = "";
    assert.deepEqual(providers.slice(1), [{ name: "e2" }, { name: "e3" }]);
  });

  it("counts a dead member for the gate although the config lacks its host, and removes it", async () => {
    await kill(processes[2]!);
    await shows("e1 e2 !e3");
    assert.deepEqual(
      (await providersOf("etcd", hosts, etcd)).map(({ name, problem }) => problem ?? name),
      ["e1", "e2", "e3: its member is not healthy"],
    );
    const [first, , dead] = await etcd.members();
    await retry(30, () => etcd.remove(dead!, first!));
    await etcd.delete("/registry/masterleases/none", first!);
    await shows("e1 e2");
  });
});
