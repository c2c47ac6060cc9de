import assert from "node:assert/strict";
import { parseFindings, type Finding } from "../../../components/resources/checks/findings";
import { findingLines, verdictLine } from "../../../components/resources/checks/runChecks";
import { fail, ok, warn } from "../../../components/resources/checks/verdicts";
import { TestHost } from "../host/testHost";

describe("the phase check", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  function run(findings?: Finding[], file = "phases.sh") {
    if (findings) host.write("/run/ha-kubernetes-findings", findingLines(findings) + verdictLine(findings));
    return host.run({ phase: "phase_check", shell: [`resources/checks/scripts/${file}`] });
  }

  it("prints the findings of its hook, and does not pass by them a second time", async () => {
    const findings = [ok("api", "answers"), warn("nodes", "cordoned: $(w1)", "kubectl uncordon w1")];
    const { status, stdout } = await run(findings);
    assert.deepEqual([status, parseFindings(stdout)], [0, findings]);
    assert.match((await run()).stderr, /left no findings/);
  });

  it("fails for a failure, with its advice", async () => {
    const { status, stderr } = await run([
      ok("api", "answers"),
      fail("nodes", "not\tReady:\nw1", "describe w1"),
    ]);
    assert.equal(status, 70);
    assert.match(stderr, /nodes: not Ready: w1.*Next: describe w1/);
  });

  it("of the deprecated CHECK_SCRIPTS fails for a node that is not Ready", async () => {
    host.fake("kubectl", "echo timed out on nodes/w1; exit 1");
    const { status, stdout } = await run(undefined, "checks.sh");
    assert.equal(status, 70);
    assert.match(stdout, /^fail\tnodes\ttimed out on nodes\/w1/m);
  });
});
