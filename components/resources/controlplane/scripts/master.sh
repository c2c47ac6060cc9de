#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Folder of the certificates, and the administrator's kubeconfig of this host.
readonly PKI=/etc/kubernetes/pki
readonly ADMIN=/etc/kubernetes/admin.conf

own_paths+=(/etc/systemd/system/kubelet-serving-approver.service /usr/local/sbin/kubelet-serving-approver)
# The backup of a stacked member needs etcd's programs.
[ -n "${ETCD_ENDPOINTS:-}" ] || own_paths+=(/etc/etcd /usr/local/bin/{etcd,etcdctl,etcdutl})

phase_stage() {
  # All nodes wait for the first one, so it fetches only kubeadm's images here, and the others in master_build.
  [ "${param[first]:-}" != true ] || node_is_built || image_pattern='/(kube-(apiserver|controller-manager|scheduler|proxy)|coredns|pause|etcd):'
  node_stage master_preflight
  # kubeadm wants it on each new control plane node.
  node_is_built || step "pull" node_pull coredns
  ! certificates_expired || step "expired certificates" certificates_revive
  if [ -z "$ETCD_ENDPOINTS" ]; then
    # kubeadm sets this mode only if it makes the folder itself.
    install -d -m 0700 /var/lib/etcd
    step "etcd's binaries" stacked_programs
    step "restore packages" restore_packages
  fi
  step "firewall packages" host_firewall_packages
  step "backup packages" host_backup_packages
}

phase_apply() {
  require_claim
  secrets=$(cat)
  fetch_manifest
  # First, as the cluster's keys may have changed since this master was removed.
  node_rejoin
  node_restage
  rm -f "$NEXT_ENCRYPTION"
  if node_is_built; then
    same_generations
    same_keys
    keep_key_name
    hold_back_keys
    keep_old_keys
  fi
  write_secrets
  step "files" master_files
  node_taints
  step "firewall" host_firewall
  # A node that joins again was a built one when it was staged.
  [ -n "$ETCD_ENDPOINTS" ] || node_is_built || stacked_programs
  if node_is_built; then
    step "certificate" node_kubelet_certificate
    master_update
  else
    master_build
    api_started
    [ -z "${param[worker]:-}" ] || step "worker" phase_worker_role
    node_built
  fi
  step "approver" start_unit kubelet-serving-approver.service /etc/systemd/system/kubelet-serving-approver.service \
    /usr/local/sbin/kubelet-serving-approver
  step "leave" start_unit ha-kubernetes-leave.service /etc/systemd/system/ha-kubernetes-leave.service /usr/local/sbin/ha-kubernetes-leave
  step "labels" labels_service
  step "metrics" host_metrics
  step "backup" host_backup
  rm -f "$BEGIN_WITH" "$BEGIN_WITH.db"
}

# master_build: makes this host a control plane node. The first one fetches its remaining images while kubeadm waits for the control plane.
master_build() {
  local job
  if [ "${param[first]}" != true ]; then
    init_or_join
    return
  fi
  # Silent, as kubeadm's errors are read from the log. After a failure the second attempt reports it.
  node_fetch_images >/dev/null 2>&1 3>&1 4>&1 &
  job=$!
  init_or_join
  wait "$job" || node_fetch_images
}

# init_or_join: joins the cluster that answers at the endpoint, or begins a new one.
init_or_join() {
  # kubeadm refuses a host with the files of a run that was killed.
  [ ! -e "$STATE_DIR/kubeadm-started" ] || step "reset" master_reset
  if cluster_found; then
    : | put_file "$STATE_DIR/kubeadm-started" 0644
    [ "${param[joins]}" != true ] || step "etcd's members" retry 60 2 note_etcd_servers
    step "namespace" retry 60 2 own_namespace
    step "join" master_join
    return
  fi
  step "no other cluster" no_other_cluster
  step "flags" flags_known
  [ -n "$ETCD_ENDPOINTS" ] || step "snapshot" stacked_snapshot
  : | put_file "$STATE_DIR/kubeadm-started" 0644
  [ -n "$ETCD_ENDPOINTS" ] || step "etcd's data" stacked_begin
  step "init" master_init
  # The load balancer that sees the API first takes the VIP. Within seconds the VIP moves to the preferred one, which cuts all connections.
  step "endpoint" retry 60 0.3 endpoint_settled || true
}

