import { strict as assert } from "node:assert";
import { etcdctl } from "./etcd";
import { kubectl } from "./kubectl";
import { runOn } from "./lab";
import { eventually } from "./timeouts";
import { vipOwners } from "./vip";

/** Fails unless nodes and members of etcd are these hosts, each once, Ready or with a vote, and one load balancer has the VIP. Asks e2, or with stacked etcd the first master. */
export async function assertHosts(inConfig: ReadonlySet<string>): Promise<void> {
  const ofRoles = (roles: RegExp, text: string) =>
    [...inConfig]
      .filter((name) => roles.test(name))
      .sort()
      .map((name) => `${name} ${text}`);
  const fields =
    '{.metadata.name} {.status.conditions[?(@.type=="Ready")].status} {.spec.unschedulable}{"\\n"}';
  // `up` does not wait for the routes of a node that has lost its power after the checks.
  await eventually(60, async () => {
    const nodes = await kubectl("get", "nodes", "-o", `jsonpath={range .items[*]}${fields}{end}`);
    const lines = nodes.trim().split("\n");
    assert.deepEqual(lines.map((line) => line.trim()).sort(), ofRoles(/^[mw]/, "True"));
  });
  const external = inConfig.has("e2");
  const [master = "m1"] = [...inConfig].filter((name) => name.startsWith("m")).sort();
  const members = (await etcdctl(external ? "e2" : master, "member list")).split("\n");
  assert.deepEqual(
    members
      .map((line) => line.split(", "))
      .map(([, , name, , , learner]) => `${name} ${learner}`)
      .sort(),
    ofRoles(external ? /^e/ : /^m/, "false"),
  );
  // The VIP may still be moving back to the first load balancer.
  await eventually(30, async () => assert.equal((await vipOwners()).length, 1));
}

/** Shell that prints files, processes, interfaces and firewall rules that a new host does not have. */
const FIND_REMAINS = `
  for path in /etc/kubernetes /etc/etcd /etc/containerd /etc/cni /opt/cni /{etc,var/lib,var/log}/ha-kubernetes* /var/cache/ha-kubernetes \\
    /run/ha-kubernetes{,-join} /root/.ha-kubernetes-* /run/calico /var/lib/calico /var/log/calico; do [ ! -e "$path" ] || echo "$path"; done
  find /var/lib/kubelet /var/lib/containerd /var/lib/etcd -mindepth 1 2>/dev/null | head -n 3
  for name in kubelet containerd etcd haproxy keepalived; do ! systemctl is-active --quiet "$name" || echo "$name runs"; done
  pgrep -l 'kube|etcd|containerd|haproxy|keepalived' || true
  ip -o link | grep -E 'kube|cali|veth' || true
  ip route | grep -E '10[.]244[.]|proto (17|80|bird)' || true
  grep -E 'calico|kubelet/|containerd/' /proc/mounts || true
  { iptables-save; ip6tables-save; } 2>/dev/null | grep -E 'KUBE|kube|node port|CNI|cali|MASQUERADE' | head -n 3 || true
  nft list tables 2>/dev/null | grep -E 'ha_kubernetes|kube-proxy' || true
  ls /usr/local/bin /usr/local/sbin`;

/** Fails unless the host is like new. */
export async function assertWiped(host: string): Promise<void> {
  // The kernel removes a pod's network interfaces a moment after its last process.
  await eventually(30, async () =>
    assert.equal(await runOn(host, FIND_REMAINS), "/usr/local/bin:\n\n/usr/local/sbin:", `left on ${host}`),
  );
}

/** Runs `work`, and fails if one of these hosts had a login by ssh meanwhile. */
export async function assertNoLogins(hosts: readonly string[], work: () => Promise<unknown>): Promise<void> {
  const logins = () =>
    Promise.all(
      hosts.map(async (host) => `${host}: ${await runOn(host, "journalctl -u ssh | grep -c Accepted")}`),
    );
  const before = await logins();
  await work();
  assert.deepEqual(await logins(), before);
}
