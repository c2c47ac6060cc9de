import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import type { TracedStep } from "../../../lab/events";
import { hostsOf } from "../../../lab/labHosts";
import { readState } from "../../../lab/up";
import { kubectl } from "./kubectl";
import { lab, runOn, saveKubeconfig, state, up } from "./lab";
import { MASTERS } from "./cluster";

/** Fingerprint of the cluster's CA in the state; undefined before the CA exists. */
export async function caInState(): Promise<string | undefined> {
  const { resources } = await state();
  const ca = resources.find(({ urn }) => urn.endsWith("::lab-pki-ca") && urn.includes("selfSignedCert"));
  const pem = ca?.outputs?.certPem;
  return typeof pem === "string" ? createHash("sha256").update(pem).digest("hex") : undefined;
}

/** Fails unless every master has the CA in the state. */
async function assertCaOnMasters(): Promise<void> {
  const ca = await caInState();
  for (const host of MASTERS)
    assert.equal((await runOn(host, "sha256sum /etc/kubernetes/pki/ca.crt")).split(" ")[0], ca, host);
}

/** Fails unless the members of stacked etcd are the masters, each once, and none is a learner. */
async function assertMembersOnce(): Promise<void> {
  const members = await kubectl(
    ...["-n", "kube-system", "exec", "etcd-m1", "--", "etcdctl", "--endpoints=https://127.0.0.1:2379"],
    ...["--cacert=/etc/kubernetes/pki/etcd/ca.crt", "--cert=/etc/kubernetes/pki/etcd/server.crt"],
    ...["--key=/etc/kubernetes/pki/etcd/server.key", "member", "list"],
  );
  const names = members.split("\n").map((line) => line.split(", ")[2] ?? "");
  assert.deepEqual(names.sort(), MASTERS);
  assert(!members.includes(", true"), members);
}

/** Fails unless a stacked build is one cluster: only one master ran `kubeadm init`, and all nodes are Ready. An `interrupted` one runs again. */
export async function assertOneCluster({ interrupted = false } = {}): Promise<void> {
  const { shape } = (await readState(lab))!;
  const names = hostsOf(shape).flatMap(({ name, role }) => (role === "loadbalancer" ? [] : [name]));
  await saveKubeconfig();
  await assertCaOnMasters();
  await assertMembersOnce();
  const inits = await Promise.all(
    MASTERS.map((host) => runOn(host, "grep -cx -e '-- init' /var/log/ha-kubernetes/apply.log || true")),
  );
  if (!interrupted) assert.equal(inits[0], "1", "runs of kubeadm init on m1");
  assert.deepEqual(
    MASTERS.filter((_, i) => inits[i] !== "0"),
    ["m1"],
    "hosts whose logs have a kubeadm init",
  );
  const nodes = await kubectl(
    "get",
    "nodes",
    "-o",
    'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}',
  );
  assert.deepEqual(
    nodes.trim().split("\n").sort(),
    names.map((name) => `${name} True`),
  );
}

/** Runs `up` again after an interruption, which must complete the cluster with the same CA; returns the steps of this run. */
export async function finishByRerun(): Promise<TracedStep[]> {
  const before = await caInState();
  const { steps } = await up();
  if (before) assert.equal(await caInState(), before, "a second CA was made");
  await assertOneCluster({ interrupted: true });
  return steps;
}
