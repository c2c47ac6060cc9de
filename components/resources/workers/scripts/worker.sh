#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Folder in memory for the secrets of one run.
readonly RUN=/run/ha-kubernetes-join
# File with the id of the token that this host has created, which is not secret. By it the run after a killed one revokes the token.
readonly JOIN_TOKEN=$STATE_DIR/join-token

phase_stage() {
  node_stage node_preflight
  step "firewall packages" host_firewall_packages
}

phase_apply() {
  require_claim
  at_end+=(worker_forget)
  receive_secrets
  worker_kubeconfig "{\"client-certificate\": \"$RUN/joiner.crt\", \"client-key\": \"$RUN/joiner.key\"}" | put_file "$RUN/joiner.conf" 0600
  node_rejoin
  node_restage
  node_taints
  step "firewall" host_firewall
  if ! node_is_built; then
    # kubeadm refuses a host with the files of a join that was killed.
    [ ! -e "$STATE_DIR/kubeadm-started" ] || step "reset" kubeadm reset --force
    : | put_file "$STATE_DIR/kubeadm-started" 0644
    step "join" worker_join
    node_built
  else
    tell running yes
    step "certificate" node_kubelet_certificate
  fi
}

phase_wipe() {
  node_may_go
  node_wipe
}

# node_kubectl ARGUMENT...: runs kubectl with the joiner's rights.
node_kubectl() {
  kubectl --kubeconfig "$RUN/joiner.conf" --namespace ha-kubernetes "$@"
}

# worker_join: joins the cluster.
worker_join() {
  kubeadm_attempts "kubeadm join" 240 3 "the API can't be reached at $ENDPOINT from here, or refuses the joiner's certificate" \
    "on the host: curl -k https://$ENDPOINT/readyz, and read $LOG_DIR/apply.log" worker_kubeadm_join
}

# worker_kubeadm_join: creates a token for this join, joins, and revokes the token.
worker_kubeadm_join() {
  worker_revoke && node_fits_cluster && node_admit node_kubectl || return 1
  param[token]=$(kubeadm token generate) || return 1
  echo "${param[token]%%.*}" | put_file "$JOIN_TOKEN" 0644
  filled kubeadm-token.yaml | put_file "$RUN/token.yaml" 0600
  kubeadm token create --kubeconfig "$RUN/joiner.conf" --config "$RUN/token.yaml" >/dev/null || return 1
  # The discovery file needs the token too, as anonymous clients can't read the cluster's ConfigMaps.
  worker_kubeconfig "{\"token\": \"${param[token]}\"}" | put_file "$RUN/discovery.conf" 0600
  filled kubeadm-join.yaml | put_file "$RUN/join.yaml" 0600
  local code=0
  kubeadm_run join --config "$RUN/join.yaml" || code=$?
  worker_revoke || code=$?
  param[token]=""
  [ "$code" -eq 0 ] || kubeadm_changed_nothing || kubeadm reset --force || true
  return "$code"
}

# worker_revoke: revokes the last token of this host, if there is one. It uses kubectl, as kubeadm fails if the token has expired.
worker_revoke() {
  [ -s "$JOIN_TOKEN" ] || return 0
  kubectl --kubeconfig "$RUN/joiner.conf" -n kube-system delete secret "bootstrap-token-$(cat "$JOIN_TOKEN")" \
    --ignore-not-found --wait=false || return 1
  rm -f "$JOIN_TOKEN"
}

# worker_kubeconfig USER: prints a kubeconfig. USER: its credentials, in JSON.
worker_kubeconfig() {
  local ca
  ca=$(base64 -w0 <"$RUN/ca.crt")
  cat <<EOF
{"apiVersion": "v1", "kind": "Config", "current-context": "x",
 "clusters": [{"name": "x", "cluster": {"server": "https://$ENDPOINT", "certificate-authority-data": "$ca"}}],
 "users": [{"name": "x", "user": $1}],
 "contexts": [{"name": "x", "context": {"cluster": "x", "user": "x"}}]}
EOF
}

# worker_forget: deletes the secrets of this run.
worker_forget() {
  rm -rf "$RUN"
}
