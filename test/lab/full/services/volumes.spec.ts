import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { chartOf } from "../../../../components/charts/charts";
import { RESTRICTED } from "../../../../components/objects/pods";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { CEPH_CSI_IMAGES, NFS_CSI_IMAGES } from "../../../../components/spec/services";
import { NFS_NAMESPACE } from "../../../../components/spec/wellKnown";
import * as hosts from "../../../../lab/hosts/hosts";
import { SERVICES, type Shape } from "../../../../lab/labHosts";
import { checkOwnFiles } from "../../../../lab/ownFiles";
import { engineOf } from "../../../../lab/up";
import { pend } from "../../../unit/support/programs";
import { WORKER } from "../../support/clients";
import { beforeWithoutTimeout, COMPACT_WITH_WORKER, withNewHosts } from "../../support/cluster";
import { apply, createNamespace, kubectl, kubectlOnM1, waitFor } from "../../support/kubectl";
import { editConfig, lab, saveKubeconfig, up } from "../../support/lab";
import { ceph, rbd, SHARE, startStorageServers, stopStorageServers } from "../../support/storageServers";
import { eventually, scaled } from "../../support/timeouts";

const { LAB_IMAGES: images = "", LAB_CHARTS: charts = "" } = process.env;
const SHAPE: Shape = {
  ...COMPACT_WITH_WORKER,
  without: ["metrics", ...SERVICES],
  vm: ["w1"],
  images,
  charts,
};
const NAMESPACE = "volume-test";
const CLASSES = { ceph: "ceph-rbd-ssd", nfs: "nfs-client" };
type Claim = keyof typeof CLASSES;

/** Seconds for a step on an emulated machine. */
const SLOW = 600;

/** Only the kernel of w1 is sure to have both clients. Its taint keeps other pods off, as it is slow. */
const ON_W1 = { nodeSelector: { "kubernetes.io/hostname": "w1" }, tolerations: [{ operator: "Exists" }] };
const W1_ADDRESS = new RegExp(`${WORKER.replaceAll(".", "\\.")}:`);

describe("volumes on Ceph and NFS", function () {
  this.timeout(scaled(4 * SLOW) * 1000);
  const volumes = { ceph: "", nfs: "" };
  let image = "";

  before(async function () {
    if (!(await hasDrivers()))
      pend(this, "needs the images of Ceph CSI and NFS CSI in LAB_IMAGES, and their charts in LAB_CHARTS");
  });
  withNewHosts(SHAPE);
  beforeWithoutTimeout(buildCluster);
  after(stopStorageServers);

  it("are made for claims", async () => {
    await createNamespace(NAMESPACE);
    volumes.ceph = await bind("ceph");
    volumes.nfs = await bind("nfs");
    image = await fieldOf(`pv/${volumes.ceph}`, ".spec.csi.volumeAttributes.imageName");
    assert.equal(await rbd("ls"), image);
    assert(existsSync(join(SHARE, volumes.nfs)));
  });

  it("are written by one pod, and read by the next", async () => {
    await startPod("ceph", "nfs");
    await inPod("echo block >/ceph/file; echo shared >/nfs/file");
    await remove("pod/user");
    await startPod("ceph", "nfs");
    assert.equal(await inPod("cat /ceph/file /nfs/file"), "block\nshared");
  });

  it("grow on Ceph while they are mounted", async () => {
    await patch("pvc/ceph", { resources: { requests: { storage: "128Mi" } } });
    await waitFor(SLOW, "-n", NAMESPACE, "--for=jsonpath={.status.capacity.storage}=128Mi", "pvc/ceph");
    const size = await inPod("echo $(($(busybox stat -f -c '%b * %S' /ceph)))");
    assert(Number(size) > 100 * 2 ** 20, `the file system has ${size} bytes`);
  });

  it("keep their data when their claims are deleted", async () => {
    await remove("pod/user", "pvc/ceph", "pvc/nfs");
    await waitFor(SLOW, "--for=jsonpath={.status.phase}=Released", "pv", ...Object.values(volumes));
    assert.equal(await readFile(join(SHARE, volumes.nfs, "file"), "utf8"), "shared\n");
    await patch(`pv/${volumes.ceph}`, { claimRef: null });
    await bind("ceph", volumes.ceph);
    await startPod("ceph");
    assert.equal(await inPod("cat /ceph/file"), "block");
  });

  it("are archived on NFS when they are deleted", async () => {
    await patch(`pv/${volumes.nfs}`, { persistentVolumeReclaimPolicy: "Delete" });
    await waitFor(SLOW, "--for=delete", `pv/${volumes.nfs}`);
    assert.equal(await readFile(join(SHARE, `archived-${volumes.nfs}`, "file"), "utf8"), "shared\n");
  });

  it("take no more writes on Ceph from a lost worker once another client has written", async () => {
    const write = "busybox dd if=/dev/zero of=/ceph/more count=1 conv=fsync";
    await inPod(write);
    assert.match(await rbd("lock", "ls", image), W1_ADDRESS);
    assert.doesNotMatch(await ceph("osd", "blocklist", "ls"), W1_ADDRESS);
    await hosts.cut(lab, "w1");
    try {
      // Stands in for a second worker: waits for the watcher to go, as the driver does, and writes the first sector, which ext4 leaves free.
      await eventually(120, async () => assert.doesNotMatch(await rbd("status", image), W1_ADDRESS));
      await rbd("bench", image, "--io-type=write", "--io-size=512B", "--io-total=512B", "--io-threads=1");
      assert.match(await ceph("osd", "blocklist", "ls"), W1_ADDRESS);
    } finally {
      await hosts.uncut(lab, "w1");
    }
    assert.equal(await inPod(`${write} || echo refused`), "refused");
  });
});

