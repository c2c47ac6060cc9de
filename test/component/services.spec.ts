import assert from "node:assert/strict";
import { rootCertificates } from "node:tls";
import { parseCluster } from "../../components/spec/parse";
import { artifactManifest } from "../../components/spec/artifacts";
import { CANARY } from "./support/engine";
import { objects, workloads } from "./support/services";
import { build, example, exampleRun, written } from "./support/stacks";
import { inClear, reveal, secretIn } from "./support/wire";

/** User ids of the containers that don't run as nobody. */
const USERS: Record<string, number> = {
  "dev-monitoring-grafana": 472,
  "dev-logs-store": 10_001,
  "dev-logs-collector": 0,
};

describe("services", () => {
  it("run the images of the artifact manifest, with requests, a memory limit and no rights", async () => {
    const images = artifactManifest(example("small")).images.worker;
    const all = workloads(await exampleRun("small"));
    assert.equal(all.length, 9);
    for (const [name, { spec }] of all) {
      for (const container of spec.template.spec.containers) {
        assert.ok(images.includes(container.image), `${name}: ${container.image}`);
        assert.ok(container.resources?.requests?.["cpu"] && container.resources.requests["memory"], name);
        assert.ok(container.resources.limits?.["memory"], name);
        const { runAsUser, ...security } = container.securityContext ?? {};
        assert.equal(runAsUser, USERS[name] ?? 65534, name);
        // The collector has additional capabilities, to read the logs of the node.
        if (name === "dev-logs-collector") continue;
        assert.deepEqual(security, {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          runAsNonRoot: true,
          capabilities: { drop: ["ALL"] },
          seccompProfile: { type: "RuntimeDefault" },
        });
      }
    }
  });

  it("have these numbers of replicas", async () => {
    const replicas = Object.fromEntries(
      workloads(await exampleRun("small")).map(([name, { spec }]) => [name, spec.replicas]),
    );
    assert.deepEqual(replicas, {
      "dev-storage-local-path": 1,
      "dev-metrics-server": 2,
      "dev-monitoring-node-exporter": undefined,
      "dev-monitoring-kube-state-metrics": 1,
      "dev-monitoring-grafana": 1,
      "dev-monitoring-alertmanager": 3,
      "dev-monitoring-prometheus": 2,
      "dev-logs-collector": undefined,
      "dev-logs-store": 1,
    });
  });

  it("mount files of the host in node-exporter and the log collector only", async () => {
    const hostPaths = workloads(await exampleRun("small"))
      .filter(([, { spec }]) => spec.template.spec.volumes?.some(({ hostPath }) => hostPath))
      .map(([name]) => name);
    assert.deepEqual(hostPaths.sort(), ["dev-logs-collector", "dev-monitoring-node-exporter"]);
  });

  it("run node-exporter and the log collector on tainted nodes too, such as dedicated control plane nodes", async () => {
    const all = new Map(workloads(await exampleRun("small")));
    for (const name of ["dev-logs-collector", "dev-monitoring-node-exporter"]) {
      const pod = all.get(name)?.spec.template.spec;
      assert.deepEqual(pod, { ...pod, tolerations: [{ operator: "Exists" }] }, name);
    }
  });

  it("are deleted with their cluster, so that a destroy needs no API", async () => {
    const run = await exampleRun("small");
    const provider = run.named("dev-api").urn;
    for (const { name, type, options } of objects(run))
      assert.equal(options.deletedWith, provider, `${type} ${name}`);
  });

  it("have a fixed field manager, so that an interrupted creation can be repeated", async () => {
    const run = await exampleRun("small");
    const all = run.all.filter(({ type }) => /^kubernetes:(?!helm)/.test(type));
    assert.ok(all.length > 40);
    for (const { name, inputs } of all) {
      const { annotations } = (reveal(inputs) as { metadata: { annotations: Record<string, string> } })
        .metadata;
      assert.equal(annotations["pulumi.com/patchFieldManager"], "ha-kubernetes", name);
    }
  });

  it("wait for Ready workers and the network", async () => {
    const run = await exampleRun("small");
    for (const name of ["dev-storage-local-path", "dev-metrics-server", "dev-monitoring-prometheus"]) {
      const [workload] = objects(run).filter(
        (asked) => asked.name === name && "template" in Object(asked.inputs["spec"]),
      );
      assert.ok(workload, name);
      assert.ok(run.waitsFor(workload).includes("dev-cni-master-network"), name);
    }
    const waits = run.waitsFor(run.named("dev-cni-master-network"));
    for (const worker of ["worker-1", "worker-2", "worker-3"])
      assert.ok(waits.includes(`dev-worker-${worker}-apply`), worker);
  });

  it("have memory for the profile's number of nodes", async () => {
    const memory = async (profile: "small" | "large") =>
      Object.fromEntries(
        workloads(await exampleRun(profile)).flatMap(([name, { spec }]) =>
          spec.template.spec.containers.map((container) => [
            `${name.replace(/^\w+-/, "")} ${container.name}`,
            `${container.resources?.requests?.["memory"]} ${container.resources?.limits?.["memory"]}`,
          ]),
        ),
      );
    const [small, large] = [await memory("small"), await memory("large")];
    const both = (name: string) => [small[name], large[name]];
    assert.deepEqual(both("metrics-server metrics-server"), ["200Mi 400Mi", "1010Mi 2020Mi"]);
    assert.deepEqual(both("monitoring-kube-state-metrics kube-state-metrics"), [
      "128Mi 512Mi",
      "533Mi 2132Mi",
    ]);
    assert.deepEqual(both("monitoring-prometheus prometheus"), ["512Mi 2048Mi", "8192Mi 32768Mi"]);
    assert.deepEqual(both("logs-store loki"), ["256Mi 1Gi", "4096Mi 16Gi"]);
  });

  it("make a default storage class, and fast-ssd with the same settings", async () => {
    const classes = (await exampleRun("small"))
      .of("kubernetes:storage.k8s.io/v1:StorageClass")
      .map(
        ({ inputs }) =>
          (reveal(inputs) as { metadata: { name: string; annotations: Record<string, string> } }).metadata,
      );
    assert.deepEqual(
      classes.map(({ name, annotations }) => [
        name,
        annotations["storageclass.kubernetes.io/is-default-class"],
      ]),
      [
        ["local-path", "true"],
        ["fast-ssd", "false"],
      ],
    );
    for (const { annotations } of classes) assert.equal(annotations["defaultVolumeType"], "local");
  });

  it("keep the key of metrics-server and Grafana's password secret", async () => {
    const run = await exampleRun("small");
    const valueInPlan = (name: string, key: string) => {
      const data = inClear(run.named(name, "kubernetes:core/v1:Secret").inputs["stringData"] ?? null);
      return typeof data === "object" ? (data as Record<string, unknown>)[key] : data;
    };
    assert.equal(valueInPlan("dev-metrics-server", "tls.key"), "[secret]");
    assert.equal(valueInPlan("dev-monitoring-grafana", "admin-password"), "[secret]");
  });

  it("give the receivers' secrets to Alertmanager only", async () => {
    const config = written("small", (cluster) => {
      cluster["monitoring"] = { receivers: { webhook: { urlSecret: "hook" } } };
    });
    const run = await build(parseCluster(config), { secrets: { hook: CANARY } });
    const { inputs } = run.named("dev-monitoring-alertmanager", "kubernetes:core/v1:Secret");
    assert.deepEqual(secretIn(inputs["stringData"]), { hook: CANARY });
    const clear = objects(run).map((asked) => JSON.stringify(inClear(asked.inputs)));
    assert.ok(!clear.some((text) => text.includes(CANARY)));
    await assert.rejects(
      build(parseCluster(config)),
      /monitoring\.receivers\.webhook\.urlSecret names the secret hook, which is not given. Next: give it/,
    );
  });

  it("give Loki the CA of its bucket, and restart it when that or its key changes", async () => {
    const withCa = async (caCert: string, key = CANARY) => {
      const s3 = { bucket: "lines", accessKeySecret: "key", secretKeySecret: "key", caCert };
      const config = written("small", (cluster) => (cluster["logs"] = { s3 }));
      return build(parseCluster(config), { secrets: { key } });
    };
    const [one = "", other = ""] = rootCertificates;
    const run = await withCa(one);
    const files = reveal(
      run.named("dev-logs-loki", "kubernetes:core/v1:ConfigMap").inputs["data"]!,
    ) as Record<string, string>;
    const [, name = ""] = /ca_file: \/etc\/loki\/(\S+)/.exec(files["config.yaml"] ?? "") ?? [];
    assert.equal(files[name]?.trim(), one);
    const pod = (of: typeof run) =>
      workloads(of).find(([name]) => name === "dev-logs-store")?.[1].spec.template;
    assert.notDeepEqual(pod(await withCa(other)), pod(run));
    assert.notDeepEqual(pod(await withCa(one, "another key")), pod(run));
  });

  it("give the access key of the bucket to Loki only, whose three replicas share the bucket", async () => {
    const s3 = { bucket: "lines", accessKeySecret: "logsKey", secretKeySecret: "logsSecret" };
    const config = written("small", (cluster) => (cluster["logs"] = { s3 }));
    const secrets = { logsKey: CANARY, logsSecret: CANARY };
    const run = await build(parseCluster(config), { secrets });
    const { inputs } = run.named("dev-logs-store-s3", "kubernetes:core/v1:Secret");
    assert.deepEqual(secretIn(inputs["stringData"]), {
      AWS_ACCESS_KEY_ID: CANARY,
      AWS_SECRET_ACCESS_KEY: CANARY,
    });
    const clear = objects(run).map((asked) => JSON.stringify(inClear(asked.inputs)));
    assert.ok(!clear.some((text) => text.includes(CANARY)));
    const [, store] = workloads(run).find(([name]) => name === "dev-logs-store")!;
    assert.equal(store.spec.replicas, 3);
    assert.ok(run.named("dev-logs-store", "kubernetes:policy/v1:PodDisruptionBudget"));
    await assert.rejects(
      build(parseCluster(config)),
      /logs\.s3\.accessKeySecret names the secret logsKey, which is not given/,
    );
  });
});
