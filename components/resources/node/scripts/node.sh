#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# The parts of the phases `stage` and `apply` that masters and workers share.

# Artifacts that node_runtime installs.
readonly NODE_PROGRAMS=(containerd runc cni-plugins kubelet kubeadm kubectl)

# node_stage PREFLIGHT: phase `stage` of a node. On a new host it runs the function PREFLIGHT, then installs and starts the container runtime.
# On a living node it only downloads; change.sh installs.
node_stage() {
  local program
  if embedded proxy >/dev/null || embedded registries >/dev/null; then secrets=$(cat); fi
  node_unchanged
  if first_time; then
    step "preflight" preflight "$1"
    swap_off
    note_data_links
    claim
  fi
  note_earlier_volumes
  step "egress" host_egress
  step "packages" ensure_packages conntrack=conntrack iptables=iptables ipset=ipset socat=socat jq=jq
  step "manifest" fetch_manifest
  if node_is_built; then
    note_published
    node_has_room
    for program in "${NODE_PROGRAMS[@]}"; do step "$program" fetch_artifact "$program"; done
  else
    step "defaults" node_defaults
    node_install
  fi
  step "registries" node_registries
  node_fetch_images
  # After a boot kube-router has no routes to other nodes yet. It writes this file again when it has them, and pods start then.
  [ "$(built_with network.cni)" = none ] ||
    echo 'r! /etc/cni/net.d/10-kuberouter.conflist' | put_file /etc/tmpfiles.d/ha-kubernetes.conf 0644
}

# node_install: installs the config's programs on a host that is no node.
node_install() {
  node_runtime
  node_sum | put_file "$STATE_DIR/applied/node" 0600
}

# node_restage: before a join, takes back the version that a run with another copy of the state has staged since this state's `stage`.
node_restage() {
  ! node_is_built && [ "$(kubelet_version)" != "$KUBERNETES_VERSION" ] || return 0
  fetch_manifest
  node_install
  node_fetch_images
}

# node_has_room: ends with an error if another version of Kubernetes, about 1 GiB of binaries and images, might fill a disk of this node.
node_has_room() {
  local path
  artifact kubelet
  ! installed kubelet || return 0
  for path in "$CACHE" /usr/local/bin /var/lib/containerd; do
    [ "$(free_mib "$path")" -ge 1024 ] || die "$path has $(free_mib "$path") MiB free, and another version needs 1024 MiB; nothing was installed" \
      "the disk is full" "make room there (df -h $path), then pulumi up again"
  done
}

# swap_off: switches swap off, as the kubelet refuses to run with it.
swap_off() {
  local said
  [ -z "$(swapon --show --noheadings)" ] || said=$(swapoff -a 2>&1) || true
  [ -z "$(swapon --show --noheadings)" ] || die "swap is on: $(swapon --show=NAME --noheadings | xargs)${said:+ ($said)}" \
    "too little memory for what is swapped out" "free some memory, then on the host: swapoff -a"
}

# node_runtime: installs kernel settings, container runtime and kubelet, and restarts the services whose files changed.
node_runtime() {
  step "system" node_system
  step "containerd" node_containerd
  step "kubelet" node_kubelet
}

# node_sum: prints one sum of all files and programs that node_runtime installs.
node_sum() {
  local name
  {
    for name in sysctl.conf containerd.toml containerd.service kubelet.service 10-kubeadm.conf; do embedded "$name"; done
    for name in "${NODE_PROGRAMS[@]}"; do
      artifact "$name"
      echo "$name $artifact_sum"
    done
    node_kubelet_facts
    containerd_egress_files | xargs -r cat
  } | sha256sum
}

# node_reports READY SINCE: true if the kubelet has reported after the time SINCE and, with READY "True", if the node is Ready.
node_reports() {
  local status
  status=$(node_status '{.status} {.lastHeartbeatTime}') || return 1
  [[ ${status#* } > $2 ]] && { [ "$1" != True ] || [ "${status% *}" = True ]; }
}

# node_status FIELDS: prints fields of the node's condition Ready. FIELDS: in jsonpath, as {.status}.
node_status() {
  kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 10s get node "${param[host]}" \
    -o "jsonpath={range .status.conditions[?(@.type==\"Ready\")]}$1{end}"
}

# node_unchanged: ends with an error if the config changes a setting that a living node can't change. The node's values are in the file
# "$STATE_DIR/built", the config's in the embedded file "built", each as a line "SETTING<tab>VALUE".
node_unchanged() {
  local setting was now
  [ -e "$STATE_DIR/built" ] || return 0
  while IFS=$'\t' read -r setting was now; do
    die "this node was built with $setting $was, the config says $now" \
      "the config was changed on a running cluster, and up can't change that" \
      "take the change back; or pulumi destroy, then pulumi up with the new value"
  done < <(embedded built | awk -F'\t' 'NR == FNR { was[$1] = $2; next } ($1 in was) && was[$1] != $2 { print $1 "\t" was[$1] "\t" $2 }' "$STATE_DIR/built" -)
}

# node_rejoin: lets a host join again that was removed from the cluster while it was off, and whose lines are back in the config. It still has the
# files of its old node.
node_rejoin() {
  local node
  node_is_built || return 0
  # Without an answer the host stays as it is, as this run may be the one that repairs the API.
  node_kubectl --request-timeout 10s get --raw "/apis/coordination.k8s.io/v1/namespaces/ha-kubernetes/leases/removed-${param[host]}" \
    >/dev/null 2>&1 || return 0
  # A removal that was killed may have left the node in service.
  node=$(node_kubectl --request-timeout 10s get node "${param[host]}" --ignore-not-found -o name) || return 0
  [ -z "$node" ] || return 0
  node_install
  # `kubeadm reset` leaves the old node's pod network.
  rm -f /etc/cni/net.d/*
  mv -f "$STATE_DIR/built" "$STATE_DIR/kubeadm-started"
}

# node_admit KUBECTL: lets this host register as a node if one of its name was removed before. The Lease goes last, as node_rejoin reads it.
node_admit() {
  "$1" patch namespace ha-kubernetes --type merge -p "{\"metadata\": {\"annotations\": {\"removed.ha-kubernetes.io/${param[host]}\": null}}}" &&
    "$1" -n ha-kubernetes delete lease "removed-${param[host]}" --ignore-not-found
}

# node_fits_cluster: ends with an error if this host would join with a later minor version than the control plane has.
node_fits_cluster() {
  local minor own=${KUBERNETES_VERSION#*.}
  minor=$(node_kubectl get --raw /version | jq -r '.gitVersion | split(".")[1]') || return 1
  [ "$minor" -ge "${own%.*}" ] || die "the cluster runs Kubernetes 1.$minor, and this host would join it with $KUBERNETES_VERSION" \
    "kubernetesVersion was raised in the same edit as the hosts" "write the cluster's version again, pulumi up, and upgrade after that"
}

# node_is_built: true if kubeadm has made this host a node.
node_is_built() {
  [ -e "$STATE_DIR/built" ]
}

# node_built: notes that this host is a node, and the settings that can't change any more.
node_built() {
  kubeadm_forget
  note_published
  embedded built | put_file "$STATE_DIR/built" 0644
}
