import assert from "node:assert/strict";
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { CANARY, record, type StackOutputs } from "./support/engine";
import { builtWith as recordOf, parseCluster, readRecord, RELEASE, type ClusterKeys } from "../../components";
import { testCa } from "../unit/loadbalancer/certificates";
import { need } from "../unit/support/programs";
import { program, runIndex } from "./support/program";
import { written, type Written } from "./support/stacks";
import { inClear, secretIn, text } from "./support/wire";

describe("program of a stack", () => {
  // In an empty folder, as the project's may have fetched charts.
  const project = process.cwd();
  let empty: string;
  before(() => process.chdir((empty = mkdtempSync(join(tmpdir(), "program-")))));
  after(() => {
    process.chdir(project);
    rmSync(empty, { recursive: true });
  });

  it("advises ha init for a stack without a cluster", async () => {
    pulumi.runtime.setAllConfig({});
    await assert.rejects(record(runIndex, true), /no key ha-kubernetes:cluster.* ha init /);
  });

  it("builds one cluster with the name in the config, and exports its endpoint and credentials", async () => {
    const { run, exports } = await program("small");
    assert.deepEqual(
      run.of("ha-kubernetes:index:HaCluster").map(({ name }) => name),
      ["dev"],
    );
    assert.equal(await value(exports.endpoint), "https://192.168.10.100:6443");
    assert.equal(await pulumi.isSecret(exports.kubeconfig), true);
    assert.equal(await pulumi.isSecret(exports.statsPassword), true);
  });

  it("exports its release", async () => {
    assert.equal(await value((await program("small")).exports.release), RELEASE);
  });

  it("gives a new cluster the Calico that upstream tests, and lets a running one keep its own", async () => {
    const calico = async (before?: StackOutputs) =>
      readRecord(await value((await program("small", undefined, {}, before)).exports.builtWith)).versions
        ?.calico;
    assert.equal(await calico(), "3.32.1");
    assert.equal(await calico({ builtWith: recordOf(parseCluster(written("small"))) }), "3.31.7");
  });

  it("takes the private key from the secret that the config names", async () => {
    const { run } = await program("medium", undefined, { sshPrivateKey: `${CANARY}-ssh` });
    for (const { name, inputs } of run.of("command:remote:Command")) {
      assert.ok(secretIn(inputs["connection"]), name);
      assert.ok(!JSON.stringify(inClear(inputs)).includes(CANARY), name);
    }
  });

  it("exports the access to its hosts as one secret", async () => {
    const { exports } = await program("medium", undefined, { sshPrivateKey: `${CANARY}-ssh` });
    assert.equal(await pulumi.isSecret(exports.access), true);
    const { hosts, checks, clusterId, ...access } = await value(exports.access);
    assert.deepEqual(access, {
      name: "medium",
      topology: "stacked",
      endpoint: { address: "192.168.10.100", port: 6443, dnsName: "k8s-api.example.com" },
      sshPrivateKey: `${CANARY}-ssh`,
      release: RELEASE,
    });
    assert.match(clusterId, /^[0-9a-f]{16}$/);
    const declared = written("medium").hosts.map(({ name }) => name);
    assert.deepEqual(new Set(hosts.map(({ name }) => name)), new Set(declared));
    assert.ok(hosts.every(({ ssh }) => ssh.hostKey.startsWith("ssh-ed25519 ")));
    assert.equal(checks["etcd"], "192.168.10.101,192.168.10.102,192.168.10.103");
  });

  describe("with a CA of the operator's own", () => {
    let own: Record<string, string>, other: Record<string, string>;
    before(function () {
      need(this, "openssl");
      const secrets = () => ({ etcdCaKey: `${CANARY} key`, etcdCaCert: testCa().certPem });
      [own, other] = [secrets(), secrets()];
    });

    /** Settings that a run with these secrets exports. */
    const builtWith = async (secrets?: Record<string, string>) =>
      value((await program("small", undefined, secrets)).exports.builtWith);
    const refused = async (before: Record<string, string>, secrets?: Record<string, string>) => {
      await assert.rejects(program("small", undefined, secrets, { builtWith: before }), (error: unknown) => {
        assert.ok(pulumi.RunError.isInstance(error));
        assert.match(
          error.message,
          /has 1 problem:\n- ha-kubernetes:etcdCaCert .* when the cluster was built/,
        );
        return true;
      });
    };

    it("generates only the other CAs", async () => {
      const { run } = await program("small", undefined, own);
      const made = run.of("tls:index/selfSignedCert:SelfSignedCert").map(({ name }) => name);
      assert.deepEqual(made.sort(), ["dev-metrics-server-ca", "dev-pki-ca", "dev-pki-front-proxy-ca"]);
    });

    it("refuses another CA, and none, while its cluster lives", async () => {
      const before = await builtWith(own);
      assert.ok(!JSON.stringify(before).includes(CANARY), "the export holds the key");
      await refused(before, other);
      // Without its key the certificate alone changes nothing.
      await refused(before, { etcdCaCert: own["etcdCaCert"]! });
      await program("small", undefined, own, { builtWith: before });
    });

    it("builds no cluster with a certificate whose key is missing, as it would get a generated CA for good", async () => {
      const certificate = { etcdCaCert: own["etcdCaCert"]! };
      await assert.rejects(
        program("small", undefined, certificate, {}, false),
        /config set --secret etcdCaKey/,
      );
      await program("small", undefined, certificate, { builtWith: await builtWith() });
    });

    it("refuses one for a living cluster that has generated its CAs", async () => {
      await refused(await builtWith(), own);
    });

    it("accepts any after the cluster was destroyed, and for a cluster that was built before CAs were recorded", async () => {
      await program("small", undefined, other, {});
      const earlier = recordOf(parseCluster(written("small")));
      await program("small", undefined, own, { builtWith: earlier });
    });

    it("gives a new cluster a random id, as other clusters may have this CA too", async () => {
      const shared = { clusterCaKey: own["etcdCaKey"]!, clusterCaCert: own["etcdCaCert"]! };
      const { exports } = await program("small", undefined, shared);
      assert.equal((await value(exports.access)).clusterId, "id-dev-pki-cluster-id");
    });
  });

  describe("with the keys of a living cluster", () => {
    let adoptedKeys: string;
    const serviceAccountKey = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
    before(function () {
      need(this, "openssl");
      const ca = () => ({ certPem: testCa().certPem, keyPem: `${CANARY} key` });
      const keys: ClusterKeys = {
        clusterCa: ca(),
        frontProxyCa: ca(),
        etcdCa: ca(),
        serviceAccountKey: serviceAccountKey.export({ type: "sec1", format: "pem" }).toString(),
        encryptionKeys: [`${CANARY} encryption`],
        clusterId: "id-of-the-living",
      };
      adoptedKeys = JSON.stringify(keys);
    });

    it("generates no keys, and gives these to the masters", async () => {
      const { run } = await program("small", undefined, { adoptedKeys });
      const made = run.of("tls:index/selfSignedCert:SelfSignedCert").map(({ name }) => name);
      assert.deepEqual(made, ["dev-metrics-server-ca"]);
      assert.ok(run.all.every(({ name }) => !/-(sa|encryption|cluster-id)$/.test(name)));
      const { create, stdin } = run.named("dev-master-master-1-apply").inputs;
      assert.ok(typeof create === "string", "the command is a secret");
      const files = text(stdin);
      const publicKey = createPublicKey(serviceAccountKey).export({ type: "spki", format: "pem" });
      assert.ok(files.includes(`=== /etc/kubernetes/pki/sa.pub\n${publicKey.toString()}===`), files);
      assert.ok(files.includes(`secret: ${CANARY} encryption\n`), files);
    });

    it("refuses to run without them later", async () => {
      const { exports } = await program("small", undefined, { adoptedKeys });
      const builtWith = await value(exports.builtWith);
      await program("small", undefined, { adoptedKeys }, { builtWith });
      await assert.rejects(program("small", undefined, {}, { builtWith }), /secret adoptedKeys is gone/);
    });
  });

  it("exports the settings of its cluster, and compares the next config with them", async () => {
    const { exports } = await program("small");
    const builtWith = await value(exports.builtWith);
    assert.equal(builtWith["network.podCidr"], "10.244.0.0/16");
    const again = await program("small", undefined, {}, { builtWith });
    assert.deepEqual(await value(again.exports.builtWith), builtWith);
    const changed = program(
      "small",
      (config) => (config["network"] = { podCidr: "10.200.0.0/16" }),
      {},
      {
        builtWith,
      },
    );
    await assert.rejects(changed, (error: unknown) => {
      assert.ok(pulumi.RunError.isInstance(error));
      assert.match(
        error.message,
        /network\.podCidr: 10\.200\.0\.0\/16 was 10\.244\.0\.0\/16[^]*fix: take the change/,
      );
      return true;
    });
  });

  it("looks for the charts in the directory that the config names", async () => {
    const config = { sshPrivateKey: "key", chartsDirectory: "elsewhere" };
    await assert.rejects(program("small", undefined, config, {}, false), /chart elsewhere\/tigera-operator-/);
  });

  it("previews an example with Ceph without the chart of its driver and without its key", async () => {
    const { run } = await program("large");
    const made = run.all
      .filter(({ name }) => /^prod-storage-/.test(name))
      .map(({ type, name }) => `${type} ${name}`);
    assert.ok(made.includes("kubernetes:storage.k8s.io/v1:StorageClass prod-storage-ceph-rbd-ssd"));
    assert.deepEqual(run.of("kubernetes:helm.sh/v3:Release"), []);
  });

  it("refuses an `up` without its secrets, and names all that are missing, before it makes a resource", async () => {
    const config = (cluster: Written) => {
      cluster["monitoring"] = { receivers: { webhook: { urlSecret: "hook" } } };
      delete cluster["registries"];
      delete cluster["etcd"];
      delete cluster["logs"];
      delete cluster["backup"];
    };
    await assert.rejects(program("large", config, {}, {}, false), (error: unknown) => {
      assert.ok(pulumi.RunError.isInstance(error));
      assert.equal(
        error.message,
        "secrets that the config names are not in the stack: cephKey (storage.ceph.keySecret), " +
          "hook (monitoring.receivers.webhook.urlSecret). " +
          "Next: pulumi config set --secret cephKey; pulumi config set --secret hook",
      );
      return true;
    });
    // With the secrets the next error is the missing chart.
    await assert.rejects(program("large", config, { hook: "h", cephKey: "k" }, {}, false), /Calico's chart/);
  });

  it("refuses a stack of a later release, without a stack trace", async () => {
    await assert.rejects(
      program("small", undefined, {}, { builtWith: { format: "99" } }),
      (error: unknown) => {
        assert.ok(pulumi.RunError.isInstance(error));
        assert.match(error.message, /written by a later release/);
        return true;
      },
    );
  });

  it("accepts fewer workers than its profile requires only after the cluster was built", async () => {
    const without = (config: Written) =>
      void (config.hosts = config.hosts.filter(({ role }) => role !== "worker"));
    await assert.rejects(program("small", without), /0 workers where profile small has/);
    await program("small", without, {}, { builtWith: {} });
  });

  it("reports all errors of the config at once, without a stack trace", async () => {
    const wrong = program("small", (config) => {
      config["profile"] = "tiny";
      config.hosts[0]!["address"] = "192.168.10.300";
    });
    await assert.rejects(wrong, (error: unknown) => {
      assert.ok(pulumi.RunError.isInstance(error));
      assert.match(error.message, /profile[^]*tiny[^]*hosts\[0\]\.address[^]*192\.168\.10\.300/);
      return true;
    });
  });
});

/** The value of an output. */
function value<T>(output: pulumi.Output<T>): Promise<T> {
  return new Promise((resolve) => output.apply(resolve));
}
