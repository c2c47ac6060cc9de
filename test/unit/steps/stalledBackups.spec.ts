import assert from "node:assert/strict";
import { retry } from "../../../components/host/retry";
import { endStalledBackups } from "../../../components/steps/stalledBackups";
import { ApiServer } from "../node/apiServer";

const [BACKUPS, PODS] = ["/apis/velero.io/v1/namespaces/velero/backups", "/api/v1/namespaces/velero/pods"];

describe("Velero after a restore of etcd", () => {
  let api: ApiServer;
  ApiServer.forSuite((server) => (api = server));

  async function podsAfter(phase: string) {
    const backup = {
      apiVersion: "velero.io/v1",
      kind: "Backup",
      metadata: { generateName: "b" },
      status: { phase },
    };
    await retry(30, () => api.kube.create(BACKUPS, backup), 100);
    await endStalledBackups(api.kube);
    return (await api.kube.list<{ metadata: { name: string } }>(PODS)).map(({ metadata }) => metadata.name);
  }

  it("restarts its server only if the snapshot has a backup in progress", async () => {
    const { kube } = api;
    // A cluster without Velero.
    await endStalledBackups(kube);
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    await kube.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: "backups.velero.io" },
      spec: {
        group: "velero.io",
        scope: "Namespaced",
        names: { kind: "Backup", plural: "backups" },
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    });
    await kube.create("/api/v1/namespaces", { metadata: { name: "velero" } });
    await kube.create("/api/v1/namespaces/velero/serviceaccounts", { metadata: { name: "default" } });
    for (const name of ["velero", "node-agent"])
      await kube.create(PODS, {
        metadata: { name, labels: { "app.kubernetes.io/name": name } },
        spec: { containers: [{ name, image: "none" }] },
      });
    assert.deepEqual(await podsAfter("Completed"), ["node-agent", "velero"]);
    assert.deepEqual(await podsAfter("InProgress"), ["node-agent"]);
  });
});
