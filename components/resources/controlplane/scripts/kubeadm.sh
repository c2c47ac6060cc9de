#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# How `kubeadm` makes a host a master: by `kubeadm init` if there is no cluster yet, else by `kubeadm join`.

# cluster_found: true if a cluster answers at the endpoint. All masters but the first one wait for it.
cluster_found() {
  if [ "${param[first]}" = true ]; then
    cluster_answers
  else
    retry 180 1 cluster_answers || die "no API server answers at $ENDPOINT" \
      "the first control plane node failed, or the load balancer is down" "on the host: curl --cacert $PKI/ca.crt https://$ENDPOINT/readyz"
  fi
}

# cluster_answers: true if a cluster with this CA answers at the endpoint, and its initialisation is complete.
cluster_answers() {
  curl -fsS --connect-timeout 1 --max-time 5 --cacert "$PKI/ca.crt" "https://$ENDPOINT/readyz" >/dev/null 2>&1 || return 1
  master_admin
  kubectl --kubeconfig "$ADMIN" -n kube-system get configmap ha-kubernetes >/dev/null 2>&1
}

# master_admin: issues this host's administrator's kubeconfig. Every master has the CA, so none needs a token to join.
master_admin() {
  [ -e "$ADMIN" ] || kubeadm init phase kubeconfig admin --config /etc/kubernetes/ha/init.yaml
  admin_kubeconfig
}

