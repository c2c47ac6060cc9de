/** The program of testEngine.ts: two phases on the host in HOST; without one, a stack's program. */
import { createRequire } from "node:module";
import { RemoteHost, RoleScript } from "../../../components/host";
import type { HostSpec } from "../../../components/spec/types";
import type * as stack from "../../../components/stack/clusterFromConfig";

const { HOST, KEY } = process.env;

// Loaded only when needed, as the SDK of Kubernetes takes seconds.
if (HOST === undefined)
  void (
    createRequire(__filename)("../../../components/stack/clusterFromConfig") as typeof stack
  ).clusterFromConfig();
else {
  const script = new RoleScript("script", {
    role: "removal",
    variables: {},
    shell: ['main() { "phase_$1"; }\nphase_check() { echo checked; }\nphase_own() { echo own; }\n'],
  });
  const host = new RemoteHost("host", { host: JSON.parse(HOST) as HostSpec, privateKey: KEY, script });
  host.step({ phase: "own" }, { dependsOn: [host.phase("check")] });
}
