import { strict as assert } from "node:assert";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { withWebApp } from "../../../../lab/labHosts";
import { openSample } from "../../../../lab/probes/sample";
import { clientPod } from "../../support/client";
import { withClients } from "../../support/clients";
import { COMPACT_WITH_WORKER, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { etcdctl } from "../../support/etcd";
import { assertNothingBroken, ha } from "../../support/ha";
import { assertHosts } from "../../support/hostAssertions";
import { addHost } from "../../support/hostLines";
import { afterSaying, disturbedUp } from "../../support/killedUp";
import { apply, kubectl, waitFor } from "../../support/kubectl";
import { assertUpChangesNothing, lab, progress, runOn, saveKubeconfig, up } from "../../support/lab";
import { preview, refusedPreview } from "../../support/preview";
import { upWithRelease } from "../../support/releases";
import { assertEtcdRefusesOldCa, certificate, keepOldCredentials, OLD } from "../../support/rotation";
import { rotationFinding, setCounters, statusOf } from "../../support/rotation";
import { eventually } from "../../support/timeouts";
import { processesOn } from "../../support/upgrade";

const SHAPE = withWebApp(COMPACT_WITH_WORKER);
const SERVERS = ["192.168.10.101", "192.168.10.102", "192.168.10.103"];
const SNAPSHOT = join(lab.dir, "before-rotation.db");
const OLD_TOKEN = `-H "Authorization: Bearer $(cat ${OLD}/token)"`;

/** A pod that has read the cluster's CA, a Secret with a token, and one with a password. */
const USERS = `${clientPod("reader", "default").replace("automountServiceAccountToken: false", "restartPolicy: Always")}
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {name: robot, namespace: default, annotations: {kubernetes.io/service-account.name: default}}
---
apiVersion: v1
kind: Secret
metadata: {name: kept, namespace: default}
immutable: true
stringData: {password: correct horse}
`;

/** The status of each API server's answer to a credential. */
function answersTo(options: string, path = "/api/v1/nodes"): Promise<string[]> {
  return Promise.all(SERVERS.map((address) => statusOf(`https://${address}:6443${path}`, options)));
}

/** The names of the keys under which etcd has Secrets. */
async function keysOfSecrets(): Promise<string[]> {
  const names = await etcdctl(
    "m1",
    "get /registry/secrets/ --prefix | grep -ao 'k8s:enc:secretbox:v1:[^:]*'",
  );
  return [...new Set(names.trim().split("\n"))];
}

async function assertPasswordIsKept(): Promise<void> {
  assert.equal(
    atob(await kubectl("get", "secret", "kept", "-o", "jsonpath={.data.password}")),
    "correct horse",
  );
}

/** Puts the lab's kubeconfig on m1, as a certificate and a key. */
async function keepKubeconfig(path: string): Promise<void> {
  const text = await readFile(join(lab.dir, "kubeconfig"), "utf8");
  for (const [field, extension] of Object.entries({ certificate: "crt", key: "key" }))
    await runOn(
      "m1",
      `echo ${new RegExp(`client-${field}-data: (\\S+)`).exec(text)?.[1]} | base64 -d >${path}.${extension}`,
    );
}

async function upAndSave(): Promise<void> {
  await up();
  await saveKubeconfig();
}

describe("the keys of a compact cluster with a worker that 0.5.0 has built", function () {
  this.bail(true);
  withNewHosts(SHAPE);
  after(removeAll);

  it("are taken over by this release", async () => {
    await upWithRelease(5);
    await saveKubeconfig();
    await openSample(lab);
    await apply(USERS);
    await waitFor(120, "--for=condition=Ready", "pod/reader");
    await keepOldCredentials();
    await keepKubeconfig(`${OLD}/first`);
    const token =
      "kubectl --kubeconfig /etc/kubernetes/admin.conf get secret robot -o jsonpath={.data.token}";
    await runOn("m1", `${token} | base64 -d >${OLD}/token`);
    await etcdctl("m1", `snapshot save ${OLD}/etcd.db`);
    await writeFile(
      SNAPSHOT,
      gunzipSync(Buffer.from(await runOn("m1", `gzip -1c ${OLD}/etcd.db | base64`), "base64")),
    );
  });

  it("lock a leaked kubeconfig out, with no restart", async () => {
    const before = await processesOn(...MASTERS, "w1");
    assert.deepEqual(await answersTo(certificate(`${OLD}/first`)), ["200", "200", "200"]);
    await setCounters({ admin: 1 });
    const began = Date.now();
    const lockedOut = eventually(60, async () => {
      assert.deepEqual(await answersTo(certificate(`${OLD}/first`)), ["403", "403", "403"]);
      progress.say(`the old kubeconfig is refused ${(Date.now() - began) / 1000} s after the start of up`);
    });
    await Promise.all([upAndSave(), lockedOut]);
    await assert.rejects(runOn("m1", `kubectl --kubeconfig ${OLD}/admin.conf get nodes`), /Forbidden/);
    const joiner = [
      "auth",
      "can-i",
      "create",
      "secrets",
      "-n",
      "kube-system",
      "--as",
      "ha-kubernetes:joiner",
    ];
    await assert.rejects(kubectl(...joiner), /s:\nno\b/);
    await assertPasswordIsKept();
    assert.deepEqual(await processesOn(...MASTERS, "w1"), before);
    await keepKubeconfig(`${OLD}/second`);
  });

  it("are replaced by an `up` that is killed, which `ha health` tells", async () => {
    await setCounters({ encryptionKey: 1, serviceAccountKey: 1, clusterCa: 1, frontProxyCa: 1, etcdCa: 1 });
    assert.match(await preview(), /1\. trust the new .*restarts etcd, control plane, kubelet on m1, m2, m3/);
    const killed = await withClients(() =>
      disturbedUp(
        (started) => afterSaying(started, /m2: trust/, 3),
        ({ child }) => child.kill("SIGKILL"),
      ),
    );
    assert(killed.result);
    assert.match(await rotationFinding(), /clusterCa.* is unfinished/);
  });

  it("are in use after the next `up`, and the old ones stay for the pod and the token that need them", async () => {
    const before = await keysOfSecrets();
    await withClients(upAndSave);
    const now = await keysOfSecrets();
    assert.deepEqual([now.length, now.some((name) => before.includes(name))], [1, false]);
    await assertPasswordIsKept();
    await assertEtcdRefusesOldCa(SERVERS);
    const finding = await rotationFinding();
    assert.match(finding, /pods started before it was replaced: default\/reader\./);
    assert.match(finding, /Secrets have tokens that it has signed: default\/robot\./);
    assert.deepEqual(await answersTo(OLD_TOKEN, "/api"), ["200", "200", "200"]);
    for (const address of SERVERS)
      await runOn("m1", `curl -fsS --cacert ${OLD}/pki/ca.crt https://${address}:6443/readyz`);
    await assertUpChangesNothing();
  });

  it("are the only ones when nothing needs the old ones", async () => {
    await kubectl("delete", "pod/reader", "secret/robot");
    await withClients(upAndSave);
    assert.deepEqual(await answersTo(OLD_TOKEN, "/api"), ["401", "401", "401"]);
    assert.deepEqual(await answersTo(certificate(`${OLD}/second`)), ["401", "401", "401"]);
    const proxy = (directory: string): string =>
      `${certificate(`${directory}/pki/front-proxy-client`)} -H 'X-Remote-User: someone'`;
    assert.deepEqual(await answersTo(proxy(OLD)), ["401", "401", "401"]);
    assert.deepEqual(await answersTo(proxy("/etc/kubernetes")), ["403", "403", "403"]);
    for (const address of [...SERVERS, "192.168.10.111"]) {
      const ask = (directory: string): Promise<string> =>
        statusOf(`https://${address}:10250/pods`, certificate(`${directory}/pki/apiserver-kubelet-client`));
      assert.deepEqual([await ask(OLD), await ask("/etc/kubernetes")], ["401", "200"], address);
    }
    await eventually(90, async () => assert.doesNotMatch(await kubectl("top", "nodes"), /unknown/));
    assert.equal(await rotationFinding(), "");
    assert.equal((await ha("backup", "now")).code, 0);
    await assertNothingBroken();
  });

  it("never return by a lower counter", async () => {
    await setCounters({ clusterCa: 0 });
    assert.match(await refusedPreview(), /rotation\.clusterCa.*was 1/s);
    await setCounters({ clusterCa: 1 });
  });

  it("stay after the restore of a snapshot from before, whose Secrets the next `up` writes anew", async () => {
    const before = await keysOfSecrets();
    const { code, output } = await ha("restore", "--yes", SNAPSHOT);
    assert.equal(code, 0, output);
    await assertPasswordIsKept();
    assert.match(await rotationFinding(), /encryptionKey.* is unfinished/);
    await up();
    assert.deepEqual(await keysOfSecrets(), before);
    assert.equal(await rotationFinding(), "");
  });

  it("let a worker and a control plane node join", async () => {
    await addHost("w2", { ...SHAPE, workers: 2 });
    await addHost("m4", { ...SHAPE, workers: 2, masters: 4 });
    await up();
    await assertHosts(new Set([...MASTERS, "m4", "w1", "w2"]));
    await assertUpChangesNothing();
  });
});
