import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { assertAllReportedWithin, errorTimes } from "../../support/eventLog";
import { COMPACT, withNewHosts } from "../../support/cluster";
import { assertOneCluster } from "../../support/clusterAssertions";
import { assertChecksPassed } from "../../support/checks";
import { failingUp, lab, runOn, progress, up } from "../../support/lab";
import { listen } from "../../support/ownThings";
import { eventually, sleep } from "../../support/timeouts";
import { startFakeServer, stopFakeServer } from "../../support/fakeArtifactServer";

/** Shell that kills the running script of ha-kubernetes and its child processes: they all have its lock file open. */
const KILL_SCRIPT = `
  for fd in /proc/[0-9]*/fd/*; do
    [[ "$(readlink "$fd")" != /run/lock/ha-kubernetes-*.sh.lock ]] || pids="$pids $(cut -d/ -f3 <<<"$fd")"
  done
  kill -KILL $pids`;

const CTR = "ctr -n k8s.io images";

/** As if the registry were out of reach: the host has the pod network's image under another name only. */
const HIDE_NETWORK_IMAGE = `image=$(${CTR} list -q | grep /kube-router:) && ${CTR} tag $image hidden-$image && ${CTR} remove $image`;

describe("a first build that meets one fault after the other", () => {
  withNewHosts(COMPACT);

  const faults = new Map<RegExp, () => Promise<unknown>>([
    [
      /m1: \/var\/lib\/etcd\/member exists already\. Likely cause: .*etcd member before\. Next: .*rm -rf/,
      () => runOn("m1", "rmdir /var/lib/etcd/member"),
    ],
    [
      /m2: \/var\/lib\/etcd has \d+ MiB free, 1024 MiB are needed\. Likely cause: .*\. Next: make room/,
      () => runOn("m2", "umount /var/lib/etcd"),
    ],
    [
      /m1: port 6443 is in use by socat\. Likely cause: .*\. Next: stop it/,
      () => runOn("m1", "systemctl stop squatter"),
    ],
    [
      /m2: http.* has sha256 [0-9a-f]{64}, pinned is [0-9a-f]{64}\. Likely cause: .*\. Next: don't use it/,
      () => stopFakeServer("m2"),
    ],
    [/m3: no ssh connection to 192\.168\.10\.103: .*(EHOSTUNREACH|timed out)/i, () => hosts.start(lab, "m3")],
  ]);

  before(async () => {
    await runOn("m1", "mkdir -p /var/lib/etcd/member");
    await runOn("m2", "mount -t tmpfs -o size=100m tmpfs /var/lib/etcd");
    await runOn("m1", listen(6443));
    await startFakeServer("m2");
    await hosts.kill(lab, "m3");
  });

  it("reports each fault within a minute: old data, a full disk, a port in use, a changed file, an unreachable host", async () => {
    await assertAllReportedWithin(60, faults);
  });

  /** Causes a fault on a master during `kubeadm join`; returns the seconds until `up` reported an error of that master. */
  async function failDuringJoin(host: string, fault: () => Promise<unknown>): Promise<number> {
    let start = 0;
    const [errors] = await Promise.all([
      failingUp(),
      eventually(600, () => runOn(host, "pgrep -f '^kubeadm join'")).then(async () => {
        await sleep(3000);
        start = Date.now() / 1000;
        await fault();
      }),
    ]);
    const { reported } = await errorTimes(new RegExp(`-master.sh apply host=${host} `));
    progress.say(`${host}: ${errors.slice(0, 400)}`);
    return reported - start;
  }

  it("reports within a minute that the script of a joining master was killed", async () => {
    // For the last fault, which shows only when all masters have joined. It must be there before m2's kubelet starts a pod.
    const staged = () => runOn("m2", `test -e /var/log/ha-kubernetes/apply.log && ${HIDE_NETWORK_IMAGE}`);
    const [seconds] = await Promise.all([
      failDuringJoin("m2", () => runOn("m2", KILL_SCRIPT)),
      eventually(300, staged),
    ]);
    assert(seconds < 60, `it took ${seconds} s`);
  });

  it("reports within a minute that a joining master has lost power and booted again", async () => {
    const seconds = await failDuringJoin("m2", async () => {
      await hosts.kill(lab, "m2");
      await hosts.start(lab, "m2");
    });
    assert(seconds < 60, `it took ${seconds} s`);
  });

  it("names a pod network that does not start on one node with the words of its pod, and blames no service", async () => {
    const errors = await failingUp();
    assert.match(
      errors,
      /the pod network \(kube-router\) .* on m2: pod kube-router-\S+ .*(ImagePull|ErrImage)/,
    );
    assert.doesNotMatch(errors, /metrics-server/);
  });

  it("is completed by another `up` after the last repair, as one cluster", async () => {
    await runOn("m2", `image=$(${CTR} list -q | grep ^hidden-) && ${CTR} tag $image \${image#hidden-}`);
    assertChecksPassed(await up());
    await assertOneCluster();
  });
});
