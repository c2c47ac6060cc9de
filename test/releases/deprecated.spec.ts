/* oxlint-disable typescript/no-deprecated -- the subject of these tests */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import * as ha from "../../components";
import { CANARY, record } from "../component/support/engine";
import { example, PRIVATE_KEY, written } from "../component/support/stacks";
import { inClear, secretIn, text } from "../component/support/wire";

const cluster = example("stacked");
const worker = cluster.hosts.workers[0]!;
const marker = (name: string): pulumi.Resource => new random.RandomString(name, { length: 1 });

/** Behaviour of what only programs of format 1 use; exports.spec.ts proves the types. */
describe("exports of format 1", () => {
  it("RemoteHost.step runs and undoes a phase of the program's own script, after the copy and its dependencies", async () => {
    const shell = ["phase_prepare() {\n  :\n}", "function phase_clean-up {\n  :\n}"];
    const run = await record(() => {
      const script = new ha.RoleScript("own", { role: "own", variables: {}, shell });
      const host = new ha.RemoteHost("h", { host: worker, script });
      const step = {
        phase: "prepare",
        parameters: { a: "b c" },
        secrets: { "/etc/k": CANARY },
        onDelete: "clean-up",
      };
      host.step(step, { dependsOn: marker("first"), retainOnDelete: true });
      assert.throws(() => host.step({ phase: "join" }), /no phase join/);
    });
    const step = run.named("h-prepare");
    assert.match(text(step.inputs.create), /bash \.ha-kubernetes-own\.sh prepare host=.* a='b c'$/);
    assert.match(text(step.inputs.delete), /bash \.ha-kubernetes-own\.sh clean-up host=/);
    assert.equal(secretIn(step.inputs.stdin), `=== /etc/k\n${CANARY}\n`);
    assert.deepEqual(run.waitsFor(step).sort(), ["first", "h-script"]);
    assert.equal(step.parent, run.named("h").urn);
    assert.equal(step.options.retainOnDelete, true);
  });

  it("roleScript gives the checks their variables", async () => {
    await record(() => {
      const script = (shell: string[]): string =>
        ha.roleScript(`s${shell.length}`, cluster, { role: "master", shell }, marker(`p${shell.length}`))
          .text;
      assert.match(script([...ha.CHECK_SCRIPTS]), /^readonly CHECK_FACTS=/m);
      assert.doesNotMatch(script([]), /CHECK_FACTS/);
    });
  });

  it("ClusterChecks takes the ssh key from a ControlPlane, which lists its hosts and shows no key", async () => {
    let controlPlane: ha.ControlPlane | undefined;
    const run = await record(() => {
      const pki = new ha.Pki("pki", { cluster });
      controlPlane = new ha.ControlPlane("cp", { cluster, pki, privateKey: PRIVATE_KEY, after: [] });
      new ha.ClusterChecks("checks", { cluster, controlPlane, after: [] });
    });
    const { connection } = run.named("checks-master-check").inputs;
    assert.ok(JSON.stringify(connection).includes(PRIVATE_KEY));
    assert.ok(!JSON.stringify(inClear(connection!)).includes(PRIVATE_KEY));
    assert.equal(await pulumi.isSecret(controlPlane!.privateKey!), true);
    assert.deepEqual(
      [...controlPlane!.hosts].map(([name, { host }]) => [name, host]),
      cluster.hosts.masters.map((host) => [host.name, host]),
    );
  });

  it("a CA is a key pair, and a key pair issues certificates", async () => {
    const run = await record(() => {
      const parent = marker("parent");
      const { certPem, keyPem } = ha.certificateAuthority("ca", "CA", parent);
      ha.issue("leaf", { certPem, keyPem }, { commonName: "leaf", uses: ["client"] }, parent);
    });
    const { inputs } = run.named("leaf", "tls:index/locallySignedCert:LocallySignedCert");
    assert.match(text(inputs.caCertPem), /CERTIFICATE-----\nof ca\n/);
    assert.match(text(secretIn(inputs.caPrivateKeyPem)), /PRIVATE KEY-----\nCANARY ca\n/);
  });

  it("the autoscaler of Samples waits for `measured`", async () => {
    const samples = { ...cluster.samples, webApp: false, distributedApp: false, nginxHa: true };
    const run = await record(() => new ha.Samples("s", { samples, measured: [marker("metrics")] }));
    const [autoscaler] = run.of("kubernetes:autoscaling/v2:HorizontalPodAutoscaler");
    assert.ok(run.waitsFor(autoscaler!).includes("metrics"));
  });

  it("ConfigError has the warnings beside the problems", () => {
    const config = written("stacked", (one) => {
      one.network = { proxyMode: "ipvs", podCidr: "10.96.0.0/16" };
    });
    assert.throws(
      () => ha.parseCluster(config),
      (error: ha.ConfigError) => error.warnings.some(({ path }) => path === "network.proxyMode"),
    );
  });

  it("PROFILES has the defaults of each profile", () => {
    const { etcd, controlPlane, network, node, monitoring, logs } = ha.PROFILES.large;
    assert.equal(etcd.quotaBytes, 8 * 2 ** 30);
    assert.equal(controlPlane.podEvictionSeconds, 300);
    assert.deepEqual(network, { nodeCidrMaskSize: 25, typha: 4 });
    assert.deepEqual(node, { maxPods: 110, joinConcurrency: 40 });
    assert.deepEqual(monitoring, {
      scrapeIntervalSeconds: 60,
      retentionDays: 15,
      volumeGiB: 250,
      memoryGiB: 32,
    });
    assert.deepEqual(logs, { retentionDays: 14, volumeGiB: 700, memoryGiB: 16 });
  });

  it("survives counts the members that are left", () => {
    const cases = [
      [3, 1],
      [3, 2],
      [4, 2],
      [5, 2],
      [0, 0],
    ] as const;
    assert.deepEqual(
      cases.map(([members, lost]) => ha.survives(members, lost)),
      [true, false, false, true, false],
    );
  });

  it("artifactUrl names a file at upstream and at a mirror", () => {
    const file = { path: "example.org/a.tgz" };
    assert.equal(ha.artifactUrl({ kind: "upstream" }, file), "https://example.org/a.tgz");
    assert.equal(
      ha.artifactUrl({ kind: "mirror", baseUrl: "https://m.test" }, file),
      "https://m.test/example.org/a.tgz",
    );
  });

  it("dashboards has the one of backups if Velero is scraped", () => {
    assert.equal(ha.dashboards([{ job: "velero" }]).length, ha.dashboards([]).length + 1);
  });
});
