import { strict as assert } from "node:assert";
import { etcdctl } from "./etcd";
import { kubectl } from "./kubectl";
import { runOn } from "./lab";
import { eventually } from "./timeouts";
import { vipOwners } from "./vip";

/** Fails unless nodes and members of etcd are these hosts, each once, Ready or with a vote, and one load balancer has the VIP. Asks e2, or m1 with stacked etcd. */
export async function assertHosts(inConfig: ReadonlySet<string>): Promise<void> {
  const ofRoles = (roles: RegExp, text: string) =>
    [...inConfig]
      .filter((name) => roles.test(name))
      .sort()
      .map((name) => `${name} ${text}`);
  const fields =
    '{.metadata.name} {.status.conditions[?(@.type=="Ready")].status} {.spec.unschedulable}{"\\n"}';
  // `up` does not wait for the routes of a node that was reinstalled or has lost its power.
  await eventually(60, async () => {
    const nodes = await kubectl("get", "nodes", "-o", `jsonpath={range .items[*]}${fields}{end}`);
    const lines = nodes.trim().split("\n");
    assert.deepEqual(lines.map((line) => line.trim()).sort(), ofRoles(/^[mw]/, "True"));
  });
  const external = inConfig.has("e2");
  const members = (await etcdctl(external ? "e2" : "m1", "member list")).split("\n");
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

/** Fails unless the host has no files of the cluster. */
export async function assertWiped(host: string): Promise<void> {
  const folders = "/etc/kubernetes /etc/etcd /var/lib/etcd/member /var/lib/ha-kubernetes";
  assert.equal(await runOn(host, `ls -d ${folders} 2>/dev/null; true`), "");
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