# master_update: phase `apply` of a running control plane node. Whatever needs a restart is left to the node's turn (change.sh).
master_update() {
  local seconds=60
  tell running yes
  all_certificates certificate_lasts || : | put_file "$RENEWAL" 0644
  # An upgrade writes the objects at its end (publish.sh), so that CoreDNS restarts only once.
  ! upgrade_is_staged || return 0
  # The turn may be what repairs this API server.
  if [ -e "$RENEWAL" ] || trial_unfinished control-plane; then seconds=0; fi
  ! retry "$seconds" 1 master_answers || step "cluster objects" cluster_objects
}

upgrade_is_staged() {
  local running
  running=$(image_version "$API_MANIFEST")
  [ -n "$running" ] && [ "$running" != "$KUBERNETES_VERSION" ]
}

# own_namespace: gives a cluster of format 1 the package's namespace, with its objects, which joins need.
own_namespace() {
  [ -n "$(kubectl --kubeconfig "$ADMIN" get namespace ha-kubernetes --ignore-not-found -o name)" ] ||
    embedded bootstrap.yaml | kubectl --kubeconfig "$ADMIN" apply --validate=false -f -
}

# node_kubectl ARGUMENT...: runs kubectl through the endpoint, as this master's own API server may be restarting.
node_kubectl() {
  kubectl --kubeconfig "$ADMIN" --namespace ha-kubernetes "$@"
}

# own_kubectl ARGUMENT...: runs kubectl on this master's own API server. In a new cluster the VIP appears a moment later, and may then move
# between the load balancers.
own_kubectl() {
  kubectl --kubeconfig "$ADMIN" --server "https://${param[address]}:6443" "$@"
}

phase_wipe() {
  node_may_go
  [ -n "$ETCD_ENDPOINTS" ] || member_may_go
  # In a cluster that goes on, this API server first answers open requests, and takes its address off the Service `kubernetes`.
  ! cluster_goes_on || end_static_pods 10 kube-apiserver || true
  host_backup_off
  labels_service_off
  systemctl disable --quiet --now kubelet-serving-approver.service ha-kubernetes-leave.service 2>/dev/null || true
  rm -f /etc/systemd/system/ha-kubernetes-leave.service /usr/local/sbin/ha-kubernetes-leave
  node_wipe master_wipe_etcd
}

# master_wipe_etcd: deletes the data of a stacked member.
master_wipe_etcd() {
  [ -n "$ETCD_ENDPOINTS" ] || rm -rf /var/lib/etcd/{member,before-restore,restore-new}
}

# master_files: writes the files that kubeadm, the control plane and the approver read. A running API server gets its own in the node's turn.
master_files() {
  node_is_built || api_files
  embedded reserved | put_file /etc/kubernetes/ha/reserved 0600
  # The backup saves this file with the keys, for `ha adopt`.
  put_file /etc/kubernetes/ha/cluster-id 0644 <"$STATE_DIR/cluster"
  filled kubeadm-init.yaml | put_file /etc/kubernetes/ha/init.yaml 0600
  filled kubeadm-join.yaml | put_file /etc/kubernetes/ha/join.yaml 0600
  [ -n "$ETCD_ENDPOINTS" ] || embedded etcdctl.env | put_file /etc/etcd/etcdctl.env 0644
  api_bind_patch
  install -d -m 0700 /var/log/kubernetes/audit
  component_certificate
  embedded approver.sh | put_file /usr/local/sbin/kubelet-serving-approver 0755
  embedded approver.service | put_file /etc/systemd/system/kubelet-serving-approver.service 0644
  embedded leave.sh | put_file /usr/local/sbin/ha-kubernetes-leave 0755
  embedded leave.service | put_file /etc/systemd/system/ha-kubernetes-leave.service 0644
}

master_answers() {
  api_answers "${param[address]}"
}

# api_answers ADDRESS: true if the API server of the master with this address is ready.
api_answers() {
  curl -fsS --max-time 5 --cacert "$PKI/ca.crt" "https://$1:6443/readyz" >/dev/null 2>&1
}

# component_certificate: issues the certificate with which controller-manager and scheduler serve their metrics, so that Prometheus can verify
# it.
component_certificate() {
  certificate_lasts "$PKI/component.crt" || new_component_certificate
}

new_component_certificate() {
  local crt="$PKI/component.crt" key="$PKI/component.key"
  openssl ecparam -genkey -name prime256v1 -noout | put_file "$key" 0600
  openssl req -new -key "$key" -subj "/CN=${param[host]}" |
    openssl x509 -req -days 1095 -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -set_serial "0x$(openssl rand -hex 16)" -extfile <(
      printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=serverAuth\nsubjectAltName=DNS:%s,DNS:localhost,IP:%s,IP:127.0.0.1\n' \
        "${param[host]}" "${param[address]}"
    ) | put_file "$crt" 0644
}