async function hasDrivers(): Promise<boolean> {
  if (!images || !charts) return false;
  const brought = new Set((await checkOwnFiles(SHAPE)).flatMap((archive) => archive.images));
  return (
    [...CEPH_CSI_IMAGES, ...NFS_CSI_IMAGES.node, ...NFS_CSI_IMAGES.worker].every((name) =>
      brought.has(name),
    ) &&
    [chartOf("ceph-csi-rbd"), chartOf("csi-driver-nfs")].every(({ file }) => existsSync(join(charts, file)))
  );
}

async function buildCluster(): Promise<void> {
  const { key, ...servers } = await startStorageServers();
  await (await engineOf(lab)).pulumi(["config", "set", "--secret", "cephKey"], { input: key });
  await editConfig((cluster) => {
    // The checks of `up` mount a volume of the default class, on a host that is a container.
    const defaultClass = "local-path";
    cluster["storage"] = { defaultClass, nfs: servers.nfs, ceph: { ...servers.ceph, keySecret: "cephKey" } };
    for (const host of cluster.hosts)
      if (host.name === "w1") Object.assign(host, { taints: ["slow:NoSchedule"] });
  });
  await up();
  await saveKubeconfig();
  // This controller mounts the share, so it needs the kernel of w1 too.
  await patch("deployment/csi-nfs-controller", { replicas: 1, template: { spec: ON_W1 } }, NFS_NAMESPACE);
}

/** Makes a claim, and gives the name of its volume. */
async function bind(name: Claim, volumeName?: string): Promise<string> {
  await make("PersistentVolumeClaim", name, {
    storageClassName: CLASSES[name],
    accessModes: [name === "nfs" ? "ReadWriteMany" : "ReadWriteOnce"],
    resources: { requests: { storage: "64Mi" } },
    volumeName,
  });
  await waitFor(SLOW, "-n", NAMESPACE, "--for=jsonpath={.status.phase}=Bound", `pvc/${name}`);
  return fieldOf(`pvc/${name}`, ".spec.volumeName");
}

/** Starts the pod `user`, with each claim at /NAME. */
async function startPod(...claims: Claim[]): Promise<void> {
  await make("Pod", "user", {
    ...ON_W1,
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsUser: 65532, fsGroup: 65532 },
    containers: [
      {
        name: "user",
        image: CHECK_IMAGE,
        command: ["sleep", "86400"],
        securityContext: RESTRICTED,
        volumeMounts: claims.map((name) => ({ name, mountPath: `/${name}` })),
      },
    ],
    volumes: claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  });
  await waitFor(SLOW, "-n", NAMESPACE, "--for=condition=Ready", "pod/user");
}

/** Tries again, as the slow kubelet may miss a connection. */
function inPod(script: string): Promise<string> {
  return eventually(120, () => kubectlOnM1("-n", NAMESPACE, "exec", "user", "--", "sh", "-ec", script));
}

function make(kind: string, name: string, spec: object): Promise<string> {
  return apply(JSON.stringify({ apiVersion: "v1", kind, metadata: { name, namespace: NAMESPACE }, spec }));
}

function patch(object: string, spec: object, namespace = NAMESPACE): Promise<string> {
  return kubectl("-n", namespace, "patch", object, "--type=merge", "-p", JSON.stringify({ spec }));
}

function remove(...objects: string[]): Promise<string> {
  return kubectlOnM1("-n", NAMESPACE, "delete", `--timeout=${scaled(SLOW)}s`, ...objects);
}

function fieldOf(object: string, path: string): Promise<string> {
  return kubectl("-n", NAMESPACE, "get", object, "-o", `jsonpath={${path}}`);
}
