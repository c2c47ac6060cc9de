import { strict as assert } from "node:assert";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { prepare, readState } from "../../../lab/up";
import { kubectl } from "./kubectl";
import { lab, progress, runOn } from "./lab";
import { eventually } from "./timeouts";

/** Writes the lab's config anew, with this version of Kubernetes and a bundle of it. */
export async function configureVersion(kubernetes: string): Promise<void> {
  await prepare(lab, { kubernetes, onlyWebApp: (await readState(lab))?.shape.onlyWebApp ?? false }, progress);
}

const distinct = (text: string): string[] =>
  [...new Set(text.split(" ").map((word) => word.replace(/.*v/, "")))].sort();

/** The versions that run, each once. */
export async function runningVersions(): Promise<
  Record<"controlPlane" | "kubelets" | "kubeProxy", string[]>
> {
  const images = async (selector: string): Promise<string[]> =>
    distinct(
      await kubectl(
        "-n",
        "kube-system",
        "get",
        "pods",
        "-l",
        selector,
        "-o",
        "jsonpath={.items[*].spec.containers[0].image}",
      ),
    );
  return {
    controlPlane: await images("tier=control-plane,component!=etcd"),
    kubelets: distinct(
      await kubectl("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}"),
    ),
    kubeProxy: await images("k8s-app=kube-proxy"),
  };
}

/** Fails unless all of Kubernetes runs this version. */
export function assertVersion(version: string): Promise<void> {
  const all = [version];
  return eventually(30, async () =>
    assert.deepEqual(await runningVersions(), { controlPlane: all, kubelets: all, kubeProxy: all }),
  );
}

/** Fails unless each pod of kube-proxy requests CPU time, which kubeadm's DaemonSet does not. */
export function assertProxyRequestsCpu(): Promise<void> {
  const classes = "jsonpath={.items[*].status.qosClass}";
  return eventually(30, async () => {
    const seen = await kubectl("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-proxy", "-o", classes);
    assert.match(seen, /^(Burstable ?)+$/);
  });
}

/** Names of the nodes that are cordoned, separated by spaces. */
export function cordoned(): Promise<string> {
  return kubectl("get", "nodes", "-o", "jsonpath={.items[?(@.spec.unschedulable)].metadata.name}");
}

/** The processes of Kubernetes on these hosts, "PID NAME" a line, by which a restart shows. */
export function processesOn(...hosts: string[]): Promise<string[]> {
  return Promise.all(
    hosts.map((host) =>
      runOn(host, "pgrep -lx 'containerd|kubelet|etcd|kube-apiserver|kube-controller|kube-scheduler'"),
    ),
  );
}

/** The stages that the rolling change of the last `up`, or of the last disturbed one, has finished. */
export async function stagesOf(run: "up" | "killed"): Promise<string[]> {
  const events = await readFile(join(lab.dir, `${run}-events.jsonl`), "utf8");
  return [...events.matchAll(/✓ (.*?) \([\d.]+ s\)/g)].map(([, stage = ""]) => stage);
}
