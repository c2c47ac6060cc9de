import { strict as assert } from "node:assert";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import * as hosts from "../../../../lab/hosts/hosts";
import { SERVICES } from "../../../../lab/labHosts";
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
const SHAPE = { ...COMPACT, without: [...SERVICES, "metrics" as const], workers: 2, vm: ["w1:12", "w2:13"] };
const WITH_DRIVERS = images !== "" && charts !== "";
const NAMESPACE = "volumes";

const inTest = (...args: string[]) => kubectl("-n", NAMESPACE, ...args);
const volumeOf = (claim: string) => inTest("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}");

/** Makes a claim that is bound without a pod, as pods take minutes to start in emulation. */
async function claim(name: string, storageClassName: string, more: object = {}): Promise<void> {
  const spec = { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "64Mi" } }, ...more };
  const metadata = { name, namespace: NAMESPACE, annotations: { "volume.kubernetes.io/selected-node": "w2" } };
  await apply(JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec }));
  await waitFor(300, "-n", NAMESPACE, "--for=jsonpath={.status.phase}=Bound", `pvc/${name}`);
}

/** Starts a pod that is not root, with the claims ceph and nfs as directories and raw as a device. */
async function startPod(name: string, commands: string): Promise<void> {
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": "w2" },
    securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: "main",
        image: CHECK_IMAGE,
        command: ["sh", "-ec", `${commands}; echo done; exec sleep 9999`],
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
        volumeMounts: ["ceph", "nfs"].map((volume) => ({ name: volume, mountPath: `/${volume}` })),
        volumeDevices: [{ name: "raw", devicePath: "/raw" }],
      },
    ],
    volumes: ["ceph", "nfs", "raw"].map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
  };
  await apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name, namespace: NAMESPACE }, spec }));
  await waitFor(600, "-n", NAMESPACE, "--for=condition=Ready", `pod/${name}`);
}

const logOf = (pod: string) =>
  eventually(120, async () => {
    const log = await inTest("logs", pod);
    assert.match(log, /done/);
    return log;
  });

const imageOf = async (name: string) =>
  kubectl("get", "pv", await volumeOf(name), "-o", "jsonpath={.spec.csi.volumeAttributes.imageName}");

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
let image: string, lastVolume: string;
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
    await hosts.kill(lab, "w1");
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

  it("Ceph: an image outlives its claim, and goes with its volume", async () => {
    await claim("old-ceph", "ceph-rbd-ssd");
    const volume = await release("old-ceph");
    assert.equal((await cephImages()).length, 1);
    await deleteVolume(volume);
    assert.deepEqual(await cephImages(), []);
  });

  it("NFS: a directory outlives its claim, and is archived with its volume", async () => {
    // The controller mounts the share too.
    await kubectl("cordon", ...MASTERS);
    await kubectl("-n", "csi-driver-nfs", "delete", "pod", "-l", "app=csi-nfs-controller", "--field-selector=spec.nodeName!=w2");
    await claim("old-nfs", "nfs-client");
    const volume = await release("old-nfs");
    await writeFile(join(nfs.directory, volume, "file"), "old");
    await deleteVolume(volume);
    assert.equal(await readFile(join(nfs.directory, `archived-${volume}`, "file"), "utf8"), "old");
  });

  it("are written by one pod, and read by another", async () => {
    await claim("ceph", "ceph-rbd-ssd");
    await claim("raw", "ceph-rbd-ssd", { volumeMode: "Block" });
    await claim("nfs", "nfs-client", { accessModes: ["ReadWriteMany"] });
    [image, lastVolume] = [await imageOf("ceph"), await volumeOf("nfs")];
    await startPod("writer", "echo one >/ceph/file; echo two >/nfs/file");
    await logOf("writer");
    await startPod("reader", "cat /ceph/file /nfs/file");
    assert.match(await logOf("reader"), /^one\ntwo\n/);
  });

  it("Ceph: a mounted volume grows with its claim", async () => {
    await inTest("patch", "pvc", "ceph", "-p", '{"spec": {"resources": {"requests": {"storage": "256Mi"}}}}');
    await waitFor(300, "-n", NAMESPACE, "--for=jsonpath={.status.capacity.storage}=256Mi", "pvc/ceph");
    assert(Number(await runOn("w2", "df -m -t ext4 --output=size,source | awk '/rbd/ { print $1; exit }'")) > 200);
  });
});

describe("`destroy`", function () {
  this.timeout(0);

  it("wipes the virtual machine, and leaves its firewall", async () => {
    await destroyAndCheck();
    assert.equal(await firewall(), rules);
  });
});

describe("volumes that `destroy` has found mounted", function () {
  this.timeout(0);
  needDrivers();

  it("keep their data, and are free for another cluster", async () => {
    assert.equal(await readFile(join(nfs.directory, lastVolume, "file"), "utf8"), "two\n");
    const read = `rm -f image; rbd export --no-progress kubernetes/${image} image; debugfs -R 'cat file' image 2>/dev/null`;
    assert.equal(await ceph.shell(read), "one");
    for (const name of await cephImages()) assert.match(await ceph.shell(`rbd status kubernetes/${name}`), /Watchers: none/);
  });

  it("Ceph: a host that was cut off can't write after another one has", async () => {
    const key = await ceph.shell("ceph auth get-key client.kubernetes");
    // As the driver maps it.
    const map = `modprobe rbd && echo '${ceph.monitors.join()} name=kubernetes,secret=${key} kubernetes ${image}' >/sys/bus/rbd/add_single_major`;
    const write = "timeout -s KILL 300 dd if=/dev/zero of=/dev/rbd0 count=1 oflag=direct";
    await hosts.start(lab, "w1");
    await runOn("w1", `${map} && ${write}`);
    await hosts.cut(lab, "w1");
    await runOn("w2", `${map} && ${write}`);
    await hosts.uncut(lab, "w1");
    await assert.rejects(runOn("w1", write), /shutdown|Input\/output error/);
  });
});
