import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { EXTERNAL, withCluster } from "../../support/cluster";
import { expireCertificates, expireKubeletCertificate } from "../../support/expiredCertificates";
import { health, startHa } from "../../support/ha";
import { apply, createNamespace, kubectl, NODES, readyNodes, waitFor } from "../../support/kubectl";
import { runOn } from "../../support/lab";
import { commandsOf, runAsOperator } from "../../support/operatorShell";
import { eventually, scaled } from "../../support/timeouts";
import { etcdctl } from "../../support/etcd";

const NAMESPACE = "recovery";
const REJOIN_LOG = "/var/log/ha-kubernetes/rejoin.log";

/** Kills the script of `ha etcd rejoin` on a host once it has begun this step. It would outlive `ha`. */
async function killRejoinAt(host: string, step: string): Promise<void> {
  const begun = `until grep -qsx -e "-- ${step}" ${REJOIN_LOG}; do sleep 0.05; done`;
  // The last step is short: the script may have ended already.
  const kill = `pkill -KILL -f '^bash .ha-kubernetes-etcd.sh rejoin'${step === "copy" ? " || true" : ""}`;
  await runOn(host, `set -e; timeout ${scaled(120)} sh -c '${begun}'; ${kill}`);
}

/** Waits until `ha health` reports a failure of this check, with these texts for what was seen and for the next step. */
function assertReported(check: string, seen: RegExp, next: RegExp): Promise<void> {
  return eventually(120, async () => {
    const { findings } = await health();
    const finding = findings.find((found) => found.check === check && found.verdict === "fail");
    assert.match(finding?.seen ?? "", seen, JSON.stringify(findings, null, 1));
    assert.match(finding?.next ?? "", next);
  });
}

/** Waits until `ha health` reports no failure, and a new pod on the node connects to the API by its DNS name. */
async function assertHealthy(node = "w2"): Promise<void> {
  await eventually(180, async () => {
    const { findings } = await health();
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
    assert.equal(await readyNodes(), NODES);
  });
  const spec = {
    nodeName: node,
    restartPolicy: "Never",
    containers: [
      {
        name: "probe",
        image: CHECK_IMAGE,
        args: ["connect", "kubernetes.default:443", "--timeout=5s"],
      },
    ],
  };
  await eventually(60, async () => {
    await kubectl("-n", NAMESPACE, "delete", "pod", "probe", "--ignore-not-found");
    const metadata = { name: "probe", namespace: NAMESPACE };
    await apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata, spec }));
    await waitFor(20, "-n", NAMESPACE, "--for=jsonpath={.status.phase}=Succeeded", "pod/probe");
  });
}

