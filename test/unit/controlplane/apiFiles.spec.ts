import assert from "node:assert/strict";
import { parse } from "yaml";
import {
  ADMISSION,
  AUDIT_POLICY,
  AUTHENTICATION,
  encryptionConfig,
} from "../../../components/resources/controlplane/apiFiles";
import { BOOTSTRAP_OBJECTS } from "../../../components/resources/controlplane/bootstrap";
import { JOINER } from "../../../components/resources/pki/pki";
import { CEPH_NAMESPACE, LOCAL_PATH_NAMESPACE, NFS_NAMESPACE } from "../../../components/spec/wellKnown";

interface Rule {
  level: string;
  resources?: { group: string; resources: string[] }[];
}

/** Part of an EncryptionConfiguration for one kind of objects. */
interface Resource {
  readonly resources: string[];
  readonly providers: { secretbox?: { keys: { name: string; secret: string }[] } }[];
}

/** One rule of a role. */
interface Rights {
  readonly resources: string[];
  readonly verbs: string[];
}

describe("files of the API server", () => {
  it("allow anonymous requests on health paths only", () => {
    const { anonymous } = parse(AUTHENTICATION) as { anonymous: object };
    assert.deepEqual(anonymous, {
      enabled: true,
      conditions: [{ path: "/livez" }, { path: "/readyz" }, { path: "/healthz" }],
    });
  });

  it("encrypt Secrets with the first key, and decrypt those of all keys and unencrypted ones", () => {
    const [old = "", current = ""] = [7, 8].map((byte) => Buffer.alloc(32, byte).toString("base64"));
    const keys = (...given: string[]) => {
      const { resources } = parse(encryptionConfig(given)) as { resources: [Resource] };
      const [{ resources: kinds, providers }] = resources;
      assert.deepEqual(kinds, ["secrets"]);
      assert.deepEqual(providers.at(-1), { identity: {} });
      return providers[0]?.secretbox?.keys ?? [];
    };
    assert.deepEqual(
      keys(current, old).map(({ secret }) => secret),
      [current, old],
    );
    // An encrypted Secret holds the name of its key, which must not change when another key is added before.
    assert.deepEqual(keys(current, old)[1], keys(old)[0]);
    assert.notEqual(keys(old)[0]?.name, keys(current)[0]?.name);
  });

  it("log access to Secrets without their contents", () => {
    const { rules } = parse(AUDIT_POLICY) as { rules: Rule[] };
    const first = rules.find(({ resources }) =>
      resources?.some(({ resources }) => resources.includes("secrets")),
    );
    assert.equal(first?.level, "Metadata");
    const before = rules.slice(0, rules.indexOf(first));
    assert.ok(
      before.every(({ level }) => level === "None"),
      "an earlier rule would log the contents of Secrets",
    );
  });

  it("enforce the baseline for pods, except in the namespaces of the cluster's own components", () => {
    const { plugins } = parse(ADMISSION) as {
      plugins: {
        configuration: { defaults: Record<string, string>; exemptions: { namespaces: string[] } };
      }[];
    };
    const [security] = plugins;
    assert.equal(security?.configuration.defaults["enforce"], "baseline");
    const { namespaces } = security.configuration.exemptions;
    assert.ok(!namespaces.includes("default"));
    for (const name of [LOCAL_PATH_NAMESPACE, CEPH_NAMESPACE, NFS_NAMESPACE])
      assert.ok(namespaces.includes(name), name);
  });

  it("allow the joiner to create and delete tokens, admit removed nodes and ask for a node, and nothing else", () => {
    const rules = BOOTSTRAP_OBJECTS.split("---\n")
      .map((text) => parse(text) as { metadata: { name: string; namespace?: string }; rules?: Rights[] })
      .filter(({ metadata: { name } }) => name === JOINER)
      .flatMap(({ metadata: { namespace = "all" }, rules = [] }) =>
        rules.map(({ resources, verbs }) => `${namespace}: ${verbs.join(", ")} ${resources.join(", ")}`),
      );
    assert.deepEqual(rules.sort(), [
      "all: get nodes",
      "ha-kubernetes: get, delete leases",
      "ha-kubernetes: get, patch namespaces",
      "kube-system: create, delete secrets",
    ]);
    assert.ok(
      BOOTSTRAP_OBJECTS.includes(`request.userInfo.username == \\"${JOINER}\\"`) ||
        BOOTSTRAP_OBJECTS.includes(`request.userInfo.username == "${JOINER}"`),
    );
  });
});
