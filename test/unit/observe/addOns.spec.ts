import assert from "node:assert/strict";
import { retry } from "../../../components/host/retry";
import { readCalico, readChangingNamespaces, readOtherCephVolumes } from "../../../components/observe/addOns";
import { backendsDown } from "../../../components/observe/backends";
import { addOnsOf } from "../../../components/observe/keysInCluster";
import { cephRefusals, namespaceRefusals } from "../../../components/plan/addOns";
import { ApiServer } from "../node/apiServer";

describe("the preview's look at a real API server", () => {
  let api: ApiServer;
  ApiServer.forSuite((server) => (api = server));

  async function add(
    group: string,
    kind: string,
    plural: string,
    name: string,
    more: object = {},
  ): Promise<void> {
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    await api.kube.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: {
        name: `${plural}.${group}`,
        annotations: { "api-approved.kubernetes.io": "unapproved, a test" },
      },
      spec: {
        group,
        scope: "Cluster",
        names: { kind, plural },
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    });
    const object = { apiVersion: `${group}/v1`, kind, metadata: { name }, ...more };
    await retry(30, () => api.kube.create(`/apis/${group}/v1/${plural}`, object), 100);
  }

  it("refuses to take over or delete a namespace with the operator's claims, and passes the add-ons' own", async () => {
    const own = { "pulumi.com/patchFieldManager": "ha-kubernetes" };
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const make = async (name: string, annotations: object, claims: Record<string, object>) => {
      await api.kube.create("/api/v1/namespaces", { metadata: { name, annotations } });
      for (const [claim, marks] of Object.entries(claims))
        await api.kube.create(`/api/v1/namespaces/${name}/persistentvolumeclaims`, {
          metadata: { name: claim, annotations: marks },
          spec,
        });
    };
    await make("mysql", {}, { "data-mysql-0": {} });
    await make("monitoring", own, {
      "data-prometheus-0": {},
      made: own,
      tempo: { "meta.helm.sh/release-name": "monitoring" },
    });
    await make("ceph-csi-rbd", own, { driver: { "meta.helm.sh/release-name": "ceph-csi-rbd" } });
    await make("velero", {}, {});
    const refused = async (wanted: string[], stored = ["monitoring", "ceph-csi-rbd"]) =>
      namespaceRefusals(await readChangingNamespaces(api.kube, wanted), wanted, stored).join("\n");

    assert.equal(await refused(["monitoring", "velero"]), "");
    assert.match(
      await refused([]),
      /^the namespace monitoring .*: persistentvolumeclaims\/tempo\. .* add-on on$/,
    );
    assert.match(
      await refused(["monitoring", "mysql"]),
      /^the namespace mysql .*data-mysql-0\. .* add-on off$/,
    );
    // A restore has brought the namespace back, which no run deletes.
    assert.equal(await refused([], []), "");
  });

  it("refuses another id of Ceph while a volume has the earlier one", async () => {
    const refused = async (id: string) => cephRefusals(await readOtherCephVolumes(api.kube, id)).join();
    const [driver, parameters] = ["rbd.csi.ceph.com", { clusterID: "first" }];
    assert.equal(await refused("first"), "");
    await api.kube.create("/apis/storage.k8s.io/v1/storageclasses", {
      metadata: { name: "ceph-rbd-ssd" },
      provisioner: driver,
      parameters,
    });
    assert.equal(await refused("second"), "");
    await api.kube.create("/api/v1/persistentvolumes", {
      metadata: { name: "pv1" },
      spec: {
        accessModes: ["ReadWriteOnce"],
        capacity: { storage: "1Gi" },
        csi: { driver, volumeHandle: "image", volumeAttributes: parameters },
      },
    });
    assert.equal(await refused("first"), "");
    assert.match(await refused("second"), /pv1\. Safe path: write first again/);
  });

  it("knows Calico's version and both kinds of admin policies, whichever definitions exist", async () => {
    assert.deepEqual(await readCalico(api.kube), { version: "", adminPolicies: [] });
    const group = "policy.networking.k8s.io";
    await Promise.all([
      add("operator.tigera.io", "Installation", "installations", "default", {
        status: { calicoVersion: "v3.31.7" },
      }),
      add(group, "AdminNetworkPolicy", "adminnetworkpolicies", "deny"),
      add(group, "BaselineAdminNetworkPolicy", "baselineadminnetworkpolicies", "default"),
    ]);
    const adminPolicies = ["AdminNetworkPolicy/deny", "BaselineAdminNetworkPolicy/default"];
    await retry(
      30,
      async () => assert.deepEqual(await readCalico(api.kube), { version: "3.31.7", adminPolicies }),
      100,
    );
  });

  it("does not take a refused request for a cluster without policies", async () => {
    const joiner = api.clientOf("joiner");
    await assert.rejects(readCalico(joiner), /forbidden/);
    joiner.close();
  });

  it("names the webhooks and APIServices whose Service is missing or has no ready endpoint, and none in a new cluster", async () => {
    assert.deepEqual(await backendsDown(api.kube), []);
    for (const name of ["up", "unready"])
      await api.kube.create("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
        metadata: { name, labels: { "kubernetes.io/service-name": name } },
        addressType: "IPv4",
        endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready: name === "up" } }],
      });
    await api.kube.create("/api/v1/namespaces/default/services", {
      metadata: { name: "outside" },
      spec: { type: "ExternalName", externalName: "example.com" },
    });
    /** Without rules it is never called. */
    const hook = (name: string, more: object = {}) => ({
      name: `${name}.example.com`,
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { namespace: "default", name } },
      ...more,
    });
    await api.kube.create("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
      metadata: { name: "all" },
      webhooks: [
        ...["up", "unready", "outside"].map((name) => hook(name)),
        hook("optional", { failurePolicy: "Ignore" }),
        hook("url", { clientConfig: { url: "https://example.com" } }),
      ],
    });
    const service = { namespace: "gone", name: "things" };
    await api.kube.create("/apis/apiregistration.k8s.io/v1/apiservices", {
      metadata: { name: "v1.example.com" },
      spec: { group: "example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1, service },
    });
    assert.match(
      (await backendsDown(api.kube)).join("\n"),
      /^webhook unready\.example.*fail\nwebhook optional\.example.*skipped\nAPIService v1\.example\.com.*gone\/things.*fail$/,
    );
  });

  it("finds MetalLB among the add-ons that restart for a new CA", async () => {
    const labels = { app: "speaker" };
    await api.kube.apply("/api/v1/namespaces", { metadata: { name: "metallb-system" } });
    await api.kube.create("/apis/apps/v1/namespaces/metallb-system/daemonsets", {
      metadata: { name: "speaker" },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: "pod", image: "pod" }] } },
      },
    });
    assert((await addOnsOf(api.kube, "clusterCa")).some(({ metadata }) => metadata.name === "speaker"));
  });
});
