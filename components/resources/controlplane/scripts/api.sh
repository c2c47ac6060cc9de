#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Ends this master's API server, controller-manager and scheduler, and first the kubelet, which would start them again. Other pods keep running.
phase_api_stop() {
  # Kills them after 3 s: an API server without etcd waits a minute for open requests that it can't finish.
  end_static_pods 3 kube-apiserver kube-controller-manager kube-scheduler
}

# Starts the kubelet, which starts this master's control plane.
phase_api_start() {
  api_take_etcd_servers
  systemctl start kubelet
  await_api_server 180 0.2
  # A restored snapshot may give the rights to an admin who has been replaced since.
  admin_bind only
  api_started
}

# await_api_server SECONDS PAUSE: waits until this master's API server is ready.
await_api_server() {
  retry "$1" "$2" master_answers || die "this control plane node's API server is not ready" \
    "etcd can't be reached, or the server can't start" "on the host: journalctl -u kubelet -n 50; ls /var/log/pods"
}

readonly API_MANIFEST=/etc/kubernetes/manifests/kube-apiserver.yaml
readonly ETCD_MANIFEST=/etc/kubernetes/manifests/etcd.yaml
# Files that the API server reads only when it starts.
readonly API_FILES=(/etc/kubernetes/ha/{audit-policy,authentication,admission,encryption}.yaml)
readonly EMBEDDED_API_FILES=({audit-policy,authentication,admission}.yaml)

# api_started: notes the files with which the API server runs.
api_started() {
  note_start kube-apiserver "${API_FILES[@]}"
}

# api_files: writes the config's files for the API server.
api_files() {
  local name
  for name in "${EMBEDDED_API_FILES[@]}"; do
    embedded "$name" | put_file "/etc/kubernetes/ha/$name" 0600
  done
  ! node_is_built || [ ! -e "$NEXT_ENCRYPTION" ] || put_file "$ENCRYPTION" 0600 <"$NEXT_ENCRYPTION"
}

# api_changed: true if the API server runs with other files than the config has, or with other members of external etcd.
api_changed() {
  local name
  for name in "${EMBEDDED_API_FILES[@]}"; do
    [ "$(embedded "$name")" = "$(cat "/etc/kubernetes/ha/$name")" ] || return 0
  done
  { [ -e "$NEXT_ENCRYPTION" ] && ! cmp -s "$NEXT_ENCRYPTION" "$ENCRYPTION"; } ||
    note_differs applied/kube-apiserver "$(files_sum "${API_FILES[@]}")" ||
    [ "$(api_etcd_servers)" != "$(cat "$API_MANIFEST")" ]
}

# api_take_etcd_servers: gives the API server's manifest the members of external etcd that the config has.
api_take_etcd_servers() {
  [ "$(api_etcd_servers)" = "$(cat "$API_MANIFEST")" ] || api_etcd_servers | put_file "$API_MANIFEST" 0600
}

# api_etcd_servers: prints the API server's manifest with the members of external etcd that the config has.
api_etcd_servers() {
  if [ -z "$ETCD_ENDPOINTS" ]; then cat "$API_MANIFEST"; else sed "s|--etcd-servers=.*|--etcd-servers=$ETCD_ENDPOINTS|" "$API_MANIFEST"; fi
}

# Restarts this master's control plane, so that it reads renewed certificates.
phase_api_restart() {
  phase_api_stop
  phase_api_start
}

# end_static_pods SECONDS NAME...: ends these programs by end_programs, and before them the kubelet, which would start them again.
end_static_pods() {
  systemctl stop kubelet
  end_programs "$@"
}

# end_programs SECONDS NAME...: asks these programs to end, and kills them after SECONDS. It spares programs in other network namespaces, as
# these may be the control plane of another cluster that runs in pods.
end_programs() {
  local seconds=$1 names
  shift
  names="^($(tr ' ' '|' <<<"$*"))( |\$)"
  pkill --ns 1 --nslist net -f "$names" || return 0
  retry_briefly "$seconds" 0.1 programs_ended "$names" || pkill -9 --ns 1 --nslist net -f "$names" || true
  retry 10 0.1 programs_ended "$names"
}

programs_ended() {
  ! pgrep --ns 1 --nslist net -f "$1" >/dev/null
}

# restore.sh and join.sh call these functions for stacked etcd; etcd.sh has those for external etcd.

# member_stop: stops the member, and before it the kubelet, which would start it again, and the API server: without etcd that answers nothing for
# a minute, and a starting kubelet waits for its answer before it starts any pod.
member_stop() {
  phase_api_stop
  end_programs 10 etcd
}

member_start() {
  systemctl start kubelet
}

# member_join MEMBERS: starts this member without data, as a new member of a running cluster, with the same arguments as `kubeadm join`.
member_join() {
  sed -E -e '/- --initial-cluster-state=/d' \
    -e "s|^( *- --initial-cluster)=.*|\1=$1\n\1-state=existing|" "$ETCD_MANIFEST" | put_file "$ETCD_MANIFEST" 0600
  member_start
}

member_owner() {
  echo root:root
}
