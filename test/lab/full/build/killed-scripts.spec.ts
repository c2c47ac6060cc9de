import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { storedResources } from "../../../../lab/checkpoint";
import { hostsOf } from "../../../../lab/labHosts";
import { EXTERNAL, newHosts, withNewHosts } from "../../support/cluster";
import { random, SEED } from "../../support/killPoints";
import { caInState } from "../../support/clusterAssertions";
import { readyNodes } from "../../support/kubectl";
import { assertUpChangesNothing, lab, progress, runOn, saveKubeconfig, tryUp, up } from "../../support/lab";
import { etcdctl } from "../../support/etcd";

const KILL_SCRIPT = readFileSync(join(__dirname, "..", "..", "support", "killAtLine.sh"), "utf8");

/** One host for each way through the scripts: m1 begins the cluster, m2 joins it. */
const ONE_OF_EACH = ["e1", "lb1", "m1", "m2", "w1"];

/** Whether a phase is killed. Each kill may cost an `up`, so it takes HA_LAB_KILLS=all to kill every phase on every host. */
function isKilled({ host, phase }: Phase): boolean {
  if (process.env["HA_LAB_KILLS"] === "all") return true;
  // The work of the other phases is done by hooks in the program.
  return ONE_OF_EACH.includes(host) && ["stage", "apply"].includes(phase);
}

/** A phase on a host, with the number of lines that a complete build executes. */
interface Phase {
  host: string;
  phase: string;
  lines: number;
}

/** Runs a function for all hosts in parallel; returns all results in one list. */
async function onAllHosts<T>(work: (host: string) => Promise<T[]>): Promise<T[]> {
  return (await Promise.all(hostsOf(EXTERNAL).map(({ name }) => work(name)))).flat();
}

/** Prepares new hosts so that these phases are killed at random lines. Without phases, executed lines are only counted. */
async function prepareKills(phases: readonly Phase[] = []): Promise<void> {
  await onAllHosts(async (host) => {
    const kills = phases
      .filter((phase) => phase.host === host)
      .map(
        ({ phase, lines }) =>
          `echo ${1 + Math.floor(random(`${SEED}/${host}/${phase}`) * lines)} >/root/kills/${phase}`,
      );
    const install = `
      echo 'export BASH_ENV=/root/kill-at-line.sh' >/root/.bashrc
      cat >/root/kill-at-line.sh <<'END'\n${KILL_SCRIPT}\nEND`;
    await runOn(host, ["mkdir -p /root/kills", ...kills, install].join("\n"));
    return [];
  });
}

/** The phases that ran, with the numbers of their executed lines. */
async function countedPhases(): Promise<Phase[]> {
  return onAllHosts(async (host) => {
    const text = await runOn(host, "cd /root/kills && grep -H . -- *.lines");
    return text.split("\n").map((line) => {
      const [file = "", lines] = line.split(":");
      return { host, phase: file.replace(/\.lines$/, ""), lines: Number(lines) };
    });
  });
}

/** Descriptions of all kills so far. */
async function killed(): Promise<string[]> {
  return onAllHosts(async (host) =>
    (await runOn(host, `sed 's/^/${host}: /' /root/killed 2>/dev/null || true`)).split("\n").filter(Boolean),
  );
}

describe(`scripts that are killed on their hosts at random lines (HA_LAB_SEED=${SEED})`, () => {
  withNewHosts(EXTERNAL);
  // A later file may use this cluster, and its scripts must not be traced.
  after(() => Promise.all(hostsOf(EXTERNAL).map(({ name }) => runOn(name, "rm -f /root/.bashrc"))));

  let phases: Phase[] = [];

  it("run once for each command in the state of an undisturbed build", async () => {
    await prepareKills();
    await up();
    phases = await countedPhases();
    progress.say(phases.map(({ host, phase, lines }) => `${host} ${phase} ${lines}`).join(", "));
    const inState = (await storedResources(lab))
      // That of the rolling change runs no script on new hosts.
      .filter(({ type, urn }) => type === "command:remote:Command" && !urn.endsWith("-rolling-steps"))
      // The commands of checks and removals are not named after their host, which is the oldest master.
      .map(({ urn }) => urn.replace(/^.*::lab-[a-z]+-/, "").replace(/^master-/, "m1-"));
    assert.deepEqual(phases.map(({ host, phase }) => `${host}-${phase}`).sort(), inState.sort());
  });

  it("make `up` fail until there are no more kills; the CA stays the same", async () => {
    const chosen = phases.filter(isKilled);
    await newHosts(EXTERNAL);
    await prepareKills(chosen);
    let ca: string | undefined;
    let kills: string[] = [];
    for (let runs = 1; await tryUp(); runs++) {
      const before = kills.length;
      kills = await killed();
      assert(kills.length > before, `run ${runs} failed, but no script was killed in it`);
      const now = await caInState();
      ca ??= now;
      assert.equal(now, ca, "a second CA was made");
    }
    for (const kill of kills) progress.say(`killed: ${kill}`);
    progress.say(`${kills.length} of ${chosen.length} kills reached their line`);
    assert(kills.length > chosen.length / 2);
    assert.equal(await caInState(), ca);
  });

  it("leave a cluster with Ready nodes and three etcd members", async () => {
    await saveKubeconfig();
    assert.equal(await readyNodes(), 6);
    const members = await etcdctl("e1", "member list");
    assert.deepEqual(
      members.match(/started, e\d/g)?.sort(),
      ["started, e1", "started, e2", "started, e3"],
      members,
    );
    assert(!members.includes(", true"), members);
  });

  it("change nothing in a further `up`", async () => {
    await assertUpChangesNothing();
  });
});
