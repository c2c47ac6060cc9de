#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# A phase for `ha repair dns`.

# Resets the cluster's DNS to the state after the build, and saves its current ConfigMap on this host.
phase_dns() {
  local before
  before=$(own_kubectl -n kube-system get configmap coredns --ignore-not-found -o yaml)
  # A file for each run, as a second one finds the default there.
  [ -z "$before" ] || put_file "$STATE_DIR/coredns-$(date -u +%Y%m%dT%H%M%SZ).yaml" 0644 <<<"$before"
  # kubeadm would keep an existing ConfigMap. It also keeps the number of pods, which is reset below.
  own_kubectl -n kube-system delete configmap coredns --ignore-not-found
  kubeadm init phase addon coredns --config /etc/kubernetes/ha/init.yaml
  own_kubectl -n kube-system patch deployment coredns --patch "$(embedded coredns.yaml)"
  own_kubectl -n kube-system scale deployment coredns --replicas=2
  # Running pods keep their old config.
  own_kubectl -n kube-system rollout restart deployment coredns
  own_kubectl -n kube-system rollout status deployment coredns --timeout=$((180 * TIMEOUT_FACTOR))s || die "CoreDNS does not start" \
    "its pods find no node or no image" "kubectl -n kube-system describe pods -l k8s-app=kube-dns"
}
