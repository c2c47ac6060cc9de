#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Brings kube-proxy to the config's mode, PROXY_MODE. The ConfigMap ha-kubernetes notes the last mode that the config asked for, so that a mode
# which the operator has set by hand stays until the config changes. During a change the note is "MODE EDITION" of the pods from before it.

# One at a time, kube-proxy would take longer on a large cluster than the checks wait.
readonly PROXY_BATCHES='{"spec": {"updateStrategy": {"rollingUpdate": {"maxUnavailable": "10%"}}}}'
# Annotation of kube-proxy's pods, a number; absent for 0. Another one replaces them, as they read their config only at their start.
readonly PROXY_EDITION=ha-kubernetes.io/edition

change_proxy_mode() {
  local noted daemon_set before edition
  noted=$(proxy_kubectl get configmap ha-kubernetes -o 'jsonpath={.data.proxyMode}')
  [ "$noted" != "$PROXY_MODE" ] || return 0
  # Earlier releases noted it on each node.
  [ -n "$noted" ] || noted=$(awk -F'\t' '$1 == "network.proxyMode" { print $2 }' "$STATE_DIR/built")
  # The operator may have replaced kube-proxy, as Cilium does.
  daemon_set=$(proxy_kubectl get daemonset kube-proxy --ignore-not-found -o json)
  if [ -n "$daemon_set" ] && [[ $noted == *" "* ]]; then
    switch_proxy "${noted% *}" "${noted#* }"
  elif [ -n "$daemon_set" ] && [ "$noted" != "$PROXY_MODE" ]; then
    before=$(proxy_config | sed -n 's/^mode: "*\([a-z]*\).*/\1/p')
    edition=$(jq -r --arg key "$PROXY_EDITION" '.spec.template.metadata.annotations[$key] // 0' <<<"$daemon_set")
    if [ "${before:=iptables}" != "$PROXY_MODE" ]; then
      proxy_runs_everywhere
      note_proxy_mode "$before $edition"
      switch_proxy "$before" "$edition"
    fi
  fi
  note_proxy_mode "$PROXY_MODE"
}

# switch_proxy MODE EDITION: goes from these pods to the config's mode. It goes back to them after a failure, or if the config was taken back.
switch_proxy() {
  local failure="" words
  if [ "$1" != "$PROXY_MODE" ]; then
    set_proxy_mode "$PROXY_MODE" $(($2 + 1))
    ! failure=$(await_proxy "$PROXY_MODE" $(($2 + 1))) || return 0
  fi
  set_proxy_mode "$1" "$2"
  words=$(await_proxy "$1" "$2") || die "${failure:+$failure; }$words" "a node is down" "ha health, then pulumi up again"
  [ -n "$failure" ] || return 0
  note_proxy_mode "$1"
  die "$failure; all nodes run in mode $1 again" "that node is down, or its kernel lacks the modules of that mode" \
    "correct that or write network.proxyMode: $1, then pulumi up again"
}

# amend_proxy: adds what the DaemonSet lacks as kubeadm writes it. Without a CPU request, kube-proxy hardly runs on a busy node, whose rules then
# send connections to pods that have ended. Its pods restart for that, so this only follows kubeadm's own writes.
amend_proxy() {
  proxy_kubectl patch daemonset kube-proxy -p "$(jq -c '.spec.template.spec.containers = [{name: "kube-proxy", resources: {requests: {cpu: "50m"}}}]' <<<"$PROXY_BATCHES")"
}

proxy_kubectl() {
  own_kubectl -n kube-system "$@"
}

proxy_config() {
  proxy_kubectl get configmap kube-proxy -o 'jsonpath={.data.config\.conf}'
}

note_proxy_mode() {
  proxy_kubectl patch configmap ha-kubernetes --type merge -p "{\"data\": {\"proxyMode\": \"$1\"}}"
}

# proxy_runs_everywhere: ends with an error if a pod is missing, as it would hold up the rollout.
proxy_runs_everywhere() {
  retry 30 2 no_proxy_is_missing || die "kube-proxy does not run on all nodes, so its mode was not changed" "a node is down" \
    "ha health; repair or remove that node, then pulumi up again"
}

no_proxy_is_missing() {
  proxy_kubectl get daemonset kube-proxy -o json | jq -e '(.status.numberUnavailable // 0) == 0' >/dev/null
}

# set_proxy_mode MODE EDITION: begins the rollout, with one node. kube-proxy has no probe, so a pod counts only when it has run for 10 s.
set_proxy_mode() {
  local config edition="\"$2\""
  [ "$2" -ne 0 ] || edition=null
  config=$(proxy_config | sed '/^mode:/d')
  proxy_kubectl patch configmap kube-proxy --type merge -p "$(jq -n --arg config "$config"$'\n'"mode: $1"$'\n' '{data: {"config.conf": $config}}')"
  proxy_kubectl patch daemonset kube-proxy -p "{\"spec\": {\"minReadySeconds\": 10, \"updateStrategy\": {\"rollingUpdate\": {\"maxUnavailable\": 1}},
    \"template\": {\"metadata\": {\"annotations\": {\"$PROXY_EDITION\": $edition}}}}}"
}

# await_proxy MODE EDITION: waits for the rollout, and lets it go on in batches when it has passed the first node. Prints why it fails.
await_proxy() {
  local state updated=0 now pod node since=$SECONDS seconds=$((120 * TIMEOUT_FACTOR))
  while [ $((SECONDS - since)) -lt "$seconds" ]; do
    read -r state now pod node <<<"$(proxy_state "$2")"
    case $state in
    done) return 0 ;;
    exits)
      echo "kube-proxy exits in mode $1 on $node: $(proxy_kubectl logs --tail=1 "$pod" 2>&1 | sed 's/^[^]]*] //' | cut -c1-300)"
      return 1
      ;;
    rolls)
      [ "$now" -lt 2 ] || [ "$updated" -ge 2 ] || proxy_kubectl patch daemonset kube-proxy -p "$PROXY_BATCHES" >&2
      [ "$now" -le "$updated" ] || updated=$now since=$SECONDS
      ;;
    esac
    sleep 3
  done
  echo "the rollout of kube-proxy in mode $1 has made no progress for $seconds s, after $updated nodes"
  return 1
}

# proxy_state EDITION: prints "done", "rolls UPDATED" or "exits UPDATED POD NODE".
proxy_state() {
  proxy_kubectl get daemonsets,pods --selector k8s-app=kube-proxy -o json | jq -r --arg key "$PROXY_EDITION" --arg edition "$1" '
    (.items[] | select(.kind == "DaemonSet")) as {$metadata, $status}
    | (if $status.observedGeneration == $metadata.generation then $status.updatedNumberScheduled // 0 else 0 end) as $updated
    | first(.items[] | select(.kind == "Pod" and (.metadata.annotations[$key] // "0") == $edition)
        | select(any(.status.containerStatuses[]?.state; .waiting.reason == "CrashLoopBackOff" or .terminated.exitCode == 1))
        | "exits \($updated) \(.metadata.name) \(.spec.nodeName)")
      // if $updated == $status.desiredNumberScheduled and $updated == $status.numberAvailable then "done" else "rolls \($updated)" end'
}