describe("docs/operations/recovery", () => {
  withCluster(EXTERNAL);
  before(() => createNamespace(NAMESPACE));
  after(() => kubectl("delete", "namespace", NAMESPACE, "--wait=false", "--ignore-not-found"));

  const itRepairs = (page: string, title: string, run: (commands: string[]) => Promise<unknown>) =>
    it(`${page} repairs ${title}`, async function () {
      this.timeout(scaled(900) * 1000);
      await run(await commandsOf(`recovery/${page}`));
    });

  itRepairs("etcd-member.md", "a member whose database is damaged", async ([repair = ""]) => {
    await runOn(
      "e2",
      "systemctl kill -s KILL etcd; systemctl stop etcd; " +
        "head -c 65536 /dev/urandom | dd of=/var/lib/etcd/member/snap/db conv=notrunc; systemctl start --no-block etcd",
    );
    await assertReported("services", /^etcd on e2 is (activating|failed)/, /^ha etcd rejoin e2/);
    await runAsOperator(repair, { HOST: "e2" });
    await assertHealthy();
  });

  it("`ha etcd rejoin` completes an earlier run that was killed before or after its new member started", async function () {
    this.timeout(scaled(600) * 1000);
    // These steps begin when the learner is added, and when it has started.
    for (const step of ["start", "copy"]) {
      await runOn("e3", `rm -f ${REJOIN_LOG}`);
      await runOn("e3", "systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member");
      const first = await startHa("etcd", "rejoin", "e3", "--yes");
      await killRejoinAt("e3", step);
      first.child.kill("SIGKILL");
      const { code, output } = await (await startHa("etcd", "rejoin", "e3", "--yes")).ended;
      assert.equal(code, 0, output);
      const members = await etcdctl("e1", "member list");
      assert.equal(members.match(/, started, e\d, .*, false$/gm)?.length, 3, members);
    }
  });

  itRepairs("pod-network.md", "a node without its network configuration", async ([repair = ""]) => {
    await runOn("w2", "rm -f /etc/cni/net.d/*");
    await assertReported(
      "nodes",
      /no configuration of the pod network: w2$/,
      /delete pod -l k8s-app=kube-router .*=w2$/,
    );
    await runAsOperator(repair, { NODE: "w2" });
    await assertHealthy();
  });

  itRepairs("pod-network.md", "a deleted DaemonSet", async ([, repair = ""]) => {
    await kubectl("-n", "kube-system", "delete", "daemonset", "kube-router");
    await assertReported("network", /^daemonset\/kube-router is missing/, /^pulumi up --refresh$/);
    await runAsOperator(repair);
    await assertHealthy();
  });

  itRepairs("dns.md", "an invalid Corefile without running pods", async ([repair = ""]) => {
    const wrong = JSON.stringify({ data: { Corefile: ".:53 {\n  nonsense\n}\n" } });
    await kubectl("-n", "kube-system", "patch", "configmap", "coredns", "-p", wrong);
    await kubectl("-n", "kube-system", "scale", "deployment", "coredns", "--replicas=0");
    await assertReported("dns", /^no server answers at 10\.96\.0\.10$/, /^ha repair dns$/);
    await runAsOperator(repair);
    await assertHealthy();
  });

  itRepairs("dns.md", "a deleted Deployment", async ([repair = ""]) => {
    await kubectl("-n", "kube-system", "delete", "deployment", "coredns");
    await assertReported("dns", /^no server answers/, /^ha repair dns$/);
    await runAsOperator(repair);
    // This second repair has not overwritten the copy that the first one made.
    await runOn("m1", "grep -q nonsense /var/lib/ha-kubernetes/coredns-*.yaml");
    await assertHealthy();
  });

  itRepairs("full-disk.md", "a disk full of old snapshots", async ([look, clean, room, pods]) => {
    const folder = "/var/lib/ha-kubernetes";
    await runOn("e1", `rm -f ${folder}/etcd-backups/*.{db,json}; ha-kubernetes-etcd-backup take`);
    // The folder is moved to a file system of 1.2 GiB, which is filled with old snapshots.
    await runOn(
      "e1",
      `set -e; cp -a ${folder} /root/copy; mount -t tmpfs -o size=1200m snapshots ${folder}; cp -a /root/copy/. ${folder}/; rm -r /root/copy
      for day in 10 11 12 13; do fallocate -l 270m ${folder}/etcd-backups/202612\${day}T000000Z-e1.db; done`,
    );
    try {
      await assertReported("disks", /^filling: \/var\/lib\/ha-kubernetes of e1 9\d %/, /full-disk\.md/);
      const seen = await runAsOperator(look ?? "", { HOST: "e1", PATH: folder });
      assert.match(seen, /G\s+\/var\/lib\/ha-kubernetes\/etcd-backups/);
      for (const commands of [clean, room, pods]) await runAsOperator(commands ?? "", { HOST: "e1" });
      await assertHealthy();
    } finally {
      await runOn("e1", `umount ${folder}`);
    }
  });

  itRepairs(
    "certificates.md",
    "expired certificates of a kubelet, and of kubeadm on every control plane node",
    async ([repair = ""]) => {
      await expireKubeletCertificate("w2");
      await assertReported(
        "certificates",
        /^expired, or expires today: .*kubelet-client-current\.pem on w2$/,
        /^ha repair certificates$/,
      );
      await Promise.all(["m1", "m2", "m3"].map(expireCertificates));
      await assertReported(
        "certificates",
        /^expired, .*apiserver\.crt[^;]* on m1, m2, m3(;|$)/,
        /^ha repair certificates$/,
      );
      await runAsOperator(repair);
      await assertHealthy();
    },
  );
});