# no_other_cluster: ends with an error if another master may still run, as `kubeadm init` would then begin a second cluster, or if external etcd
# has the data of another cluster. With this cluster's own data in etcd, `kubeadm init` restores it after the loss of all masters.
no_other_cluster() {
  local other keys code error port ports=(6443)
  # With external etcd a firewall may drop packets to etcd's port on the masters.
  [ -n "$ETCD_ENDPOINTS" ] || ports+=(2379)
  for other in ${param[others]//,/ }; do
    # Only a refused connection proves that no master runs there. No answer may mean a broken network.
    for port in "${ports[@]}"; do
      code=0
      error=$(timeout 3 bash -c "exec 8<>/dev/tcp/$other/$port" 2>&1) || code=$?
      [[ $error == *"Connection refused"* ]] || die "the control plane node $other $([ "$code" -eq 0 ] && echo "listens" || echo "does not answer") on port $port, yet $ENDPOINT does not answer as a cluster" \
        "the load balancer, etcd's quorum or the network between is down" "repair that first, then pulumi up again"
    done
  done
  if [ -z "$ETCD_ENDPOINTS" ] || [ -e "$STATE_DIR/kubeadm-started" ]; then
    return 0
  fi
  # Counts the keys below "/registry/".
  keys=$(etcd_range '{"key":"L3JlZ2lzdHJ5Lw==","range_end":"L3JlZ2lzdHJ5MA==","count_only":true}' count)
  [ -z "$keys" ] || etcd_is_ours || die "etcd holds $keys objects of another cluster, or of a build that never ended" \
    "the control plane nodes were reinstalled before their first build ended" "to begin with an empty cluster: pulumi destroy, then pulumi up"
}

# etcd_is_ours: true if the data in external etcd is this cluster's.
etcd_is_ours() {
  local name objects=$LOG_DIR/identity
  for name in ha-kubernetes kube-root-ca.crt; do
    etcd_range "{\"key\":\"$(printf %s "/registry/configmaps/kube-system/$name" | base64 -w0)\"}" value | base64 -d
  done >"$objects"
  data_is_ours "$objects" "$(ca_line "$PKI/ca.crt")"
}

# etcd_range REQUEST FIELD: sends a range request to external etcd and prints one field of the answer.
etcd_range() {
  curl -fsS --max-time 10 --cacert "$PKI/etcd/ca.crt" --cert "$PKI/apiserver-etcd-client.crt" \
    --key "$PKI/apiserver-etcd-client.key" -d "$1" "${ETCD_ENDPOINTS%%,*}/v3/kv/range" | sed -n "s/.*\"$2\":\"\([^\"]*\)\".*/\1/p"
}

# master_init: begins a new cluster.
master_init() {
  ! admin_group || master_admin
  # The job must not inherit the ssh session and the lock, which have to end with this script.
  admit_when_ready 3>&- 4>&- 9>&- &
  # One attempt: the next run resets this host first.
  kubeadm_attempts "kubeadm init" 0 0 "a part of the control plane does not start, or can't reach etcd" \
    "on the host: read $LOG_DIR/apply.log; tail /var/log/pods/kube-system_*/*/*.log" \
    kubeadm_run init --config /etc/kubernetes/ha/init.yaml --skip-token-print
  # Deletes the token that kubeadm always creates: each worker creates its own when it joins.
  own_kubectl -n kube-system delete secrets --field-selector type=bootstrap.kubernetes.io/token
  # Before the objects that mark the cluster as complete, so that a killed run does not leave it out.
  [ "$PROXY_MODE" = none ] || amend_proxy
  cluster_objects
  note_proxy_mode "$PROXY_MODE"
  # super-admin.conf has a certificate of the group system:masters, which can't be revoked.
  rm -f /etc/kubernetes/super-admin.conf
}

# admit_when_ready: lets this host register as a node while `kubeadm init` waits for that. Restored data may be from a time at which a host of its
# name was removed. A new cluster may refuse the request, and does not need it.
admit_when_ready() {
  retry 240 2 master_answers || return 0
  admin_bind only
  node_admit own_kubectl || true
}

# cluster_objects: the joiner's rights, the cluster's id, and the changes of kubeadm's CoreDNS.
cluster_objects() {
  admin_bind only
  bootstrap_objects
  own_kubectl -n kube-system patch configmap ha-kubernetes --patch "{\"data\": {\"id\": \"$(cluster_mark)\"}}"
  own_kubectl -n kube-system patch deployment coredns --patch "$(embedded coredns.yaml)"
}

# endpoint_settled: true if the preferred load balancer has the VIP, that is, if both have the same MAC address.
endpoint_settled() {
  local vip=${ENDPOINT%:*} theirs
  [ -n "$PREFERRED_LB" ] || return 0
  if [ "$PREFERRED_LB" = "${param[address]}" ]; then
    [ -n "$(ip -o address show to "$vip")" ]
    return
  fi
  # Any packet makes the kernel look up the address by ARP.
  (echo >"/dev/udp/$PREFERRED_LB/9") 2>/dev/null || true
  knock "$vip" && [ -z "$(ip -o address show to "$vip")" ] || return 1
  theirs=$(link_address "$PREFERRED_LB")
  # Behind a router this host does not see their MAC addresses.
  [ -z "$theirs" ] || [ "$(link_address "$vip")" = "$theirs" ]
}

# knock ADDRESS: true if the endpoint's port is open there.
knock() {
  timeout 1 bash -c "exec 8<>/dev/tcp/$1/${ENDPOINT##*:}" 2>/dev/null
}

# link_address ADDRESS: prints its MAC address.
link_address() {
  ip neigh show "$1" | sed -n 's/.*lladdr \([^ ]*\).*/\1/p'
}

# note_etcd_servers: tells `kubeadm join` on further masters the members of external etcd that the config has.
note_etcd_servers() {
  local config changed
  [ -n "$ETCD_ENDPOINTS" ] || return 0
  config=$(kubectl --kubeconfig "$ADMIN" -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}') || return 1
  changed=$(awk -v servers="$ETCD_ENDPOINTS" '
    /^ *endpoints:$/ { print; sub("endpoints:", "- "); indent = $0; count = split(servers, list, ","); for (i = 1; i <= count; i++) print indent list[i]; old = 1; next }
    old && /^ *- / { next }
    { old = 0; print }' <<<"$config")
  [ "$changed" = "$config" ] || kubectl --kubeconfig "$ADMIN" -n kube-system patch configmap kubeadm-config --type merge \
    -p "$(jq -n --arg config "$changed"$'\n' '{data: {ClusterConfiguration: $config}}')"
}

# master_join: joins the cluster by this host's own administrator's kubeconfig.
master_join() {
  # 5 minutes, so that a slow host can try a second time.
  kubeadm_attempts "kubeadm join" 300 2 "the API or etcd was not ready" "read $LOG_DIR/apply.log on the host, then pulumi up again" kubeadm_join
  # The kubelet closes its connections when it gets its first certificate. If it was announcing its static pods just then, it would announce
  # them again only after a minute, and the checks would wait for them.
  retry 3 0.5 static_pods_announced || systemctl restart kubelet
}

# static_pods_announced: true if the API knows the pods of all manifests on this master.
static_pods_announced() {
  local file pods=()
  for file in /etc/kubernetes/manifests/*.yaml; do
    file=${file##*/}
    pods+=("${file%.yaml}-${param[host]}")
  done
  own_kubectl -n kube-system get pods "${pods[@]}" >/dev/null
}

kubeadm_join() {
  local waker code=0
  node_fits_cluster && node_admit node_kubectl || return 1
  [ -n "$ETCD_ENDPOINTS" ] || stacked_make_room || return 1
  # wake_kubelet must not inherit the ssh session and the lock, which have to end with this script.
  wake_kubelet 3>&- 4>&- 9>&- &
  waker=$!
  kubeadm_run join --config /etc/kubernetes/ha/join.yaml || code=$?
  kill "$waker" 2>/dev/null || true
  [ "$code" -ne 0 ] || return 0
  kubeadm_changed_nothing || master_reset
  return 1
}

# wake_kubelet: restarts the kubelet when this host's API server is ready, so that it gets its certificate at once. A master's kubelet uses only
# that server, which is not up yet at its first request, and it repeats the request after growing pauses of up to 18 s.
wake_kubelet() {
  retry 240 0.5 master_answers || return 0
  [ -e /var/lib/kubelet/pki/kubelet-client-current.pem ] || systemctl restart kubelet
}

# master_reset: undoes an unfinished `kubeadm init` or `kubeadm join`. It deletes the data of a stacked member, but none of external etcd.
master_reset() {
  # First, as load balancers send requests to a half-built master too: after the end of its etcd member they would hang until the load balancers
  # close them.
  end_static_pods 30 kube-apiserver || true
  # Before the end of its member, without which two members have no quorum.
  [ -n "$ETCD_ENDPOINTS" ] || stacked_make_room || true
  # Without a kubeconfig `kubeadm reset` skips a request to the API that could take a minute; only the skipped phase needs its answer.
  kubeadm reset --force --skip-phases remove-etcd-member --kubeconfig /dev/null || true
  rm -rf /var/lib/etcd/member
  write_secrets
  master_files
  master_admin
}
