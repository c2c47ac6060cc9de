import { deepEqual, equal, match } from "node:assert/strict";
import { parseCluster } from "../../../components/spec/parse";
import { goodConfig, problemsOf, refusedKeys } from "./configs";
import { hostKeyOf } from "./hostKeys";

const STORE = { address: "192.168.20.5", user: "backup", hostKey: hostKeyOf("far"), privateKeySecret: "key" };

const GROUPS = {
  "storage.localPath": (keys: object) => goodConfig({ storage: { localPath: keys } }),
  "etcd.backup.ssh": (keys: object) =>
    goodConfig({ etcd: { backup: { ssh: { ...STORE, ...keys }, passwordSecret: "password" } } }),
};

describe("`directory`, and its older name `folder`", () => {
  for (const [group, config] of Object.entries(GROUPS)) {
    it(`give the same cluster in ${group}`, () => {
      const older = parseCluster(config({ folder: "/data/a" }));
      match(JSON.stringify(older), /"folder":"\/data\/a"/);
      deepEqual(parseCluster(config({ directory: " /data/a" })), older);
      deepEqual(parseCluster(config({ directory: "/data/a", folder: "/data/a" })), older);
    });

    it(`must not differ in ${group}`, () => {
      deepEqual(refusedKeys(config({ directory: "/data/a", folder: "/data/b" })), [`${group}.folder`]);
    });

    it(`are refused under the name that was typed in ${group}`, () => {
      for (const key of ["directory", "folder"]) {
        const [problem, , ...others] = problemsOf(config({ [key]: "data" }));
        match(problem ?? "", new RegExp(`^${group}.${key}: .* absolute`));
        equal(others.length, 0);
      }
    });
  }

  it("are missed in a remote store, together with its other faults", () => {
    deepEqual(refusedKeys(GROUPS["etcd.backup.ssh"]({ port: "high" })), [
      "etcd.backup.ssh.port",
      "etcd.backup.ssh.directory",
    ]);
  });
});
