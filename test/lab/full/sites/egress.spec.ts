import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { hostsOf, type Shape } from "../../../../lab/labHosts";
import { serveAptMirror } from "../../../../lab/site/aptMirror";
import { siteCa } from "../../../../lab/site/certificates";
import { serveProxy, type Proxy } from "../../../../lab/site/proxy";
import { serveRegistry, type Registry } from "../../../../lab/site/registry";
import { addOutside, INSIDE, OUTSIDE } from "../../../../lab/site/server";
import { engineOf, operate, readState } from "../../../../lab/up";
import { assertChecksPassed } from "../../support/checks";
import { beforeWithoutTimeout, COMPACT_WITH_WORKER, removeAll, withNewHosts } from "../../support/cluster";
import { listSnapshots, PROGRAM } from "../../support/etcdBackup";
import { assertNothingBroken } from "../../support/ha";
import { kubectl, waitFor } from "../../support/kubectl";
import { editConfig, lab, progress, runOn, saveKubeconfig, up } from "../../support/lab";
import { REMOTE_BUCKET } from "../../support/remoteBucket";
import { findLeaks, patternsOf } from "../../support/secretLeaks";
import { backUp } from "../../support/veleroBackup";

const SHAPE: Shape = { ...COMPACT_WITH_WORKER, without: ["metrics", "monitoring", "logs", "samples"] };
const HOSTS = hostsOf(SHAPE).map(({ name }) => name);
const NODE = "w1";

const password = (): string => randomBytes(12).toString("hex");
const PROXY_LOGIN = { user: "k8s", password: password() };
const NEXT_PROXY_LOGIN = { user: "k8s", password: password() };
const ROBOT = { user: "robot$k8s", password: `${password()} "&$'\\` };

async function setSecret(name: string, input: string): Promise<void> {
  await (await engineOf(lab)).pulumi(["config", "set", "--secret", name], { input });
}

/** Runs a pod of an image that {@link NODE} has to pull. */
async function pull(name: string, image: string): Promise<void> {
  const overrides = `--overrides=${JSON.stringify({ spec: { nodeName: NODE } })}`;
  const pod = [name, `--image=${image}`, "--image-pull-policy=Always", "--restart=Never", overrides];
  await kubectl("-n", "kube-system", "run", ...pod, "--command", "--", "env");
  await waitFor(20, "-n", "kube-system", "--for=jsonpath={.status.phase}=Succeeded", `pod/${name}`);
}

const containerdPid = (): Promise<string> => runOn(NODE, "systemctl show --value -p MainPID containerd");

