#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Makes this host's member of etcd, which has no data, a member of a running cluster. The role's script defines how its member is stopped and
# started, and who owns the data: member_stop, member_join, member_owner.

readonly MEMBER_DATA=/var/lib/etcd

# For `ha etcd rejoin`: deletes the member's data and copies it from its peers. Parameter `peers`: addresses of all hosts with a member.
phase_rejoin() {
  member_stop
  rm -rf "$MEMBER_DATA/member"
  # The folder of a new disk belongs to root.
  install -d -m 0700 "$MEMBER_DATA"
  chown "$(member_owner)" "$MEMBER_DATA"
  cluster_join "${param[peers]}"
}

# cluster_join ADDRESSES: adds this host's member to the cluster as a learner, which has no vote, starts it, and gives it its vote when it has
# copied the data. ADDRESSES: all hosts that have a member by the config, separated by commas.
cluster_join() {
  step "find members" retry 30 1 cluster_answers_at "$1" || die "no etcd member answers at $1" "most members are down" "ha etcd status"
  step "add" retry 60 2 member_add || die "etcd takes no new member: $refusal" \
    "another member is down, and a new one would cost the quorum" \
    "ha etcd status; repair that member, or write 'lost: true' into its host's entry; then pulumi up again"
  step "start" member_join "$(initial_cluster)"
  member_gets_vote
}

# member_gets_vote: waits until the member has copied the data, which may be 8 GiB, and may vote.
member_gets_vote() {
  step "copy" retry 900 0.5 member_promote || die "the new etcd member does not catch up with its peers: $refusal" \
    "its disk or the network is slow" "on the host: journalctl -u etcd -n 50; then pulumi up again"
}

# member_add: adds this host's member.
member_add() {
  old_member_leaves || return 1
  change_members add "{\"peerURLs\": [\"https://${param[address]}:2380\"], \"isLearner\": true}" || return 1
  members=$(member_list "$contact")
}

# old_member_leaves: removes an older member at this host's address. The plan has removed the dead members of other hosts.
old_member_leaves() {
  local id
  members=$(member_list "$contact") || return 1
  id=$(awk -v address="${param[address]}" '$3 == address { print $1 }' <<<"$members")
  [ -z "$id" ] || change_members remove "{\"ID\": \"$id\"}"
}

# member_promote: gives this host's member its vote, if it has none; fails while the member still copies the data.
member_promote() {
  local id learner
  members=$(member_list "$contact") || return 1
  read -r id learner < <(awk -v address="${param[address]}" '$3 == address { print $1, $4 }' <<<"$members") || return 1
  [ "$learner" = false ] || change_members promote "{\"ID\": \"$id\"}"
}

# initial_cluster: prints all members in the format of etcd's setting initial-cluster. etcd compares only this host's own name, and a member that
# has never started has none, so its ID serves.
initial_cluster() {
  awk -v address="${param[address]}" -v host="${param[host]}" \
    '{ printf "%s%s=https://%s:2380", (NR > 1 ? "," : ""), ($3 == address ? host : $2 == "-" ? $1 : $2), $3 }' <<<"$members"
}
