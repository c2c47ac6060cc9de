import { strict as assert } from "node:assert";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import { serveCeph, type Ceph } from "../../../../lab/site/ceph";
import { serveNfs, type Nfs } from "../../../../lab/site/nfs";
import { engineOf } from "../../../../lab/up";
import { pend } from "../../../unit/support/programs";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, MASTERS, withNewHosts } from "../../support/cluster";
import { destroyAndCheck } from "../../support/destroy";
import { ha } from "../../support/ha";
import { deleteLines } from "../../support/hostLines";
import { apply, createNamespace, kubectl, waitFor } from "../../support/kubectl";
import { editConfig, lab, runOn, saveKubeconfig, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

// Ceph's node plugin runs on the containers too, and exits if `modprobe rbd` fails. In its image that command has to succeed there.
const { LAB_IMAGES: images = "", LAB_CHARTS: charts = "" } = process.env;

/** Two CPUs emulate one node, but not two. So w2 is the node, and w1 stays outside of the cluster, as another client of Ceph. */
const VMS = ["w1", "w2"];
const SHAPE = { ...COMPACT, workers: 2, vm: ["w1:12", "w2:13"] };
const WITH_DRIVERS = images !== "" && charts !== "";
const NAMESPACE = "volumes";
/** The claim that pods get as a device. */
const RAW = "raw";

const inTest = (...args: string[]) => kubectl("-n", NAMESPACE, ...args);
const inPod = async (pod: string, command: string) => (await inTest("exec", pod, "--", "sh", "-c", command)).trim();
const volumeOf = (claim: string) => inTest("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}");
const deletePods = (...pods: string[]) => inTest("delete", "pod", ...pods, "--grace-period=1", "--wait=false");

function claim(name: string, storageClassName: string, mode: string, storage = "64Mi"): Promise<string> {
  const spec = { storageClassName, volumeMode: name === RAW ? "Block" : "Filesystem", accessModes: [mode], resources: { requests: { storage } } };
  const metadata = { name, namespace: NAMESPACE };
  return apply(JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec }));
}

/** Starts a pod that is not root, with the claim at /data. */
async function startPod(name: string, claimName: string): Promise<void> {
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": "w2" },
    securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: "main",
        image: CHECK_IMAGE,
        command: ["sleep", "9999"],
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
        ...(claimName === RAW
          ? { volumeDevices: [{ name: "data", devicePath: "/data" }] }
          : { volumeMounts: [{ name: "data", mountPath: "/data" }] }),
      },
    ],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  };
  await apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name, namespace: NAMESPACE }, spec }));
  await waitFor(240, "-n", NAMESPACE, "--for=condition=Ready", `pod/${name}`);
}

/** Deletes a claim; gives its volume when that is released. */
async function release(name: string): Promise<string> {
  const volume = await volumeOf(name);
  await inTest("delete", "pvc", name, "--wait=false");
  await waitFor(180, "--for=jsonpath={.status.phase}=Released", `pv/${volume}`);
  return volume;
}

/** Deletes a released volume as docs/operations/storage.md says. */
async function deleteVolume(volume: string): Promise<void> {
  await kubectl("patch", "pv", volume, "-p", '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}');
  await waitFor(180, "--for=delete", `pv/${volume}`);
}

