import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { valueOf } from "../../components/host/outputs";
import { program } from "./support/program";
import type { Written } from "./support/stacks";
import { secretIn } from "./support/wire";

const EARLIER = { backupRepositoryPassword: "of the bucket's copies" };
const S3 = {
  url: "https://s3.example.com",
  bucket: "backups",
  accessKeySecret: "id",
  secretKeySecret: "key",
};

/** Runs a stack whose last `up` had workload backups. @returns the password in the output and in the cluster */
async function passwordsWith(backup: object | undefined) {
  const change = (config: Written) => Object.assign(config, { backup, network: { cni: "kube-router" } });
  const { run, exports } = await program(
    "small",
    change,
    { id: "i", key: "k", other: "named" },
    EARLIER,
    false,
  );
  const output = exports.backupRepositoryPassword;
  assert.ok(output && (await pulumi.isSecret(output)));
  const secret = run.all.find(
    ({ name, type }) => name.endsWith("-backup-repository") && type.endsWith("Secret"),
  );
  return [await valueOf(output), secretIn(secret?.inputs["stringData"])];
}

describe("the password of the volumes' copies", () => {
  const password = EARLIER.backupRepositoryPassword;

  it("stays in the stack when the backup is turned off", async () => {
    assert.deepEqual(await passwordsWith(undefined), [password, undefined]);
  });

  it("is used again when the backup is turned on", async () => {
    assert.deepEqual(await passwordsWith({ s3: S3 }), [password, { "repository-password": password }]);
  });

  it("gives way to one that the config names", async () => {
    assert.deepEqual(await passwordsWith({ s3: S3, repositoryPasswordSecret: "other" }), [
      "named",
      { "repository-password": "named" },
    ]);
  });
});
