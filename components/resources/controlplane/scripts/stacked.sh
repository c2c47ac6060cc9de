#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Stacked etcd, whose members kubeadm runs on the masters.

# stacked_programs: etcd runs in a pod, but backup and restore need its programs on the host. They get another version together with the member.
stacked_programs() {
  if node_is_built && [ -x /usr/local/bin/etcdutl ]; then fetch_artifact etcd; else install_tar etcd /usr/local/bin; fi
}

# stacked_snapshot: sets `snapshot` to the file from which to build the cluster; empty for a new cluster.
stacked_snapshot() {
  local wanted newest
  wanted=$(cat "$BEGIN_WITH" 2>/dev/null) || true
  snapshot=""
  if [ -n "$BACKUP_STORE" ] && [[ $wanted != /* ]]; then
    host_backup_packages
    host_backup
  fi
  case $wanted in
  nothing) return ;;
  /*) snapshot=$wanted ;;
  ?*) snapshot=$("$BACKUP_PROGRAM" fetch "$wanted") || die "there is no snapshot $wanted" \
    "ha rebuild got a wrong name" "find the name on this host: $BACKUP_PROGRAM list; then ha rebuild NAME" ;;
  *)
    newest=$(saved_before)
    [ -z "$newest" ] || die "the remote store holds snapshots of this cluster, the newest $newest, but no control plane node has its data" \
      "all control plane nodes were reinstalled" \
      "ha rebuild $newest (or, for an empty cluster: ha rebuild --empty), then pulumi up again"
    return
    ;;
  esac
  snapshot_fits "$snapshot" "$(ca_line "$PKI/ca.crt")"
}

# stacked_begin: makes the first member's data, before kubeadm starts it with "initial-cluster-state: existing". With that setting a member that
# lost its data does not start, instead of beginning an empty cluster.
stacked_begin() {
  local data=/var/lib/etcd peer="https://${param[address]}:2380" client=http://127.0.0.1:2379 server
  local member=(--name "${param[host]}" --initial-cluster "${param[host]}=$peer" --initial-advertise-peer-urls "$peer")
  rm -rf "$data"/{member,restore-new}
  if [ -n "$snapshot" ]; then
    default_gc
    # The revisions become higher than any that the workers' kubelets have seen, so that they end their watches and list all objects again.
    etcdutl snapshot restore "$snapshot" "${member[@]}" --data-dir "$data/restore-new" --bump-revision 1000000000 --mark-compacted
    mv "$data/restore-new/member" "$data/member"
    rm -rf "$data/restore-new"
    return
  fi
  # The temporary etcd must end with this script, because the next run needs its ports.
  setpriv --pdeathsig KILL etcd "${member[@]}" --data-dir "$data" --listen-peer-urls http://127.0.0.1:2380 \
    --listen-client-urls "$client" --advertise-client-urls "https://${param[address]}:2379" 3>&- 4>&- 9>&- &
  server=$!
  retry 60 0.1 curl -fsS --max-time 1 "$client/health"
  kill "$server"
  wait "$server" || true
}

# stacked_make_room: removes an older member of this host from etcd, such as that of a killed join. Beside it etcd takes no new member.
stacked_make_room() {
  [ -e "$PKI/apiserver-etcd-client.crt" ] || kubeadm init phase certs apiserver-etcd-client --config /etc/kubernetes/ha/init.yaml || return 1
  cluster_answers_at "${param[others]}" && old_member_leaves
}
