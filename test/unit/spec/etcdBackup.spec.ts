import { deepEqual, equal } from "node:assert/strict";
import { parseCluster } from "../../../components/spec/parse";
import { FAR_STORE, goodConfig, problemsOf, refusedKeys, warningsOf } from "./configs";
import { hostKeyOf } from "./hostKeys";

const withBackup = (backup: Record<string, unknown>) => goodConfig({ etcd: { backup } });

const SSH = {
  address: "192.168.20.5",
  user: "backup",
  folder: "/srv/etcd",
  hostKey: hostKeyOf("far"),
  privateKeySecret: "etcdBackupKey",
};

describe("etcd's backup in the config", () => {
  it("can be turned off, which is warned of", () => {
    const config = withBackup({ enabled: false });
    equal(parseCluster(config).etcd.backup, undefined);
    deepEqual(warningsOf(config), [
      "etcd.backup.enabled: false leaves the cluster without a copy of etcd: the loss of most members' disks is the loss of the cluster",
      "fix: delete the line",
    ]);
  });

  it("keeps copies in a folder of another host", () => {
    deepEqual(parseCluster(withBackup({ ssh: SSH, passwordSecret: "password" })).etcd.backup?.store, {
      ssh: { ...SSH, port: 22 },
      passwordSecret: "password",
    });
  });

  it("is refused with all that is wrong", () => {
    const paths = refusedKeys(withBackup({ everyMinutes: 45, ssh: SSH, s3: FAR_STORE.s3 }));
    deepEqual(paths, ["etcd.backup.everyMinutes", "etcd.backup.ssh", "etcd.backup.passwordSecret"]);
  });

  for (const minutes of [10, 12, 15, 20, 30, 60, 120, 180, 240, 360, 480, 720, 1440])
    it(`can be taken every ${minutes} minutes`, () => {
      deepEqual(problemsOf(withBackup({ ...FAR_STORE, everyMinutes: minutes })), []);
    });
});
