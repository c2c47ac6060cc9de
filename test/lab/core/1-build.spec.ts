import { strict as assert } from "node:assert";
import { run } from "../../../lab/run";
import { assertChecksPassed } from "../support/checks";
import { EXTERNAL, withNewHosts } from "../support/cluster";
import { kubectl } from "../support/kubectl";
import { assertUpChangesNothing, failingUp, lab, runOn, saveKubeconfig, up } from "../support/lab";
import { eventually } from "../support/timeouts";
import { assertProxyRequestsCpu } from "../support/upgrade";

/** Runs `npm run lab -- ...`, as a user does. */
const npmRunLab = (...words: string[]) =>
  run("npm", ["run", "--silent", "lab", "--", ...words], { cwd: lab.root });

describe("a cluster with external etcd", () => {
  withNewHosts(EXTERNAL);

  it("is not built on a master whose port is in use: the error names host, program, cause and next step", async () => {
    await runOn("m3", "systemd-run --collect --unit=squatter socat TCP-LISTEN:6443,fork,reuseaddr EXEC:true");
    assert.match(await failingUp(), /m3: port 6443 is in use by socat\. Likely cause: .*\. Next: stop it/);
    await runOn("m3", "systemctl stop squatter");
  });

  it("is completed by another `up`, which checks every part of the cluster", async () => {
    const checks = assertChecksPassed(await up());
    for (const check of ["etcd", "pod-network", "network-policy", "dns", "volume", "metrics"])
      assert(checks.includes(check), `${check} is not among ${checks.join(", ")}`);
    await saveKubeconfig();
  });

  it("is not changed by a further `up`", async () => {
    await assertUpChangesNothing();
  });

  it("has every node Ready at the declared version", async () => {
    const columns =
      'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}';
    await eventually(60, async () =>
      assert.deepEqual(
        (await kubectl("get", "nodes", "-o", columns)).trim().split("\n").sort(),
        ["m1", "m2", "m3", "w1", "w2", "w3"].map((name) => `${name} v1.36.4 True`),
      ),
    );
  });

  it("leaves kube-proxy a share of the CPUs", assertProxyRequestsCpu);

  it("is reached by the lab's kubectl and ssh, which pass on exit codes and print nothing else on standard output", async () => {
    assert.equal(
      await eventually(60, () => npmRunLab("kubectl", "get", "node", "w1", "-o", "name")),
      "node/w1",
    );
    await assert.rejects(
      npmRunLab("kubectl", "get", "node", "nobody"),
      (error: { code?: number }) => error.code === 1,
    );
    assert.equal(await npmRunLab("ssh", "m1", "hostname"), "m1");
  });

  it("leaves the working tree clean", async () => {
    const words = ["status", "--porcelain", "--ignored=no", "Pulumi.lab.yaml", ".lab"];
    assert.equal(await run("git", words, { cwd: lab.root }), "");
  });
});
