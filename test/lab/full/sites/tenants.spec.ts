import { strict as assert } from "node:assert";
import { hostsOf } from "../../../../lab/labHosts";
import { EXTERNAL, removeAll, withNewHosts } from "../../support/cluster";
import { destroy } from "../../support/destroy";
import { ha } from "../../support/ha";
import { assertNoLogins } from "../../support/hostAssertions";
import { assertUpChangesNothing, failingUp, runOn, up } from "../../support/lab";
import { listen, OWN_THINGS, OWN_VRRP } from "../../support/ownThings";
import { differences, siteFiles } from "../../support/siteFiles";

const HOSTS = hostsOf(EXTERNAL).map(({ name }) => name);

/** Tenants for which a host is refused: how each comes, what is said of it, and how it goes. */
const TENANTS: readonly [host: string, come: string, said: RegExp, go: string][] = [
  [
    "lb1",
    "printf 'frontend shop\\n  bind :80\\n' >>/etc/haproxy/haproxy.cfg; systemctl enable --now haproxy",
    /^lb1: the service haproxy runs already, for 0\.0\.0\.0:80\./m,
    "systemctl disable --now haproxy",
  ],
  [
    "lb1",
    `echo '${OWN_VRRP}' >/etc/keepalived/keepalived.conf; chmod 0640 /etc/keepalived/keepalived.conf; systemctl enable --now keepalived`,
    /^lb1: the service keepalived runs already, with its own \/etc\/keepalived\/keepalived\.conf\./m,
    "systemctl disable --now keepalived",
  ],
  [
    "w3",
    "ip address add 192.168.10.100/32 dev host0",
    /^lb\d: the VIP 192\.168\.10\.100 is in use by [0-9a-f:]{17}\./m,
    "ip address delete 192.168.10.100/32 dev host0",
  ],
  ["m2", listen(6443), /^m2: port 6443 is in use by socat\./m, "systemctl stop squatter"],
  ["w1", listen(8080), /^w1: port 8080 is in use by socat\./m, "systemctl stop squatter"],
  [
    "w1",
    "cp /etc/resolv.conf /root; echo nameserver 127.0.0.1 >/etc/resolv.conf",
    /^w1: \/etc\/resolv\.conf has the nameserver 127\.0\.0\.1/m,
    "cat /root/resolv.conf >/etc/resolv.conf",
  ],
  [
    "e1",
    "touch /var/lib/etcd/theirs",
    /^e1: \/var\/lib\/etcd has files .*theirs/m,
    "rm /var/lib/etcd/theirs",
  ],
];

const NEW_DISK = "/dev/sdy1 /data ext4 noauto 0 2";

describe("hosts with other tenants and files of their own", () => {
  withNewHosts(EXTERNAL);
  after(removeAll);
  let before: Set<string>;

  it("are refused by `ha check` and by `up`, which list all problems and change nothing", async () => {
    for (const [host, come] of [...TENANTS, ...Object.entries(OWN_THINGS)]) await runOn(host, come);
    before = await siteFiles(HOSTS);
    const { code, stdout, output } = await ha("check");
    assert.equal(code, 2, output);
    assert.match(stdout, new RegExp(`^${TENANTS.length} problems on 11 new hosts$`, "m"));
    const errors = await failingUp();
    for (const [, , said] of TENANTS) for (const text of [stdout, errors]) assert.match(text, said);
    assert.deepEqual(differences(before, await siteFiles(HOSTS)), []);
    assert.match(await runOn("lb1", "ss -Hltn 'sport = :80'; ip -o address"), /:80 [^]*192\.168\.10\.99/);
  });

  it("pass `ha check` within 15 s once the tenants have gone", async () => {
    for (const [host, , , go] of TENANTS) await runOn(host, go);
    before = await siteFiles(HOSTS);
    const { code, output, seconds } = await ha("check");
    assert.equal(code, 0, output);
    assert(seconds < 15, `it took ${seconds} s`);
  });

  it("are built, and not checked again", async () => {
    await up();
    assert.match(await runOn("w2", "cat /etc/fstab"), /^#\/dev\/sdz2/m);
    assert.doesNotMatch(await runOn("e1", "nft list ruleset"), /9100/);
    assert.match(await runOn("e2", "nft list ruleset"), /9100/);
    await assertNoLogins(["w1", "e1", "lb1"], assertUpChangesNothing);
  });

  it("have their own files again after `destroy`, with what the operator has added meanwhile", async () => {
    await runOn("w2", `echo '${NEW_DISK}' >>/etc/fstab`);
    await destroy();
    assert.equal(await runOn("w2", "tail -n 1 /etc/fstab; sed -i '$d' /etc/fstab"), NEW_DISK);
    assert.deepEqual(differences(before, await siteFiles(HOSTS)), []);
    assert.equal(await runOn("lb2", "systemctl is-active haproxy"), "active");
  });

  it("are fit for another build then", async () => {
    const { code, output } = await ha("check");
    assert.equal(code, 0, output);
  });
});