describe("a site with a proxy, a private CA and a registry, whose hosts have settings of their own", () => {
  let proxy: Proxy;
  let registry: Registry;
  const asked = async (target: string): Promise<boolean> =>
    (await proxy.requests()).some((request) => request.includes(target));

  withNewHosts(SHAPE);
  after(removeAll);

  beforeWithoutTimeout(async () => {
    await addOutside(lab);
    proxy = await serveProxy(lab, [PROXY_LOGIN, NEXT_PROXY_LOGIN]);
    registry = await serveRegistry(lab, { login: ROBOT, address: OUTSIDE });
    const busybox = join((await readState(lab))?.tools.bundle ?? "", "images/busybox-1.35.0.tar");
    for (const name of ["hub-cache/library/mirrored", "team/own"]) await registry.push(busybox, name, "1");
    // A kubelet that has pulled an image no longer takes it from the bundle, under any name.
    await registry.push(busybox, "hub-cache/library/busybox", "1.35.0");
    await REMOTE_BUCKET.configure();
    await setSecret("proxyPassword", PROXY_LOGIN.password);
    await setSecret("harborPassword", ROBOT.password);
    const { pem } = await siteCa(lab);
    await editConfig((cluster) => {
      // Both backups go to the bucket with TLS, whose CA they know only from `trustedCas`.
      const { backup } = cluster["etcd"] as { backup: { s3: Record<string, string> } };
      const { caCert, ...s3 } = backup.s3;
      backup.s3 = s3;
      const login = { user: ROBOT.user, passwordSecret: "harborPassword" };
      Object.assign(cluster, {
        backup: { s3: { ...s3, prefix: "workloads" } },
        proxy: { url: proxy.url, user: PROXY_LOGIN.user, passwordSecret: "proxyPassword" },
        trustedCas: [pem, caCert],
        registries: {
          "docker.io": { mirror: `https://${registry.host}/v2/hub-cache`, ...login },
          [registry.host]: login,
        },
      });
    });
    // Nothing listens there.
    const dead = ["http_proxy", "https_proxy", "HTTPS_PROXY"].map((name) => `${name}=http://127.0.0.1:3128`);
    for (const host of HOSTS) await runOn(host, `printf '%s\\n' ${dead.join(" ")} >>/etc/environment`);
    const source = await serveAptMirror(lab, OUTSIDE, ["conntrack"]);
    await runOn(NODE, `echo '${source}' >/etc/apt/sources.list; dpkg --remove conntrack`);
    await runOn(NODE, "echo net.ipv4.ip_forward=0 >/etc/sysctl.conf");
  });

  it("is built, with downloads and packages through the proxy", async () => {
    await assert.rejects(runOn(NODE, `curl -ksS -m 5 https://${registry.host}/v2/`), /exit code (7|28)/);
    assertChecksPassed(await up());
    await saveKubeconfig();
    assert(await asked(`${INSIDE}:8000/manifest.txt`));
    assert(await asked("conntrack.deb"));
  });

  it("pulls from a mirror with a path, and from the registry itself, each with its login", async () => {
    await Promise.all([
      pull("mirrored", "docker.io/library/mirrored:1"),
      pull("own", `${registry.host}/team/own:1`),
    ]);
  });

  it("saves etcd and workloads through the proxy", async () => {
    const toBucket = async (): Promise<number> =>
      (await proxy.requests()).filter((request) => request === `CONNECT ${INSIDE}:9443`).length;
    const before = await toBucket();
    await backUp("through-proxy", 60);
    const ofVelero = await toBucket();
    assert(ofVelero > before);
    await runOn("m1", `systemctl start ${PROGRAM}`);
    assert.match(JSON.stringify(await listSnapshots("m1")), /"store"/);
    assert((await toBucket()) > ofVelero);
  });

  it("sends no traffic inside the cluster to a proxy, nor does `ha`", async () => {
    await assertNothingBroken();
    const outside = new RegExp(`(//| )(${INSIDE}|${OUTSIDE}):`);
    assert.deepEqual(
      (await proxy.requests()).filter((request) => !outside.test(request)),
      [],
    );
    assert.doesNotMatch(
      await kubectl("-n", "kube-system", "get", "pods", "-o", "json"),
      /(http|https|no)_proxy/i,
    );
  });

  it("keeps forwarding when the host's kernel settings are read again, and switches swap off for the kubelet", async () => {
    // Only this key, as the lab's hosts share the machine's kernel.
    const reload = "sysctl -q --system --pattern ip_forward && sysctl -n net.ipv4.ip_forward";
    assert.equal(await runOn(NODE, reload), "1");
    assert.equal(await runOn(NODE, "sysctl -n net.netfilter.nf_conntrack_tcp_timeout_close_wait"), "3600");
    assert.match(await runOn(NODE, "systemctl show -p ExecStartPre kubelet"), /swapoff -a/);
  });

  it("has no password in the state, in logs or in files that others may read", async () => {
    const header = Buffer.from(`${ROBOT.user}:${ROBOT.password}`).toString("base64");
    const patterns = patternsOf({ proxy: PROXY_LOGIN.password, registry: ROBOT.password, header });
    assert.deepEqual(await findLeaks(patterns, ["m1", NODE]), []);
  });

  it("gives containerd another password of the proxy, and forgets a registry that has left the config", async () => {
    const before = await containerdPid();
    await setSecret("proxyPassword", NEXT_PROXY_LOGIN.password);
    await editConfig((cluster) => Reflect.deleteProperty(cluster["registries"] as object, registry.host));
    await up();
    const pid = await containerdPid();
    assert.notEqual(pid, before);
    assert((await runOn(NODE, `cat /proc/${pid}/environ`)).includes(NEXT_PROXY_LOGIN.password));
    assert.equal(await runOn(NODE, "ls /etc/containerd/certs.d"), "docker.io");
    assert.match(await runOn(NODE, "cat /var/log/ha-kubernetes/change_node.log"), /^-- new container$/m);
    await pull("again", "docker.io/library/mirrored:1");
  });

  it("leaves no password, CA or setting on a host after `destroy`", async () => {
    await operate(lab, await engineOf(lab), progress, ["destroy", "--yes", "--skip-preview"]);
    const left = "find /etc /usr/local/share -name '*ha-kubernetes*' -o -lname '*ha-kubernetes*'";
    for (const host of HOSTS) assert.equal(await runOn(host, left), "", host);
    assert.equal(await runOn(NODE, "cat /etc/sysctl.conf"), "net.ipv4.ip_forward=0");
  });
});
