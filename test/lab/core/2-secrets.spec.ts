import { strict as assert } from "node:assert";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { engineOf } from "../../../lab/up";
import { patternsOf, findLeaks } from "../support/secretLeaks";
import { apply, kubectl } from "../support/kubectl";
import { lab, runOn, state } from "../support/lab";
import { eventually } from "../support/timeouts";
import { etcdctl } from "../support/etcd";

const TOKENS = ["-n", "kube-system", "get", "secrets", "--field-selector=type=bootstrap.kubernetes.io/token"];

describe("the cluster with external etcd", () => {
  it("has no valid join token", async () => {
    assert.equal(await eventually(60, () => kubectl(...TOKENS, "-o", "name")), "");
  });

  it("stores Secrets encrypted in etcd", async () => {
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "canary", namespace: "default" },
      stringData: { word: "plainly-readable" },
    };
    await eventually(60, () => apply(JSON.stringify(secret)));
    const raw = await etcdctl("e1", "get /registry/secrets/default/canary | tr -d '\\0' | base64 -w0");
    const stored = Buffer.from(raw, "base64").toString("latin1");
    assert.match(stored, /k8s:enc:secretbox:v1:key-[0-9a-f]{8}:/);
    assert(!stored.includes("plainly-readable"));
  });

  it("refuses anonymous requests, except to the health endpoints", async () => {
    const answer = (path: string, code: string) =>
      eventually(60, async () => {
        const request = `curl -sk -o /dev/null -w '%{http_code}' https://192.168.10.100:6443${path}`;
        assert.equal(await runOn("w1", request), code, path);
      });
    await answer("/readyz", "200");
    await answer("/api/v1/namespaces", "401");
    await answer("/version", "401");
  });

  it("has private keys only on hosts that need them, readable by root alone", async () => {
    const open = "find /etc/kubernetes /etc/etcd /var/lib/kubelet -name '*.key' -perm /077 2>/dev/null; true";
    const ofCas = "find / -xdev -name '*ca.key' 2>/dev/null; ls /run/ha-kubernetes-join 2>/dev/null; true";
    for (const host of ["m1", "e1"]) assert.equal(await runOn(host, open), "", host);
    for (const host of ["w1", "e1"]) assert.equal(await runOn(host, ofCas), "", host);
  });

  it("has kubelets with certificates of the cluster's CA, which API servers verify", async () => {
    const manifest = await runOn("m1", "cat /etc/kubernetes/manifests/kube-apiserver.yaml");
    assert.match(manifest, /--kubelet-certificate-authority=/);
    const certificate = "/var/lib/kubelet/pki/kubelet-server-current.pem";
    assert.match(await runOn("w1", `openssl x509 -noout -issuer -in ${certificate}`), /CN ?= ?kubernetes/);
  });

  it("has no secret in plain text in its state, its logs and files that other users may read", async () => {
    const { text } = await state();
    assert(!/PRIVATE KEY/.test(text));
    const engine = await engineOf(lab);
    const password = await engine.pulumi(["stack", "output", "--show-secrets", "statsPassword"]);
    assert(password.length >= 16);
    assert.equal((await stat(join(lab.dir, "passphrase"))).mode & 0o077, 0);
    const key = await readFile(join(lab.dir, "ssh", "id_ed25519"), "utf8");
    const patterns = patternsOf({ "stats password": password, "ssh key": key });
    assert.deepEqual(await findLeaks(patterns, ["e1", "m1", "lb1", "w1"]), []);
  });
});