/** The commands of the manual that make Ceph's pool and user. */
async function cephCommands(): Promise<string> {
  const page = await readFile(join(lab.root, "docs/operations/storage.md"), "utf8");
  return /```sh\n(ceph osd pool create[^`]*)```/.exec(page)?.[1] ?? assert.fail("the page makes no pool");
}

let ceph: Ceph;
let nfs: Nfs;
/** The Ceph image and the NFS volume that outlive the cluster. */
let image: string | undefined, lastVolume: string;
const cephImages = async () => (await ceph.shell("rbd ls kubernetes")).split("\n").filter(Boolean);

async function addStorage(): Promise<void> {
  [ceph, nfs] = [await serveCeph(lab), await serveNfs(lab)];
  await ceph.shell(await cephCommands());
  const input = await ceph.shell("ceph auth get-key client.kubernetes");
  await (await engineOf(lab)).pulumi(["config", "set", "--secret", "cephKey"], { input });
  await editConfig((cluster) => {
    cluster["storage"] = {
      ceph: { clusterId: ceph.clusterId, monitors: ceph.monitors, pool: "kubernetes", keySecret: "cephKey" },
      nfs: { server: nfs.server, share: nfs.share },
      // The checks mount a volume of the default class, on any node.
      defaultClass: "local-path",
    };
  });
}

function needDrivers(): void {
  before(function () {
    if (!WITH_DRIVERS) pend(this, "needs the CSI drivers' images in LAB_IMAGES and their charts in LAB_CHARTS");
  });
}

const swap = (host: string) => runOn(host, "swapon --noheadings --show=NAME");
const firewall = () => runOn("w2", "iptables -S | sort");
let rules: string;

describe("virtual machines with ufw", function () {
  this.timeout(0);
  withNewHosts({ ...SHAPE, ...(WITH_DRIVERS && { images, charts }) });

  it("have Debian 12 and 13, cgroup v2, swap, and not yet the packages", async () => {
    const facts = ". /etc/os-release; echo $VERSION_ID $(stat -fc %T /sys/fs/cgroup) $(command -v socat jq)";
    assert.deepEqual(await Promise.all(VMS.map((host) => runOn(host, facts))), ["12 cgroup2fs", "13 cgroup2fs"]);
    assert.equal(await swap("w2"), "/dev/vdb");
    rules = await firewall();
    assert.match(rules, /^-P INPUT DROP$/m);
  });

  it("one joins a cluster that passes its checks", async () => {
    await deleteLines("w1");
    if (WITH_DRIVERS) await addStorage();
    assertChecksPassed(await up());
    await saveKubeconfig();
    await createNamespace(NAMESPACE);
  });

  it("it works again after `ha reboot`, without swap", async () => {
    const { code, output } = await ha("reboot", "w2");
    assert.equal(code, 0, output);
    assert.equal(await swap("w2"), "");
  });
});

describe("volumes on a Ceph cluster and an NFS server", function () {
  this.timeout(0);
  needDrivers();

  it("Ceph: a second pod reads what the first has written", async () => {
    await claim("ceph", "ceph-rbd-ssd", "ReadWriteOnce");
    await startPod("writer", "ceph");
    await inPod("writer", "echo kept >/data/file");
    await deletePods("writer");
    await eventually(240, async () => assert.equal(await runOn("w2", "ls /sys/bus/rbd/devices"), ""));
    await startPod("reader", "ceph");
    assert.equal(await inPod("reader", "cat /data/file"), "kept");
  });

  it("Ceph: a mounted volume grows with its claim", async () => {
    const mebibytes = async () => Number(await runOn("w2", "df -m --output=size /dev/rbd0 | tail -n 1"));
    assert((await mebibytes()) <= 64);
    await claim("ceph", "ceph-rbd-ssd", "ReadWriteOnce", "256Mi");
    await eventually(240, async () => assert((await mebibytes()) > 200));
  });

  it("Ceph: the image outlives its claim, and goes with its volume", async () => {
    await deletePods("reader");
    const volume = await release("ceph");
    assert.equal((await cephImages()).length, 1);
    await deleteVolume(volume);
    assert.deepEqual(await cephImages(), []);
  });

  it("NFS: two pods share a volume", async () => {
    // The controller mounts the share too.
    await kubectl("cordon", ...MASTERS);
    await kubectl("-n", "csi-driver-nfs", "delete", "pod", "-l", "app=csi-nfs-controller", "--field-selector=spec.nodeName!=w2");
    await claim("nfs", "nfs-client", "ReadWriteMany");
    await Promise.all([startPod("one", "nfs"), startPod("other", "nfs")]);
    await inPod("one", "echo shared >/data/file");
    assert.equal(await inPod("other", "cat /data/file"), "shared");
  });

  it("NFS: the directory outlives its claim, and is archived with its volume", async () => {
    await deletePods("one", "other");
    const volume = await release("nfs");
    assert.deepEqual(await readdir(nfs.directory), [volume]);
    await deleteVolume(volume);
    assert.equal(await readFile(join(nfs.directory, `archived-${volume}`, "file"), "utf8"), "shared\n");
    // For the last test, while the controller runs on w2.
    await claim("last-nfs", "nfs-client", "ReadWriteMany");
    await waitFor(180, "-n", NAMESPACE, "--for=jsonpath={.status.phase}=Bound", "pvc/last-nfs");
  });

  it("Ceph: a host that is cut off can't write any more after the volume has moved", async () => {
    await kubectl("uncordon", ...MASTERS);
    await claim("last-ceph", "ceph-rbd-ssd", "ReadWriteOnce");
    await startPod("first", "last-ceph");
    await deletePods("first");
    await eventually(240, async () => assert.equal(await runOn("w2", "ls /sys/bus/rbd/devices"), ""));
    [image] = await cephImages();
    // As the driver maps it.
    const key = await ceph.shell("ceph auth get-key client.kubernetes");
    const map = `${ceph.monitors.join()} name=kubernetes,secret=${key} kubernetes ${image}`;
    const write = "echo lost | timeout -s KILL 300 dd of=/mnt/lost conv=fsync";
    await runOn("w1", `modprobe rbd && echo '${map}' >/sys/bus/rbd/add_single_major && mount /dev/rbd0 /mnt && ${write}`);
    await hosts.cut(lab, "w1");
    await startPod("last-ceph", "last-ceph");
    assert.equal(await inPod("last-ceph", "cat /data/lost"), "lost");
    await hosts.uncut(lab, "w1");
    await assert.rejects(runOn("w1", write), /shutdown|Input\/output error|Read-only/);
  });

  it("are mounted side by side, also a raw device", async () => {
    await claim(RAW, "ceph-rbd-ssd", "ReadWriteOnce");
    await Promise.all([startPod("last-nfs", "last-nfs"), startPod(RAW, RAW)]);
    for (const name of ["last-ceph", "last-nfs"]) await inPod(name, "echo last >/data/file");
    lastVolume = await volumeOf("last-nfs");
  });
});

describe("`destroy`", function () {
  this.timeout(0);

  it("wipes the virtual machine, and leaves its firewall", async () => {
    await hosts.kill(lab, "w1");
    await destroyAndCheck();
    assert.equal(await firewall(), rules);
  });
});

describe("volumes that `destroy` has found mounted", function () {
  this.timeout(0);
  needDrivers();

  it("keep their data, and are free for another cluster", async () => {
    assert.equal(await readFile(join(nfs.directory, lastVolume, "file"), "utf8"), "last\n");
    assert.equal(await ceph.shell(`rbd export --no-progress kubernetes/${image} image; debugfs -R 'cat file' image 2>/dev/null`), "last");
    for (const name of await cephImages()) assert.match(await ceph.shell(`rbd status kubernetes/${name}`), /Watchers: none/);
  });
});
