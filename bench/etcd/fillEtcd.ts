import type { Progress } from "../../ha/shared/progress";
import { ETCDCTL_ENV, MEMBERS, runOnHost } from "../../lab/hostCommands";
import type { Lab } from "../../lab/lab";
import { PARTS } from "../../lab/labHosts";
import { prepare, pulumiUp, writeKubeconfig } from "../../lab/up";

/** Prefix of the keys with random values. */
const PREFIX = "bench/";

/**
 * Runs a measurement on the lab's cluster while etcd holds `gib` GiB of random values in addition to the cluster's own objects. If the lab has
 * no cluster, it is built without services. The cluster stays, the values are deleted.
 */
export async function withFilledEtcd<T>(
  lab: Lab,
  progress: Progress,
  gib: number,
  measure: () => Promise<T>,
): Promise<T> {
  const engine = await prepare(lab, { topology: "external", without: PARTS }, progress);
  await pulumiUp(lab, engine, progress);
  await writeKubeconfig(lab, engine);
  if (gib === 0) return measure();
  try {
    await progress.stage(`etcd filled with ${gib} GiB`, () => fill(lab, gib));
    return await measure();
  } finally {
    await progress.stage("etcd emptied again", () => empty(lab));
  }
}

/**
 * Writes random values of 1 MiB, which a backup can't compress. They are written to etcd directly: as Kubernetes objects they would also
 * fill the watch caches of three API servers on the same machine.
 */
async function fill(lab: Lab, gib: number): Promise<void> {
  const put = `head -c 1048576 /dev/urandom | etcdctl put ${PREFIX}$1 --command-timeout=60s >/dev/null`;
  await runOnHost(lab, "e1", `${ETCDCTL_ENV}; seq ${gib * 1024} | xargs -P 4 -I N bash -c '${put}' fill N`);
}

async function empty(lab: Lab): Promise<void> {
  const limit = "--command-timeout=300s";
  await runOnHost(lab, "e1", `${ETCDCTL_ENV}; etcdctl del --prefix ${PREFIX} ${limit}`);
  const revision = "etcdctl endpoint status -w json | jq '.[0].Status.header.revision'";
  await runOnHost(lab, "e1", `${ETCDCTL_ENV}; etcdctl compact "$(${revision})" --physical ${limit}`);
  for (const member of MEMBERS) await runOnHost(lab, member, `${ETCDCTL_ENV}; etcdctl defrag ${limit}`);
}
