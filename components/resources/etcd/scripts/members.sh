#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Members of etcd, read and changed through etcd's HTTP gateway, as masters with external etcd have no etcdctl. An ADDRESS is that of a member's
# host.

# Address of a member that answers, all members as it knows them (lines of member_list), and its last refusal of a change.
contact="" members="" refusal=""

# etcd_call ADDRESS METHOD JSON: calls a method of the member's API, and prints its answer.
etcd_call() {
  local folder=/etc/etcd/pki ca=ca.crt client=admin
  [ -e "$folder/$client.key" ] || folder=/etc/kubernetes/pki ca=etcd/ca.crt client=apiserver-etcd-client
  curl -sS --fail-with-body --connect-timeout 2 --max-time 10 --cacert "$folder/$ca" --cert "$folder/$client.crt" --key "$folder/$client.key" \
    --data "$3" "https://$1:2379/v3/$2"
}

# member_list ADDRESS: prints a line for each member: ID NAME ADDRESS LEARNER SERVED. NAME is "-" until a member that was added has started,
# LEARNER is "true" until it may vote, and SERVED is "false" until it has served clients.
member_list() {
  etcd_call "$1" cluster/member/list '{}' | jq -r '.members[]
    | "\(.ID) \(if (.name // "") == "" then "-" else .name end) \(.peerURLs[0] | sub("^https://"; "") | sub(":[0-9]+$"; "")) \(.isLearner // false) \((.clientURLs // []) != [])"'
}

# cluster_answers_at ADDRESSES: looks for a member that answers, and sets `contact` and `members`.
cluster_answers_at() {
  for contact in ${1//,/ }; do
    ! members=$(member_list "$contact") || return 0
  done
  return 1
}

# change_members METHOD JSON: changes the list of members; sets `refusal` if etcd refuses that.
change_members() {
  local answer
  answer=$(etcd_call "$contact" "cluster/member/$1" "$2") && return
  refusal=$(jq -r '.message // empty' <<<"$answer" 2>/dev/null) || true
  return 1
}

# member_may_go: ends with an error if this host's member has not left its cluster, and the cluster goes on.
member_may_go() {
  ! member_is_needed || die "this host was not wiped, as its member still votes in etcd" \
    "an earlier 'pulumi up' ended before it had removed the member, or most members are down" \
    "put the host's entry back into the config, pulumi up, then delete it again; or, to wipe it all the same, on this host: pkill -x etcd, and then the same command again"
}

# member_is_needed: true if this host's member answers and has the ConfigMap `hosts`, which `pulumi destroy` deletes first (removal.sh).
member_is_needed() {
  local note answer
  note="\"key\": \"$(printf %s /registry/configmaps/ha-kubernetes/hosts | base64 -w0)\", \"count_only\": true"
  # Without a quorum the first read fails after 7 s, by when a member that has left has ended. One that still answers may have the last data.
  answer=$(etcd_call 127.0.0.1 kv/range "{$note}" 2>/dev/null) ||
    answer=$(etcd_call 127.0.0.1 kv/range "{$note, \"serializable\": true}" 2>/dev/null) || return 1
  [[ $answer = *'"count"'* ]]
}
