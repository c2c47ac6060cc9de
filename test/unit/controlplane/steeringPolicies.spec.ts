import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { BOOTSTRAP_OBJECTS } from "../../../components/resources/controlplane/bootstrap";
import { JOINER } from "../../../components/resources/pki/pki";
import { ApiServer } from "../node/apiServer";

const REFUSED = /only a cluster-admin may change/;
const MARK = "removed.ha-kubernetes.io";

/** Users by their rights: an operator with wide ones, a cluster-admin by a binding, and the controller that empties deleted namespaces. */
const USERS = {
  operator: [
    {
      apiGroups: ["", "coordination.k8s.io"],
      resources: [
        "leases",
        "configmaps",
        "namespaces",
        "namespaces/status",
        "namespaces/finalize",
        "nodes",
        "nodes/status",
      ],
      verbs: ["*"],
    },
  ],
  owner: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
  emptier: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "delete", "deletecollection"] }],
};

describe("objects that steer the hosts, with a real API server", () => {
  let api: ApiServer;
  ApiServer.forSuite((server) => (api = server));
  const as = (user: string, command: string, input?: object) =>
    api.asAdmin(["--as", user, ...command.split(" ")], JSON.stringify(input));
  const refused = (user: string, command: string, input?: object) =>
    assert.throws(() => as(user, command, input), REFUSED, `${user}: ${command}`);
  const lease = (name: string) => ({
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name },
  });
  const CREATE = "-n ha-kubernetes create --validate=false -f -";

  before(async () => {
    api.asAdmin(["apply", "-f", "-"], BOOTSTRAP_OBJECTS);
    api.asAdmin(["create", "namespace", "local-path-storage"]);
    for (const [name, rules] of Object.entries(USERS)) {
      const role = {
        apiVersion: "rbac.authorization.k8s.io/v1",
        kind: "ClusterRole",
        metadata: { name },
        rules,
      };
      api.asAdmin(["create", "-f", "-"], JSON.stringify(role));
      api.asAdmin(["create", "clusterrolebinding", name, "--clusterrole", name, "--user", name]);
    }
    // API servers compile changed policies once a second.
    await sleep(3000);
  });

  it("include the Leases of the package's namespace, and no others", () => {
    refused("operator", CREATE, lease("removed-m3"));
    refused("operator", CREATE, lease("join-1"));
    as("operator", "-n kube-system create --validate=false -f -", lease("leader"));
    as("owner", CREATE, lease("removed-w9"));
    refused("operator", "-n ha-kubernetes delete lease removed-w9");
    refused("operator", "delete --raw /apis/coordination.k8s.io/v1/namespaces/ha-kubernetes/leases");
  });

  it("include the ConfigMaps that the hosts obey, and no others", () => {
    const guarded = [
      ["ha-kubernetes", "hosts"],
      ["ha-kubernetes", "node-labels"],
      ["kube-system", "kubeadm-config"],
      ["kube-system", "kubelet-config"],
      ["local-path-storage", "local-path-provisioner"],
    ];
    for (const [namespace, name] of guarded) {
      refused("operator", `-n ${namespace} create configmap ${name}`);
      as("owner", `-n ${namespace} create configmap ${name}`);
    }
    refused("operator", '-n kube-system patch configmap ha-kubernetes -p {"data":{"id":"other"}}');
    refused("operator", "-n ha-kubernetes delete configmap hosts");
    refused("operator", "delete --raw /api/v1/namespaces/ha-kubernetes/configmaps");
    as("operator", "-n ha-kubernetes create configmap kube-root-ca.crt");
    as("operator", "-n kube-system create configmap coredns");
    as("operator", "-n default create configmap hosts");
    as("emptier", "delete --raw /api/v1/namespaces/ha-kubernetes/configmaps");
  });

  it("can be deleted in the foreground, as by Pulumi, where the garbage collector removes a finalizer", () => {
    const end = '--type=merge -p {"metadata":{"finalizers":null}}';
    as("owner", "-n kube-system create configmap kube-router --from-literal=a=b");
    as("owner", CREATE, lease("removed-w8"));
    for (const [object, content] of [
      ["configmap/kube-router -n kube-system", '{"data":{"a":"c"}}'],
      ["lease/removed-w8 -n ha-kubernetes", '{"spec":{"holderIdentity":"c"}}'],
    ]) {
      refused("operator", `patch ${object} --type=merge -p {"metadata":{"finalizers":["example.com/kept"]}}`);
      as("owner", `delete ${object} --cascade=foreground --wait=false`);
      refused("operator", `patch ${object} --type=merge -p ${content}`);
      as("operator", `patch ${object} ${end}`);
      assert.equal(as("owner", `get ${object} --ignore-not-found`).trim(), "");
    }
  });

  it("include the marks of removed nodes on the namespace, by every way to it", () => {
    const patch = `patch namespace ha-kubernetes --type=merge -p {"metadata":{"annotations":{"${MARK}/m3":"true"}}}`;
    refused("operator", patch);
    refused("operator", `${patch} --subresource=status`);
    const namespace = JSON.parse(as("operator", "get namespace ha-kubernetes -o json")) as {
      metadata: object;
    };
    const marked = {
      ...namespace,
      metadata: { ...namespace.metadata, annotations: { [`${MARK}/m3`]: "true" } },
    };
    refused(
      "operator",
      "replace --validate=false --raw /api/v1/namespaces/ha-kubernetes/finalize -f -",
      marked,
    );
    as("owner", `annotate namespace ha-kubernetes ${MARK}/w9=true`);
    refused("operator", `annotate namespace ha-kubernetes ${MARK}/w9-`);
    refused("operator", "delete namespace ha-kubernetes --wait=false");
    const owner = '[{"apiVersion":"v1","kind":"Node","name":"gone","uid":"1"}]';
    refused("operator", `patch namespace ha-kubernetes -p {"metadata":{"ownerReferences":${owner}}}`);
    as("operator", "label namespace ha-kubernetes team=platform");
    as("operator", "annotate namespace ha-kubernetes example.com/team=platform");
  });

  it("include the package's annotations on nodes, whose other changes pass", () => {
    const node = (annotations?: object) => ({
      apiVersion: "v1",
      kind: "Node",
      metadata: { name: "w1", annotations },
    });
    const create = "create --validate=false -f -";
    refused("operator", create, node({ "ha-kubernetes.io/from-config": "{}" }));
    as("operator", create, node());
    const patch = 'patch node w1 -p {"metadata":{"annotations":{"ha-kubernetes.io/cordoned":"true"}}}';
    refused("operator", patch);
    refused("operator", `${patch} --subresource=status`);
    as("owner", patch);
    refused("operator", "annotate node w1 ha-kubernetes.io/cordoned-");
    as("operator", 'patch node w1 --subresource=status -p {"status":{"capacity":{"pods":"1"}}}');
    as("operator", "annotate node w1 projectcalico.org/IPv4Address=192.0.2.1/24");
    as("operator", "delete node w1");
  });

  it("let the joiner admit a removed host, and nothing else", () => {
    as("owner", CREATE, lease("removed-w2"));
    as("owner", `annotate namespace ha-kubernetes ${MARK}/w2=true example.com/note=kept`);
    as("owner", CREATE, lease("join-2"));
    assert.throws(() => as(JOINER, CREATE, lease("removed-m3")), /forbidden/i);
    refused(JOINER, "-n ha-kubernetes delete lease join-2");
    refused(JOINER, `-n ha-kubernetes annotate namespace ha-kubernetes ${MARK}/m3=true`);
    refused(JOINER, "-n ha-kubernetes annotate namespace ha-kubernetes example.com/note-");
    refused(
      JOINER,
      "-n ha-kubernetes label namespace ha-kubernetes pod-security.kubernetes.io/enforce=privileged",
    );
    as(JOINER, `-n ha-kubernetes annotate namespace ha-kubernetes ${MARK}/w2-`);
    as(JOINER, "-n ha-kubernetes delete lease removed-w2");
  });
});
