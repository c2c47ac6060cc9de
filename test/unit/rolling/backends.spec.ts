import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { scriptOf } from "../../../components/rolling/askMaster";
import { BACKENDS_DOWN } from "../../../components/rolling/backends";
import { ApiServer } from "../node/apiServer";

describe("the preview's look at webhooks and APIServices, with a real API server", () => {
  let api: ApiServer;
  ApiServer.forSuite((server) => (api = server));
  const create = (object: object): string => api.asAdmin(["create", "-f", "-"], JSON.stringify(object));
  const named = (): string =>
    execFileSync("bash", {
      input: scriptOf(
        BACKENDS_DOWN.shell,
        `api_kubectl() { ${api.kubectl("admin")} "$@"; }; ${BACKENDS_DOWN.call}`,
      ),
      encoding: "utf8",
    });
  /** Without rules it is never called. */
  const hook = (name: string, more: object = {}) => ({
    name: `${name}.example.com`,
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { service: { namespace: "default", name } },
    ...more,
  });

  it("names nothing in a new cluster", () => {
    assert.equal(named(), "");
  });

  it("names those whose Service is missing or has no ready endpoint", () => {
    for (const [name, ready] of [
      ["up", true],
      ["unready", false],
    ] as const)
      create({
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: { name, labels: { "kubernetes.io/service-name": name } },
        addressType: "IPv4",
        endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready } }],
      });
    api.asAdmin(["create", "service", "externalname", "outside", "--external-name=example.com"]);
    create({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: "all" },
      webhooks: [
        ...["up", "unready", "outside"].map((name) => hook(name)),
        hook("optional", { failurePolicy: "Ignore" }),
        hook("url", { clientConfig: { url: "https://example.com" } }),
      ],
    });
    const service = { namespace: "gone", name: "things" };
    create({
      apiVersion: "apiregistration.k8s.io/v1",
      kind: "APIService",
      metadata: { name: "v1.example.com" },
      spec: { group: "example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1, service },
    });
    assert.match(
      named(),
      /^"webhook optional\.example.*skipped"\n"webhook unready\.example.*fail"\n"APIService v1\.example\.com.*gone\/things.*fail"\n$/,
    );
  });
});
