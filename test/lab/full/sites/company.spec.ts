import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { inLabNetwork } from "../../../../lab/lab";
import { hostsOf, type Shape } from "../../../../lab/labHosts";
import { run } from "../../../../lab/run";
import { siteCa } from "../../../../lab/site/certificates";
import { serveOidcIssuer, type OidcIssuer } from "../../../../lab/site/oidcIssuer";
import { serveProxy, type Proxy } from "../../../../lab/site/proxy";
import { serveRegistry } from "../../../../lab/site/registry";
import { INSIDE } from "../../../../lab/site/server";
import { engineOf, readState } from "../../../../lab/up";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, removeAll, STACKED, withNewHosts } from "../../support/cluster";
import { assertNothingBroken } from "../../support/ha";
import { kubectl, waitFor } from "../../support/kubectl";
import { assertUpChangesNothing, lab, runOn, saveKubeconfig, up } from "../../support/lab";
import { useSite } from "../../support/siteConfig";
import { eventually } from "../../support/timeouts";

const SHAPE: Shape = { ...STACKED, workers: 4, loadBalancers: 0, sshNetwork: true };
const HARBOR = "192.168.10.2";
const ROBOT = { user: "robot$k8s", password: randomBytes(12).toString("hex") };

/** Gives the lab's switch jumbo frames, and the registry's address. */
const SWITCH = `bridge=$(ip -o address show to ${INSIDE} | awk '{ print $2 }')
  for link in $(ip -o link show master "$bridge" | awk -F'[:@] ?' '{ print $2 }') "$bridge"; do ip link set "$link" mtu 9000; done
  ip address add ${HARBOR}/32 dev "$bridge"`;

const HOST = `ip link set host0 mtu 9000
  printf '%s\\n' '${HARBOR} harbor.corp.example' '${INSIDE} sso.corp.example' >>/etc/hosts`;

describe("the site company.yaml", () => {
  let proxy: Proxy, issuer: OidcIssuer;

  withNewHosts(SHAPE);
  after(removeAll);

  beforeWithoutTimeout(async () => {
    await run("nsenter", inLabNetwork(lab, "bash", "-ec", SWITCH));
    await Promise.all(hostsOf(SHAPE).map(({ name }) => runOn(name, HOST)));
    proxy = await serveProxy(lab);
    issuer = await serveOidcIssuer(lab, "https://sso.corp.example");
    const names = ["harbor.corp.example"];
    const registry = await serveRegistry(lab, { login: ROBOT, address: HARBOR, port: 443, names });
    const busybox = join((await readState(lab))?.tools.bundle ?? "", "images/busybox-1.35.0.tar");
    await registry.push(busybox, "hub-cache/library/mirrored", "1");
    const engine = await engineOf(lab);
    await engine.pulumi(["config", "set", "--secret", "harborPassword"], { input: ROBOT.password });
    await useSite("company.yaml", { trustedCas: [(await siteCa(lab)).pem] });
  });

  it("is built from its file, with downloads through the proxy", async () => {
    assertChecksPassed(await up());
    await saveKubeconfig();
    assert((await proxy.requests()).some((request) => request.includes("manifest.txt")));
  });

  it("pulls from its registry, and runs no pod on the GPU host that does not ask for it", async () => {
    const pod = ["mirrored", "--image=docker.io/library/mirrored:1", "--restart=Never"];
    await kubectl("-n", "kube-system", "run", ...pod, "--command", "--", "env");
    await waitFor(60, "-n", "kube-system", "--for=jsonpath={.status.phase}=Succeeded", "pod/mirrored");
    const onGpuHost = "--field-selector=spec.nodeName=node-4.corp.example";
    const owners = "jsonpath={.items[*].metadata.ownerReferences[0].kind}";
    const kinds = await kubectl("get", "pods", "-A", onGpuHost, "-o", owners);
    assert.deepEqual(new Set(kinds.split(" ")), new Set(["DaemonSet"]));
  });

  it("knows its users by their tokens", async () => {
    const api = "--server=https://192.168.10.100:6443 --certificate-authority=/etc/kubernetes/pki/ca.crt";
    const token = issuer.token({ aud: "kubernetes", sub: "jane", groups: ["admins"] });
    const who = `kubectl --kubeconfig /dev/null ${api} --token ${token} auth whoami`;
    assert.match(await eventually(30, () => runOn("m1", who)), /oidc:jane.*oidc:admins/s);
  });

  it("is not changed by a further `up`", () => assertUpChangesNothing());

  it("has nothing broken, according to `ha health`", () => assertNothingBroken());
});
