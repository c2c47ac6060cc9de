import { strict as assert } from "node:assert";
import { CHECK_IMAGE } from "../../../../components/spec/artifacts";
import { ROUTER_ADMIN_PORT as PORT } from "../../../../components/spec/routerAdminPort";
import { health } from "../ha";
import { apply, createNamespace, kubectl, waitFor } from "../kubectl";
import { runOn } from "../lab";
import { eventually } from "../timeouts";

const NAMESPACE = "router-admin-port";
const NODES = { m1: "192.168.10.101", w1: "192.168.10.111" };

const pod = (node: string): string => `
apiVersion: v1
kind: Pod
metadata: {name: ${node}, namespace: ${NAMESPACE}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 1
  containers: [{name: server, image: "${CHECK_IMAGE}", args: [netexec, --http-port=${PORT}]}]
`;

/** Whether a pod can connect; any other failure than a timeout is an error. */
async function connects(from: string, address: string, port: number): Promise<boolean> {
  const command = `/agnhost connect --timeout=3s ${address}:${port} 2>&1 || true`;
  const said = await kubectl("-n", NAMESPACE, "exec", from, "--", "sh", "-c", command);
  assert.match(said, /^(TIMEOUT\s*)?$/);
  return said === "";
}

const hostConnects = async (from: string, address: string): Promise<boolean> =>
  (await runOn(from, `timeout 3 bash -c ': </dev/tcp/${address}/${PORT}' && echo yes || echo no`)) === "yes";

/** Registers the tests of the firewall before kube-router's admin port, for a running cluster with m1, w1 and kube-router 2.1.0. */
export function routerAdminPortIsClosed(): void {
  it("keeps pods and other hosts from kube-router's admin port, and lets pods use that port", async () => {
    await createNamespace(NAMESPACE);
    try {
      await apply(Object.keys(NODES).map(pod).join("---"));
      await waitFor(180, "-n", NAMESPACE, "--for=condition=Ready", "pod/m1", "pod/w1");
      for (const [node, address] of Object.entries(NODES)) {
        const other = node === "m1" ? "w1" : "m1";
        assert(await hostConnects(node, address), `kube-router does not listen on ${node}`);
        assert(!(await hostConnects(other, address)), `host ${other} reaches the port of ${node}`);
        for (const from of [node, other]) {
          assert(await connects(from, address, 10250), `the pod on ${from} does not reach ${node}`);
          assert(!(await connects(from, address, PORT)), `the pod on ${from} reaches the port of ${node}`);
        }
        const ip = await kubectl("-n", NAMESPACE, "get", "pod", node, "-o", "jsonpath={.status.podIP}");
        await eventually(30, async () =>
          assert(await connects(other, ip, PORT), `no way to the pod on ${node}`),
        );
        assert.equal(await runOn(node, "systemctl is-enabled ha-kubernetes-firewall.service"), "enabled");
      }
    } finally {
      await kubectl("delete", "namespace", NAMESPACE, "--wait=false");
    }
  });

  it("is warned of that kube-router by `ha health`", async () => {
    const about = (await health()).findings.filter(({ seen }) => seen.includes("GHSA-v5mh-h5hx-7v92"));
    assert.deepEqual(
      about.map(({ verdict }) => verdict),
      ["warn"],
    );
  });
}
