import { strict as assert } from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { commandOf } from "../../../../ha/drill/session";
import { need, pend } from "../../support/programs";

/**
 * Runs shell in a network of its own, after a fault has begun on its one interface. `leaves PORT` prints whether a packet to that port gets out.
 * Descriptor 5 is the fault's standard input.
 */
function duringFault(seconds: number, packets: string, shell: string): string[] {
  const script = `
    ip link add eth0 type veth peer name far && ip address add 192.0.2.1/24 dev eth0
    ip link set eth0 up && ip link set far up && ip neighbour add 192.0.2.2 lladdr 02:00:00:00:00:02 dev eth0
    nft 'table ip seen { set ports { type inet_service; flags dynamic; }; chain out { type filter hook postrouting priority 600; add @ports { tcp dport }; }; }'
    leaves() {
      timeout 0.3 bash -c "exec 3<>/dev/tcp/192.0.2.2/$1"
      if nft get element ip seen ports "{ $1 }" &>/dev/null; then echo "$1 passes"; else echo "$1 dropped"; fi
    }
    tables() { nft list tables | grep -c drill; }
    coproc bash -c "$FAULT" 2>&1
    fault=$COPROC_PID
    exec 5>&"\${COPROC[1]}" 6<&"\${COPROC[0]}" {COPROC[1]}>&-
    read -r begun <&6 && [ "$begun" = begun ] || { echo "$begun"; exit; }
    ${shell}`;
  const FAULT = commandOf(["cut_off", seconds, "192.0.2.1", "192.0.2.100", packets, "22,2222"]);
  const options = { encoding: "utf8", env: { ...process.env, FAULT }, stdio: "pipe" } as const;
  return execFileSync("unshare", ["--net", "bash", "-c", script], options).trim().split("\n");
}

describe("a drill's fault on its host", () => {
  before(function () {
    need(this, "nft", "ip", "unshare");
    if (
      spawnSync("unshare", [
        "--net",
        "nft",
        "add table netdev t { chain c { type filter hook egress device lo priority 0; }; }",
      ]).status !== 0
    )
      pend(this, "this user can't have nftables in a network of its own");
  });

  it("drops all but ssh, and leaves nothing when the connection ends", () => {
    const shell = "leaves 6443; leaves 2222; exec 5>&-; cat <&6; leaves 6444; tables || true";
    assert.deepEqual(duringFault(60, "all", shell), ["6443 dropped", "2222 passes", "6444 passes", "0"]);
  });

  it("drops ARP for the VIP from a packet socket, as Keepalived sends it, and no other ARP", function () {
    need(this, "socat");
    const shell = String.raw`
      sent() { nft list chain netdev far in | grep -o 'packets [0-9]*'; }
      nft 'table netdev far { chain in { type filter hook ingress device far priority 0; ether type arp counter; }; }'
      for end in 64 01; do
        printf "\xff\xff\xff\xff\xff\xff\2\0\0\0\0\1\x08\6\0\1\x08\0\6\4\0\1\2\0\0\0\0\1\xc0\0\2\x$end\0\0\0\0\0\0\xc0\0\2\x$end" |
          dd bs=42 iflag=fullblock status=none | socat -u - INTERFACE:eth0
        sent
      done`;
    assert.deepEqual(duringFault(60, "all", shell), ["packets 0", "packets 1"]);
  });

  it("lets TCP pass if it only parts the load balancers", () => {
    assert.deepEqual(duringFault(60, "vrrp", "leaves 6443"), ["6443 passes"]);
  });

  it("is ended by the kernel after its time limit, even if its shell was killed", () => {
    const shell = "kill -9 $fault; sleep 1.2; leaves 6443; tables";
    assert.deepEqual(duringFault(1, "all", shell), ["6443 passes", "2"]);
  });
});
