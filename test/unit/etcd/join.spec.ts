import assert from "node:assert/strict";
import { TestHost } from "../host/testHost";

/**
 * etcd's gateway, with its members in /var/etcd (ID LEARNER) and its own conditions for a change: a quorum, and for a new member that all
 * voting ones are up (etcd.io, "Runtime reconfiguration"). Notes each change of the voting members in /var/steps.
 */
const ETCD = `
  is_up() { [[ \${param[down]} != *$1* ]] && grep -q "^$1 " /var/etcd; }
  voters() { awk '$2 == "false" { print $1 }' /var/etcd; }
  all_up() { local id; for id in $(voters); do is_up "$id" || return 1; done; }
  has_quorum() { local id lead=0; for id in $(voters); do if is_up "$id"; then ((++lead)); else ((--lead)); fi || :; done; ((lead > 0)); }
  etcd_call() {
    local id
    is_up "\${1##*.}" || return 7
    [[ ! $3 =~ (ID\\":\\ \\"|192\\.0\\.2\\.)([0-9]) ]] || id=\${BASH_REMATCH[2]}
    case $2 in
    cluster/member/list)
      awk 'BEGIN { printf "{\\"members\\": [" } END { print "]}" }
        { printf "%s{\\"ID\\": \\"%s\\", \\"name\\": \\"h%s\\", \\"peerURLs\\": [\\"https://192.0.2.%s:2380\\"], \\"isLearner\\": %s}", (NR > 1 ? "," : ""), $1, $1, $1, $2 }' /var/etcd ;;
    cluster/member/add) all_up && echo "$id true" >>/var/etcd ;;
    cluster/member/promote) sed -i "s/^$id true/$id false/" /var/etcd && echo "+$id" >>/var/steps ;;
    cluster/member/remove) has_quorum && sed -i "/^$id /d" /var/etcd && echo "-$id" >>/var/steps ;;
    *) has_quorum ;;
    esac
  }`;

/** Each digit is a host. Host 4 joins; the result has the members that join (+) and leave (-), and whether the join then stops. */
const CASES = [
  ["joins healthy members", "1234", "", "+4"],
  ["leaves a running member alone that the config lacks", "234", "", "+4"],
  ["leaves the dead member of another host to the plan", "124", "3", "stop"],
  ["does not join while a member of the config is down", "1234", "2", "stop"],
  ["removes no member while there is no quorum", "14", "23", "stop"],
] as const;

describe("a new member of etcd", () => {
  let host: TestHost;
  TestHost.each((made) => (host = made));

  for (const [title, config, down, expected] of CASES)
    it(title, async () => {
      host.write("/var/etcd", "1 false\n2 false\n3 false\n");
      host.write("/var/steps", "");
      const phase = `${ETCD}
        member_join() { :; }
        retry() { shift 2; "$@"; }
        param[address]=192.0.2.4
        cluster_join ${config.replaceAll(/\d/g, ",192.0.2.$&").slice(1)}`;
      const shell = ["resources/etcd/scripts/members.sh", "resources/etcd/scripts/join.sh"];
      const { status, stderr } = await host.run({ phase, shell }, [`down=${down}`]);
      assert(status === 0 || status === 70, stderr);
      assert.equal(
        `${host.read("/var/steps").replaceAll("\n", " ")}${status === 70 ? "stop" : ""}`.trim(),
        expected,
      );
    });
});
