import { AdvisedError, seenIn } from "../../components/host/advisedError";
import { runPhase } from "../../components/host/phases";
import type { Remote } from "../../components/host/remote";
import { retry } from "../../components/host/retry";
import { namesOf } from "../../components/observe/hosts";
import { checkNode } from "../../components/observe/providers";
import { controlPlaneRestarts } from "../../components/plan/upkeep";
import { GATE_SECONDS } from "../../components/steps/cluster";
import { runSteps } from "../../components/steps/run";
import { timeoutOf } from "../../components/spec/timeoutFactor";
import { askHost, type HostFacts } from "../health/hostFacts";
import { wrongClocks } from "../health/judgeHosts";
import type { HaRun, Hosts } from "../shared/hosts";
import { KUBELET_SERVING, planRepair, requireValidCas, type HostRepair } from "./plan";
import { reissue } from "./reissue";

export const COMMAND = "ha repair certificates";

/** Seconds by which a host's clock may differ from the others': kubeadm dates its certificates back by so much. */
const CLOCK_SECONDS = 300;

/** Seconds in which restarted kubelets must work. They repeat a failed request for a certificate every 32 s, and pods may have to start. */
const KUBELET_SECONDS = 300;

/** The hosts that can be repaired, and why the others can't. */
export interface Survey {
  readonly repairs: ReadonlyMap<Remote, HostRepair>;
  readonly problems: readonly string[];
}

/** Looks at the certificates of all hosts, and changes nothing. @throws if a CA has expired */
export async function surveyCertificates(hosts: Hosts): Promise<Survey> {
  const { endpoint, topology } = hosts.access;
  const asked = await hosts.each(async (remote) => ({
    remote,
    facts: await askHost(remote, endpoint.address),
  }));
  const read = asked.map(({ facts }) => facts).filter(({ error }) => error === undefined);
  // After years without power a clock may show any time. That host would misjudge certificates, and sign some that no other one accepts.
  const wrong = wrongClocks(read, CLOCK_SECONDS);
  const problemOf = (facts: HostFacts): string | undefined =>
    wrong.has(facts)
      ? `${facts.host.name}: its clock differs from the others' by ${wrong.get(facts)?.toFixed(0)} s`
      : facts.reason;
  const fit = asked.filter(({ facts }) => problemOf(facts) === undefined);
  requireValidCas(fit.map(({ facts }) => facts));
  return {
    repairs: new Map(fit.map(({ remote, facts }) => [remote, planRepair(facts, topology)])),
    problems: asked.flatMap(({ facts }) => problemOf(facts) ?? []),
  };
}

/** What {@link repairCertificates} would do, a line for each step. */
export function describeRepair(hosts: Hosts, { repairs, problems }: Survey): string[] {
  const masters = namesOf(hosts.masters.filter((master) => repairs.has(master)));
  return [
    ...problems.map((problem) => `skip ${problem}`),
    `renew kubeadm's certificates on ${masters}`,
    ...[...repairs].flatMap(([{ host }, { leaves, kubelet }]) => [
      ...leaves.map(({ file }) => `renew ${file} on ${host.name}`),
      ...(kubelet === "issue" ? [`issue a client certificate for the kubelet of ${host.name}`] : []),
      ...(kubelet === undefined ? [] : [`restart the kubelet of ${host.name}`]),
    ]),
    `restart the control planes of ${masters}, one at a time`,
  ];
}

/**
 * Renews certificates on all hosts, then restarts one control plane after the other. The restarts come last because they need a quorum of etcd,
 * whose members refuse each other's expired certificates, and kubelets, which don't start with one.
 *
 * @throws after all other hosts were repaired, if one could not be
 */
export async function repairCertificates(run: HaRun, survey: Survey): Promise<void> {
  const { cluster, progress } = run;
  const { hosts } = cluster;
  const problems = [...survey.problems];
  const left = new Map(survey.repairs);
  /** Runs a stage on those of the hosts that have not failed so far. */
  const stage = async (
    title: string,
    remotes: readonly Remote[],
    work: (remote: Remote) => Promise<unknown>,
  ) => {
    const these = remotes.filter((remote) => left.has(remote));
    const attempt = (remote: Remote): Promise<unknown> =>
      work(remote).catch((error: unknown) => {
        left.delete(remote);
        const seen = seenIn(error);
        // The error may be that of the node which signs for this host.
        problems.push(seen.startsWith(`${remote.host.name}:`) ? seen : `${remote.host.name}: ${seen}`);
      });
    if (these.length > 0) await progress.stage(title, () => hosts.each(attempt, these));
  };
  const failure = (): Error =>
    new AdvisedError({
      seen: `some hosts were not repaired: ${problems.join("; ")}`,
      next: `ha health, which names the cause; then ${COMMAND} again`,
    });

  await stage("renew kubeadm's certificates", hosts.masters, (master) => runPhase(master, "renew"));
  const signer = hosts.masters.find((master) => left.has(master));
  if (!signer) throw failure();

  // Control plane nodes last: once the API is back, it evicts the pods of workers that stay away.
  const order = [...hosts.all.filter((remote) => !hosts.masters.includes(remote)), ...hosts.masters];
  const repairOf = (remote: Remote): HostRepair => survey.repairs.get(remote) ?? { leaves: [] };
  const kubelets = order.filter((remote) => repairOf(remote).kubelet !== undefined);
  await stage(
    "renew the certificates of kubelets and other services",
    order.filter((remote) => kubelets.includes(remote) || repairOf(remote).leaves.length > 0),
    (remote) => reissue(remote, repairOf(remote), signer),
  );

  const renewed = hosts.masters.filter((master) => left.has(master)).map(({ host }) => host.name);
  try {
    await runSteps(
      { gateSeconds: GATE_SECONDS, ...run },
      controlPlaneRestarts(await cluster.providers("api", renewed)),
    );
  } catch (error) {
    // A host that was skipped may be the cause, as etcd has no quorum without it.
    if (problems.length === 0) throw error;
    problems.push(seenIn(error));
    throw failure();
  }

  const end = Date.now() + timeoutOf(hosts.access, KUBELET_SECONDS) * 1000;
  await stage("wait for the kubelets", kubelets, (node) =>
    retry((end - Date.now()) / 1000, () => checkKubelet(node), 2000),
  );
  if (problems.length > 0) throw failure();
}

/** @throws unless the node is Ready, and its kubelet has a serving certificate, without which there are no logs and no metrics */
async function checkKubelet(node: Remote): Promise<void> {
  await checkNode(node);
  await node.run(
    `openssl x509 -noout -checkend 0 -in ${KUBELET_SERVING} >/dev/null 2>&1 || ` +
      `{ echo 'its kubelet got no serving certificate (see docs/operations/certificates.md)' >&2; exit 1; }`,
  );
}
