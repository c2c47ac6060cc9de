import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT_WITH_WORKER, MASTERS, withCluster } from "../../support/cluster";
import { ha, startHa } from "../../support/ha";
import { kubectl } from "../../support/kubectl";
import { editConfig, failingUp, progress, runOn, up } from "../../support/lab";
import { cordoned, processesOn, stagesOf } from "../../support/upgrade";

const NODES = [...MASTERS, "w1"];
const MANIFEST = "/etc/kubernetes/manifests/kube-scheduler.yaml";

/** Runs an `up` with these sections that must fail; returns its errors, and the hosts on which something has restarted. */
async function failWith(sections: object): Promise<{ errors: string; restarted: string[] }> {
  const before = await processesOn(...NODES);
  await editConfig((cluster) => Object.assign(cluster, { controlPlane: {}, kubelet: {} }, sections));
  const errors = await progress.stage("failing up", failingUp);
  const after = await processesOn(...NODES);
  return { errors, restarted: NODES.filter((_, i) => before[i] !== after[i]) };
}

async function kubeletConfig(node: string): Promise<Record<string, unknown>> {
  const text = await kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/configz`);
  return (JSON.parse(text) as { kubeletconfig: Record<string, unknown> }).kubeletconfig;
}

describe("settings of a running cluster", () => {
  withCluster(COMPACT_WITH_WORKER);

  it("show no drift after the build", async () => {
    const { code, stdout } = await ha("drift");
    assert.equal(code, 0, stdout);
    assert.doesNotMatch(stdout, /added/);
  });

  it("stop at a misspelt flag before anything restarts", async () => {
    const { errors, restarted } = await failWith({ controlPlane: { apiServerArgs: { "event-tll": "4h" } } });
    assert.match(errors, /kube-apiserver refuses a flag: unknown flag: --event-tll/);
    assert.deepEqual(restarted, []);
  });

  it("stop at the first API server that does not start, which goes back", async () => {
    const { errors, restarted } = await failWith({
      controlPlane: { apiServerArgs: { "audit-log-format": "xml" } },
    });
    assert.match(errors, /kube-apiserver exits at each start: .*invalid audit log format xml[^]*works again/);
    assert.equal(restarted.length, 1);
    for (const master of MASTERS)
      assert.equal(await runOn(master, "pgrep -a kube-apiserver | grep -vc format=xml"), "1");
  });

  it("stop at the first kubelet that does not start, which goes back", async () => {
    const { errors, restarted } = await failWith({ kubelet: { systemReserved: { memory: "900Gi" } } });
    assert.match(errors, /the kubelet exits at each start: .*Allocatable[^]*works again/);
    assert.equal(restarted.length, 1);
    assert.deepEqual((await kubeletConfig(restarted[0]!))["systemReserved"], { cpu: "50m", memory: "256Mi" });
    assert.equal(await cordoned(), "");
  });

  const proxyModes = (): Promise<string[]> =>
    Promise.all(NODES.map((node) => runOn(node, "curl -fsS http://127.0.0.1:10249/proxyMode")));
  const setProxyMode = (proxyMode: string): Promise<void> =>
    editConfig((cluster) =>
      Object.assign(cluster, {
        controlPlane: {},
        kubelet: {},
        network: { ...(cluster["network"] as object), proxyMode },
      }),
    );

  it("stop at the first kube-proxy that does not start, which goes back", async function () {
    if (existsSync("/proc/net/ip_vs")) pend(this, "needs a kernel without IPVS");
    const pids = () => Promise.all(NODES.map((node) => runOn(node, "pgrep -x kube-proxy")));
    const before = await pids();
    await setProxyMode("ipvs");
    const errors = await progress.stage("failing up", failingUp);
    assert.match(errors, /kube-proxy exits in mode ipvs on \w+: .*ipvs.*mode iptables again/i);
    assert.deepEqual(new Set(await proxyModes()), new Set(["iptables"]));
    assert.equal((await pids()).filter((pid, i) => pid !== before[i]).length, 1);
  });

  it("change kube-proxy's mode, and leave none of its old rules", async () => {
    await setProxyMode("nftables");
    const before = await processesOn(...NODES);
    assertChecksPassed(await up());
    assert.deepEqual(new Set(await proxyModes()), new Set(["nftables"]));
    assert.deepEqual(await processesOn(...NODES), before);
    for (const node of NODES) assert.doesNotMatch(await runOn(node, "iptables-save -t nat"), /KUBE-SERVICES/);
  });

  it("reach all hosts: names, flags, audit rules, kubelet, etcd and the profile", async () => {
    await editConfig((cluster) =>
      Object.assign(cluster, {
        profile: "medium",
        controlPlane: {
          extraSans: ["new.example.com"],
          apiServerArgs: { "event-ttl": "4h" },
          auditRules: [{ level: "RequestResponse", resources: [{ resources: ["limitranges"] }] }],
        },
        kubelet: { containerLogMaxSize: "50Mi" },
        etcd: { ...(cluster["etcd"] as object), quotaGiB: 4 },
      }),
    );
    await up();
    assert.ok((await stagesOf("up")).includes("w1: kubelet and containerd"));
    assert.deepEqual(
      (await stagesOf("up")).filter((stage) => /drained|scheduler/.test(stage)),
      [],
    );
    for (const [i, master] of MASTERS.entries()) {
      const commands = await runOn(master, "ps -ww -eo args");
      assert.match(commands, /kube-apiserver .*--default-not-ready-toleration-seconds=120.*--event-ttl=4h/);
      assert.match(commands, /etcd .*--quota-backend-bytes=4294967296/);
      const server = `--server https://192.168.10.${101 + i}:6443 --tls-server-name new.example.com`;
      await runOn(master, `kubectl --kubeconfig /etc/kubernetes/admin.conf ${server} get limitranges`);
      await runOn(
        master,
        `grep -q '"level":"RequestResponse".*limitranges' /var/log/kubernetes/audit/audit.log`,
      );
    }
    for (const node of NODES) assert.equal((await kubeletConfig(node))["containerLogMaxSize"], "50Mi");
    const published = await kubectl(
      "-n",
      "kube-system",
      "get",
      "configmaps",
      "kubeadm-config",
      "kubelet-config",
      "-o",
      "yaml",
    );
    assert.match(published, /event-ttl[^]*50Mi/);
  });

  it("that were changed by hand are shown without secrets, and put right", async () => {
    await runOn("m2", `sed -i 's/--profiling=false/--profiling=true/' ${MANIFEST}`);
    await runOn(
      "m3",
      "echo '# password: hunter2' >>/etc/haproxy/ha-kubernetes.cfg; echo '# hunter2' >>/etc/kubernetes/ha/encryption.yaml",
    );
    await runOn(
      "w1",
      "rm /etc/systemd/system/containerd.service; echo '[Service]' >/etc/systemd/system/kubelet.service.d/own.conf",
    );
    const { code, stdout } = await ha("drift");
    assert.equal(code, 1);
    assert.match(stdout, /m2: changed .*kube-scheduler.yaml[^]*\+ +- --profiling=true/);
    assert.match(stdout, /m3: changed .*encryption.yaml[^]*m3: changed .*haproxy/);
    assert.match(stdout, /w1: deleted .*containerd.service\nw1: added .*own.conf\n.*ha drift --fix/);
    assert.doesNotMatch(stdout, /hunter2/);

    const fix = await startHa("drift", "--fix");
    await fix.says("can do without m2");
    const reboot = await startHa("reboot", "w1");
    await reboot.says("waiting for another run: ha drift --fix");
    reboot.child.kill();
    assert.equal((await fix.ended).code, 0);
    assert.equal((await ha("drift")).code, 0);
    assert.match(await runOn("m2", "pgrep -a kube-scheduler"), /--profiling=false/);
    await runOn("m2", "grep -r profiling=true /var/lib/ha-kubernetes/replaced");
    await runOn("w1", "rm /etc/systemd/system/kubelet.service.d/own.conf");
  });
});
