#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Puts kubeadm's configuration into the cluster, where joining nodes read it, and upgrades the objects that kubeadm owns. It runs on one control
# plane node, after all nodes work with that configuration.
phase_publish() {
  local config=$WANTED/kubeadm.conf upgrading
  install -d -m 0700 "$WANTED"
  wanted_config >"$config"
  step "ready" await_api_server 60 1
  step "cluster objects" cluster_objects
  # Noted first, as after the upload nothing else tells the run after a killed one that the add-ons are still old.
  [ "$(published_version)" = "$KUBERNETES_VERSION" ] || note_upgrade '"true"'
  step "upload" kubeadm_phase kubeadm upload-config all --config "$config"
  upgrading=$(own_kubectl -n kube-system get configmap ha-kubernetes -o 'jsonpath={.data.upgrading}')
  if [ -n "$upgrading" ]; then
    step "add-ons" upgrade_add_ons
    note_upgrade null
  fi
  step "proxy mode" change_proxy_mode
}

# published_version: prints the version of Kubernetes in the cluster's kubeadm configuration: that of the build or of the last finished upgrade.
published_version() {
  own_kubectl -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' | sed -n 's/^kubernetesVersion: v//p'
}

note_upgrade() {
  own_kubectl -n kube-system patch configmap ha-kubernetes --type merge -p "{\"data\": {\"upgrading\": $1}}"
}

# upgrade_add_ons: kubeadm's rights, CoreDNS and kube-proxy. These phases keep the operator's Corefile, number of replicas and settings of
# kube-proxy. They would create an add-on again that the operator has replaced, as Cilium does kube-proxy.
upgrade_add_ons() {
  local config=$WANTED/upgrade.conf patches=$WANTED/patches phase phases=(bootstrap-token) present jobs=()
  embedded coredns.yaml | put_file "$patches/corednsdeployment+strategic.yaml" 0600
  printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: UpgradeConfiguration\napply: {kubernetesVersion: v%s, patches: {directory: %s}}\n' \
    "$KUBERNETES_VERSION" "$patches" >"$config"
  present=$(own_kubectl -n kube-system get deployment/coredns daemonset/kube-proxy --ignore-not-found -o name)
  for phase in $present; do phases+=("addon ${phase#*/}"); done
  # None needs another.
  for phase in "${phases[@]}"; do
    upgrade_phase "$phase" "$config" &
    jobs+=($!)
  done
  await_jobs "${jobs[@]}"
  # Its rules stay while it restarts.
  [[ $present != *kube-proxy* ]] || amend_proxy
}

# upgrade_phase PHASE CONFIG: runs a phase of `kubeadm upgrade apply`.
upgrade_phase() {
  # shellcheck disable=SC2086
  attempt_output=$(kubeadm upgrade apply phase $1 --config "$2" 2>&1) ||
    die "kubeadm upgrade apply phase $1 failed: $(kubeadm_error)" "the API was not ready, or an edit of that add-on" "ha health, then pulumi up again"
  echo "$attempt_output"
  [[ $attempt_output != *"have not been upgraded"* ]] || die "kubeadm does not upgrade the add-ons: $(tail -n 1 <<<"$attempt_output" | cut -c1-300)" \
    "a control plane node that is not in the config runs another version" "kubectl delete node NAME, then pulumi up again"
}
