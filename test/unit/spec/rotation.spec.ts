import assert from "node:assert/strict";
import { forgottenCounters } from "../../../components/plan/rotationRefusals";
import { requireUsable } from "../../../components/resources/pki/newKeys";
import { noteOfNode } from "../../../components/spec/changes";
import type { OwnCas } from "../../../components/spec/ownCas";
import { parseCluster } from "../../../components/spec/parse";
import { builtWith, readRecord } from "../../../components/spec/record/builtWith";
import { testCa } from "../loadbalancer/certificates";
import { goodConfig, problemsOf, type RawConfig } from "./configs";

const NONE: OwnCas = { clusterCa: undefined, frontProxyCa: undefined, etcdCa: undefined };

function stacked(more: Record<string, unknown>): RawConfig {
  const config = goodConfig({ topology: "stacked", ...more });
  return { ...config, hosts: config.hosts.filter((host) => host["role"] !== "etcd") };
}

describe("the counters of a running cluster", () => {
  const record = (ownCas = NONE) =>
    builtWith(parseCluster(stacked({ kubernetesVersion: "1.35.8", rotation: { admin: 2 } }), { ownCas }));
  const problems = (more: Record<string, unknown>, stored = record(), ownCas = NONE): string =>
    problemsOf(stacked(more), { builtWith: stored, ownCas }).join("\n");

  it("may stay or rise", () => {
    const rotation = { admin: 2, etcdCa: 1 };
    assert.deepEqual(parseCluster(stacked({ rotation }), { builtWith: record() }).rotation?.raised, [
      "etcdCa",
    ]);
  });

  it("may neither fall nor leave the config", () => {
    assert.match(problems({ rotation: { admin: 1 } }), /^rotation\.admin: 1 was 2/);
    assert.match(problems({}), /^rotation\.admin: 0 was 2/);
  });

  it("may not leave the config if only a killed run has used them", () => {
    const inUse = new Map([
      ["m1", {}],
      ["m2", { encryptionKey: 1 }],
    ]);
    assert.match(forgottenCounters({ admin: 2 }, inUse)[0]!.text, /encryptionKey is 0, but m2 .* Write 1/);
    assert.deepEqual(forgottenCounters({ encryptionKey: 1 }, inUse), []);
  });

  it("give the record a format that earlier releases refuse", () => {
    assert.equal(readRecord(record()).format, 6);
    assert.equal(builtWith(parseCluster(stacked({})))["format"], "5");
  });

  it("don't rise with an upgrade, nor on a cluster of an earlier format", () => {
    assert.match(problems({ rotation: { admin: 3 }, kubernetesVersion: "1.36.4" }), /upgrade of kubernetes/);
    assert.equal(problems({ rotation: { admin: 2 }, kubernetesVersion: "1.36.4" }), "");
    assert.match(problems({ rotation: { admin: 3 } }, { ...record(), format: "4" }), /first pulumi up/);
  });

  it("let an own CA change, and don't rise without another one", () => {
    const [one, other] = [testCa(), testCa()].map((etcdCa) => ({ ...NONE, etcdCa }));
    const raised = { rotation: { admin: 2, etcdCa: 1 } };
    for (const next of [other, NONE]) assert.equal(problems(raised, record(one), next), "");
    assert.match(problems(raised, record(one), one), /still has the CA/);
    assert.doesNotMatch(noteOfNode(parseCluster(stacked(raised), { ownCas: NONE })), /etcdCa/);
  });
});

describe("an own CA for a rotation", () => {
  it("is refused if it has expired, or does not match its key", () => {
    const [ca, other] = [testCa(), testCa()];
    requireUsable("etcdCa", ca);
    assert.throws(() => requireUsable("etcdCa", ca, new Date(Date.now() + 2 * 86_400_000)), /has expired/);
    for (const keyPem of [other.keyPem, "no key"])
      assert.throws(() => requireUsable("etcdCa", { ...ca, keyPem }), /does not match/);
    assert.throws(
      () => requireUsable("etcdCa", { ...ca, certPem: ca.certPem + other.certPem }),
      /more than one/,
    );
  });

  it("is refused if it may not sign for both servers and clients", () => {
    const limitedTo = (uses: string) => testCa("-addext", `extendedKeyUsage=${uses}`);
    requireUsable("etcdCa", limitedTo("serverAuth,clientAuth"));
    assert.throws(() => requireUsable("etcdCa", limitedTo("clientAuth")), /lacks serverAuth/);
  });
});
