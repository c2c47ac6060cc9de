import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { COMPACT_WITH_WORKER, withCluster } from "../../support/cluster";
import { deleteLines, restoreLines, setLost } from "../../support/hostLines";
import { lab } from "../../support/lab";
import { commandsOf, runAsOperator } from "../../support/operatorShell";
import { reinstall } from "../../support/reinstall";

/** Matches the line of a Ready w1 in the output of `kubectl get nodes`. */
const READY = /^w1 +Ready /m;

describe("the commands of the pages about hosts", () => {
  withCluster(COMPACT_WITH_WORKER);

  it("hosts.md: remove a worker, and add it again", async () => {
    const [key = "", change = ""] = await commandsOf("hosts.md");
    await deleteLines("w1");
    const removed = await runAsOperator(change);
    assert.match(removed, /Hosts: w1 leaves/);
    assert.doesNotMatch(removed, READY);
    assert.match(await runAsOperator(key, { HOST: "w1" }), /^ssh-ed25519 \S+\n$/);
    await restoreLines("w1");
    assert.match(await runAsOperator(change), READY);
  });

  it("dead-host.md: take a dead worker out of the cluster; reinstalled, it joins again", async () => {
    const [change = ""] = await commandsOf("dead-host.md");
    await hosts.kill(lab, "w1");
    await setLost("w1");
    assert.doesNotMatch(await runAsOperator(change), /^w1 /m);
    await setLost("w1", false);
    await reinstall(["w1"], COMPACT_WITH_WORKER);
    assert.match(await runAsOperator(change), READY);
  });
});
