import { strict as assert } from "node:assert";
import { encryptionConfig } from "../../../components/resources/controlplane/apiFiles";
import { keysOf, requireFirstName } from "../../../ha/adopt/adopt";
import { initConfig } from "../../../components/resources/controlplane/kubeadm";
import { parseCluster } from "../../../components/spec/parse";
import { testCa } from "../loadbalancer/certificates";
import { goodConfig } from "../spec/configs";

describe("keysOf", () => {
  it("reads all keys from a master's files", async () => {
    const keysOfSecrets = [7, 8].map((byte) => Buffer.alloc(32, byte).toString("base64"));
    const keys = await keysOf((file) =>
      Promise.resolve(file === "ha/encryption.yaml" ? encryptionConfig(keysOfSecrets) : `text of ${file}`),
    );
    assert.deepEqual(keys, {
      clusterCa: { certPem: "text of pki/ca.crt", keyPem: "text of pki/ca.key" },
      frontProxyCa: { certPem: "text of pki/front-proxy-ca.crt", keyPem: "text of pki/front-proxy-ca.key" },
      etcdCa: { certPem: "text of pki/etcd/ca.crt", keyPem: "text of pki/etcd/ca.key" },
      serviceAccountKey: "text of pki/sa.key",
      encryptionKeys: keysOfSecrets,
      clusterId: "text of ha/cluster-id",
    });
  });

  it("takes only the CA that signs from a node that already trusts the next one", async () => {
    const [signs, next] = [testCa(), testCa()];
    const files: Record<string, string> = {
      "pki/ca.crt": signs.certPem + next.certPem,
      "ha/encryption.yaml": encryptionConfig(["a2V5"]),
    };
    const { clusterCa } = await keysOf((file) => Promise.resolve(files[file] ?? ""));
    assert.equal(clusterCa.certPem.trim(), signs.certPem.trim().replaceAll("\r", ""));
  });

  it("takes only a missing note for a cluster that has never replaced a key", async () => {
    const failing = (reason: string) =>
      keysOf((file) =>
        file === "ha/generations"
          ? Promise.reject(new Error(reason))
          : Promise.resolve(encryptionConfig(["a2V5"])),
      );
    assert.equal((await failing("cat: No such file or directory")).generations, undefined);
    await assert.rejects(failing("connection lost"), /connection lost/);
  });
});

describe("the name of an adopted cluster", () => {
  it("must be the one that it was built with", () => {
    const onHost = initConfig(parseCluster(goodConfig()));
    requireFirstName("test", onHost);
    assert.throws(() => requireFirstName("renamed", onHost), /write name: test/);
  });
});
