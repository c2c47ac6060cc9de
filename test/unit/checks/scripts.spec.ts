import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { standalone } from "../../../components/compat/checks";
import { parseFindings } from "../../../components/resources/checks/findings";
import { ApiServer } from "../node/apiServer";
import { testFolder } from "../support/folder";

describe("the checks as a file, with a kubeconfig for a real API server", () => {
  let api: ApiServer;
  ApiServer.forSuite((server) => (api = server));
  const folder = testFolder();

  function run(script: string, ...words: string[]): { status: number | null; found: string } {
    const [file, kubeconfig] = [join(folder(), "checks.sh"), join(folder(), "kubeconfig")];
    const cluster = { server: `https://127.0.0.1:${api.port}`, "insecure-skip-tls-verify": true };
    const config = {
      clusters: [{ name: "a", cluster }],
      users: [{ name: "a", user: { token: "admin" } }],
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      "current-context": "a",
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
    writeFileSync(file, script);
    const PATH = `${dirname(api.kubectl("admin").split(" ")[0]!)}:${dirname(process.execPath)}:/usr/bin:/bin`;
    const { status, stdout, stderr } = spawnSync("bash", [file, kubeconfig, ...words], {
      env: { PATH, HOME: folder() },
      encoding: "utf8",
    });
    return {
      status,
      found:
        parseFindings(stdout)
          .map(({ verdict, check, seen }) => `${verdict} ${check}: ${seen}\n`)
          .join("") + stderr,
    };
  }

  before(() =>
    api.kube.create("/api/v1/nodes", {
      metadata: { name: "w1" },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    }),
  );

  it("run all checks, and end with exit code 1 for a failure", () => {
    const { status, found } = run(standalone(), "--fast", "workloads=yes", "nodes=w1,w2", "metrics=yes");
    assert.equal(status, 1);
    for (const line of [
      "ok api",
      "fail nodes: not in the cluster: w2",
      "fail metrics",
      "ok pods",
      "ok events",
      "ok webhooks",
      "ok certificates",
    ])
      assert.ok(found.includes(line), found);
  });

  it("check the nodes on a machine without the package, and warn of that", () => {
    const script = readFileSync(
      join(__dirname, "../../../components/resources/checks/scripts/checks.sh"),
      "utf8",
    );
    assert.equal(run(script, "--fast", "nodes=w1,w2").status, 1);
    const { status, found } = run(script);
    assert.equal(status, 0);
    assert.match(found, /^warn cluster: only the API and the nodes.*\nok nodes/);
  });
});
