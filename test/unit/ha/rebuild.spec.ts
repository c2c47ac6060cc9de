import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import type { RunOptions } from "../../../components/host/remote";
import { noteChoice, refuseHostsInUse, snapshotChoice } from "../../../ha/restore/rebuildHosts";
import { TestHost } from "../host/testHost";
import { HOSTS } from "./exampleHosts";

const NOTES = "/var/lib/ha-kubernetes";
const NAME = "20261218T040000Z-m2";

describe("ha rebuild", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  const remote = {
    host: HOSTS[0]!,
    async run(command: string, { input = "" }: RunOptions = {}): Promise<string> {
      const given = typeof input === "string" ? input : await text(input);
      const { status, stdout, stderr } = await host.inside(["bash", "-c", command], given);
      if (status !== 0) throw new Error(`exit code ${status}: ${stderr}`);
      return stdout.trim();
    },
  };

  it("takes a file only if its checksum fits", async () => {
    const file = host.at("snapshot.db");
    const whole = Buffer.concat([Buffer.from("data"), createHash("sha256").update("data").digest()]);
    await writeFile(file, whole);
    assert.deepEqual(await snapshotChoice(file, false), { file, size: 36 });
    for (const damaged of [whole.subarray(1), Buffer.concat([whole, whole]), ""]) {
      await writeFile(file, damaged);
      await assert.rejects(snapshotChoice(file, true), /not a whole snapshot/);
    }
  });

  it("takes a snapshot's name only with a remote store, and no other word", async () => {
    assert.deepEqual(await snapshotChoice(NAME, true), { name: NAME });
    await assert.rejects(snapshotChoice(NAME, false), /no remote store/);
    for (const word of ["nothing", "/root/missing.db", `${NAME}.db`, `${NAME}; true`])
      await assert.rejects(snapshotChoice(word, true), /neither a file nor the name/);
  });

  it("refuses a host with etcd's data, and a control plane node that was not reinstalled", async () => {
    await refuseHostsInUse([remote]);
    host.write(`${NOTES}/built`, "");
    await assert.rejects(refuseHostsInUse([remote]), /not reinstalled: e1;.* Next: ha restore/);
    host.write("/var/lib/etcd/member/wal/0.wal", "");
    await assert.rejects(refuseHostsInUse([remote]), /still has data on e1;/);
  });

  it("gives stacked etcd the last choice, and a file that only root can read", async () => {
    await noteChoice([remote], "stacked", { name: NAME });
    assert.equal(host.read(`${NOTES}/begin-with`), `${NAME}\n`);
    host.write("/var/snapshot.db", "data");
    const file = host.at("/var/snapshot.db");
    await assert.rejects(noteChoice([remote], "stacked", { file, size: 5 }), "a copy that was cut off");
    await noteChoice([remote], "stacked", { file, size: 4 });
    const copy = host.read(`${NOTES}/begin-with`).trim();
    assert.equal(host.read(copy), "data");
    assert.equal(statSync(host.at(copy)).mode & 0o777, 0o600);
  });

  it("keeps external etcd from starting empty, even after --empty", async () => {
    const mayStart = () =>
      host.run({
        phase: "etcd_has_its_data",
        shell: ["install-backup.sh", "etcd.sh"].map((file) => `resources/etcd/scripts/${file}`),
        variables: { BACKUP_STORE: "" },
      });
    await noteChoice([remote], "external", "empty");
    await noteChoice([remote], "external", { name: NAME });
    assert.match((await mayStart()).stderr, /etcd's data is gone/);
    await noteChoice([remote], "external", "empty");
    assert.equal((await mayStart()).status, 0);
    assert(!existsSync(host.at(`${NOTES}/etcd-served`)));
  });
});
