/** A lab inside a virtual machine of this lab, whose kernel has cgroup v2. Only its shell runs there: Node.js would be too slow. */
import { strict as assert } from "node:assert";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { shellQuote } from "../../../components/host/quote";
import { kubeletConfig } from "../../../components/resources/controlplane/componentConfigs";
import { nodeFiles } from "../../../components/resources/node/files";
import * as hosts from "../../../lab/hosts/hosts";
import { run } from "../../../lab/run";
import { compileTools } from "../../../lab/tools";
import { example } from "../../component/support/stacks";
import { COMPACT } from "./cluster";
import { lab, progress } from "./lab";

const MACHINE = {
  name: "v1",
  address: "192.168.10.90",
  vm: { suite: "bookworm", cpus: 2, ufw: ["allow 22/tcp"] },
};

/** The inner lab's hosts. The first one has a container runtime and a kubelet. */
export const INNER = { n1: "192.168.20.11", n2: "192.168.20.12" };

/** Boots the machine, with the lab's scripts and the hosts' root on its disk. */
export async function bootMachine(): Promise<void> {
  const say = (line: string) => progress.say(line);
  const base = await hosts.ensureBase(say);
  const vmBase = await run("bash", [join(lab.root, "lab/hosts/base.sh"), "bookworm", "vm"], { onLine: say });
  const disk = join(lab.dir, "hosts", MACHINE.name, "disk/upper");
  await mkdir(join(disk, "srv"), { recursive: true });
  await run("cp", ["-a", base, join(disk, "srv/base")]);
  await run("cp", ["-a", join(vmBase.trim(), "var/cache/lab-mirror"), join(disk, "srv/mirror")]);
  await run("cp", ["-a", join(lab.root, "lab/hosts"), join(disk, "srv/scripts")]);
  for (const name of Object.keys(INNER)) await put(join(disk, "var/lab/hosts", name, "base"), "/srv/base\n");
  await installNode(join(disk, "var/lab/hosts/n1/disk/upper"));
  await hosts.up(lab, [MACHINE], say);
  await onMachine(
    "echo 'deb [trusted=yes] file:/srv/mirror ./' >/etc/apt/sources.list; apt-get -qq update; " +
      "apt-get -qqy install --no-install-recommends systemd-container",
  );
}

/** Runs a command on the machine. @returns its output @throws if it fails */
export async function onMachine(command: string): Promise<string> {
  const env = "export LAB_DIR=/var/lab LAB_ID=inner LAB_GATEWAY=192.168.20.1/24";
  const { code, stdout, stderr } = await hosts.exec(lab, MACHINE.name, `set -e; ${env}; ${command}`);
  assert.equal(code, 0, `${command}\n${stdout}\n${stderr}`);
  return stdout.trim();
}

/** Runs a script of lab/hosts on the machine. */
export function inner(script: string, ...args: string[]): Promise<string> {
  return onMachine(`bash /srv/scripts/${script} ${args.map(shellQuote).join(" ")}`);
}

/** The package's containerd and kubelet with their configs, and a static pod in place of an API server. */
async function installNode(root: string): Promise<void> {
  const { bundle } = await compileTools(lab, COMPACT, progress);
  const copy = `mkdir -p "$2/usr/local/bin" "$2/srv"; cd "$1"
    tar -xzf github.com/containerd/containerd/releases/download/*/*.tar.gz -C "$2/usr/local"
    install github.com/opencontainers/runc/releases/download/*/runc.* "$2/usr/local/bin/runc"
    install dl.k8s.io/release/*/bin/linux/*/kubelet "$2/usr/local/bin"
    cp images/kubernetes-*.tar "$2/srv/kubernetes.tar"; cp images/busybox-*.tar "$2/srv/busybox.tar"
    cp "$3/components/resources/node/scripts/"{containerd,kubelet}.sh "$2/srv"
    grep -o 'docker.io/library/busybox:.*' manifest.txt`;
  const image = (await run("bash", ["-ec", copy, "bash", bundle, root, lab.root])).trim();
  const cluster = example("small");
  const files = nodeFiles(cluster);
  const standalone = {
    ...kubeletConfig(cluster),
    serverTLSBootstrap: false,
    rotateCertificates: false,
    authentication: { webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
    staticPodPath: "/etc/kubernetes/manifests",
  };
  const container = {
    name: "limits",
    image,
    imagePullPolicy: "Never",
    command: ["sh", "-c", "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max; exec sleep 3600"],
    resources: { limits: { memory: "64Mi", cpu: "500m" } },
  };
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "limits" },
    spec: { hostNetwork: true, containers: [container] },
  };
  const kubelet = "kubelet --config /etc/kubernetes/kubelet.json --config-dir /etc/kubernetes/kubelet.conf.d";
  const all = {
    "srv/containerd.toml": files["containerd.toml"]!,
    "etc/systemd/system/containerd.service": files["containerd.service"]!,
    "etc/systemd/system/kubelet.service": files["kubelet.service"]!.replace(
      /bin\/kubelet$/m,
      `bin/${kubelet}`,
    ),
    "etc/kubernetes/kubelet.json": JSON.stringify(standalone),
    "etc/kubernetes/manifests/limits.json": JSON.stringify(pod),
  };
  for (const [path, text] of Object.entries(all)) await put(join(root, path), text);
}

/** Fills in what depends on the host, by the package's own functions, and starts the runtime and the kubelet. */
export const START_NODE = `set -e
  mkdir -p /etc/containerd /etc/kubernetes/kubelet.conf.d
  make_directory() { mkdir -p "$1"; }
  . /srv/containerd.sh; . /srv/kubelet.sh
  if may_lower_oom_scores; then restrict=false; else restrict=true; fi
  sed "s/@restrict_oom@/$restrict/" /srv/containerd.toml >/etc/containerd/config.toml
  node_kubelet_facts >/etc/kubernetes/kubelet.conf.d/10-host.conf
  systemctl enable --now containerd
  ctr -n k8s.io images import --no-unpack /srv/kubernetes.tar
  ctr -n k8s.io images import /srv/busybox.tar
  systemctl enable --now kubelet`;

async function put(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}
