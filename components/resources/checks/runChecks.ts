import { REAL_TIME } from "../../host/retry";
import { inspect } from "../../observe/inspection";
import { attempt, type Inspector } from "../../observe/inspector";
import type { Observation } from "../../observe/observation";
import type { Expected } from "./expected";
import type { Finding } from "./findings";
import { judgeCluster } from "./judgeCluster";
import { isCut } from "./judgeNetwork";
import { ProbePods } from "./probePods";
import { fail, isFailure } from "./verdicts";

/** Tells what a wait is for. It throws to end the wait. */
export type Waiting = (line: string) => Promise<void> | void;

/** Answers of a registry that another pull won't change, unlike a timeout, a 5xx or a rate limit. */
const REFUSED =
  /ImagePullBackOff.*(not found|manifest unknown|unauthorized|denied|authorization failed|authentication required|x509)/i;

/** Looks at the cluster once, and changes nothing. */
export async function checkOnce(
  from: Inspector,
  expected: Expected,
): Promise<{ findings: Finding[]; observation: Observation }> {
  const seen = await attempt(inspect(from, expected));
  if (!(seen instanceof Error))
    return { findings: judgeCluster(expected, seen), observation: seen.observation };
  const failure = fail(
    "cluster",
    `the cluster could not be checked: ${seen.message}`,
    "ha health, and see its finding hosts",
  );
  return { findings: [failure], observation: { problem: seen.message } };
}

/**
 * The final checks. They are repeated until none fails or the time is over. The network comes first, as most pods wait for it, and as the other
 * checks would take CPU time from services that are still starting.
 */
export async function runChecks(
  from: Inspector,
  expected: Expected,
  waiting: Waiting,
  clock = REAL_TIME,
): Promise<Finding[]> {
  const start = clock.now();
  const elapsed = (): number => (clock.now() - start) / 1000;
  let cutSince = Infinity;
  const isHopeless = ({ seen }: Finding): boolean =>
    (expected.registries ? REFUSED : /ImagePullBackOff/).test(seen) && elapsed() >= expected.pull;
  const settle = async (check: () => Promise<Finding[]>, longestPause: number): Promise<Finding[]> => {
    for (let pause = 0.5; ; pause = Math.min(pause * 1.5, longestPause)) {
      const findings = await check();
      const failures = findings.filter(isFailure);
      // Routes take a minute at most. After that the cause is a firewall or a fault of the pod network, and all other checks would wait in vain.
      if (failures.some(isCut)) cutSince = Math.min(cutSince, elapsed());
      else if (findings.some(({ check: name, verdict }) => name === "pod-network" && verdict === "ok"))
        cutSince = Infinity;
      const isOver = elapsed() >= Math.min(expected.deadline, cutSince + expected.cut);
      if (!failures[0] || isOver || failures.some(isHopeless)) return findings;
      await waiting(`${failures[0].check}: ${failures[0].seen}`);
      await clock.sleep(pause * 1000);
    }
  };
  const pods = new ProbePods(from, expected, clock);
  try {
    const network = await settle(() => pods.check(elapsed()), 1);
    return [...(await settle(async () => (await checkOnce(from, expected)).findings, 6)), ...network];
  } finally {
    await pods.remove();
  }
}

/** The findings as `parseFindings` reads them. */
export function findingLines(findings: readonly Finding[]): string {
  return findings
    .map(({ verdict, check, seen, next }) => `${[verdict, check, seen, next].join("\t")}\n`)
    .join("");
}

/** The last line for `phase_check`: "passed", or the failure that is most likely the cause, with its advice. */
export function verdictLine(findings: readonly Finding[]): string {
  const failures = findings.filter(isFailure);
  const first = failures.find(isCut) ?? failures[0];
  if (!first) return "passed\n";
  return `the cluster is not healthy, ${failures.length} checks fail, among them ${first.check}: ${first.seen}\t${first.next}\n`;
}
