#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Brings kube-proxy to the config's mode, PROXY_MODE. The ConfigMap ha-kubernetes notes the last mode that the config asked for, so that a mode
# which the operator has set by hand stays until the config changes. During a change the note is "from-MODE".

# One at a time, kube-proxy would take longer on a large cluster than the checks wait.
readonly PROXY_BATCHES='{"spec": {"updateStrategy": {"rollingUpdate": {"maxUnavailable": "10%"}}}}'
# Annotation of kube-proxy's pods. Another value replaces them, as they read their config only at their start.
readonly PROXY_MARK=ha-kubernetes.io/mode

change_proxy_mode() {
  local noted before words
  noted=$(proxy_kubectl get configmap ha-kubernetes -o 'jsonpath={.data.proxyMode}')
  # Earlier releases noted it on each node.
  [ -n "$noted" ] || noted=$(awk -F'\t' '$1 == "network.proxyMode" { print $2 }' "$STATE_DIR/built")
  [ "$noted" != "$PROXY_MODE" ] || return 0
  # The operator may have replaced kube-proxy, as Cilium does.
  [ -n "$(proxy_kubectl get daemonset kube-proxy --ignore-not-found -o name)" ] || return 0
  before=${noted#from-}
  if [ "$before" = "$noted" ]; then
    before=$(proxy_config | sed -n 's/^mode: "*\([a-z]*\).*/\1/p')
    if [ "${before:=iptables}" = "$PROXY_MODE" ]; then
      note_proxy_mode "$PROXY_MODE"
      return
    fi
    proxy_runs_everywhere
    note_proxy_mode "from-$before"
  fi
  set_proxy_mode "$PROXY_MODE"
  if ! words=$(await_proxy "$PROXY_MODE"); then
    set_proxy_mode "$before"
    await_proxy "$before" || die "$words; back in mode $before it does not run on all nodes either" "a node is down" "ha health, then pulumi up again"
    note_proxy_mode "$before"
    die "$words; all nodes run in mode $before again" "that node is down, or its kernel lacks the modules of that mode" \
      "correct that or write network.proxyMode: $before, then pulumi up again"
  fi
  note_proxy_mode "$PROXY_MODE"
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

# set_proxy_mode MODE: begins the rollout, with one node. kube-proxy has no probe, so a pod counts only when it has run for 10 s.
set_proxy_mode() {
  local config
  config=$(proxy_config | sed '/^mode:/d')
  proxy_kubectl patch configmap kube-proxy --type merge -p "$(jq -n --arg config "$config"$'\n'"mode: $1"$'\n' '{data: {"config.conf": $config}}')"
  proxy_kubectl patch daemonset kube-proxy -p "{\"spec\": {\"minReadySeconds\": 10, \"updateStrategy\": {\"rollingUpdate\": {\"maxUnavailable\": 1}},
    \"template\": {\"metadata\": {\"annotations\": {\"$PROXY_MARK\": \"$1\"}}}}}"
}

# await_proxy MODE: waits for the rollout, and lets it go on in batches when it has passed the first node. Prints why it fails.
await_proxy() {
  local state updated=0 now pod node since=$SECONDS
  while [ $((SECONDS - since)) -lt 120 ]; do
    read -r state now pod node <<<"$(proxy_state "$1")"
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
  echo "the rollout of kube-proxy in mode $1 has made no progress for 120 s, after $updated nodes"
  return 1
}

# proxy_state MODE: prints "done", "rolls UPDATED" or "exits UPDATED POD NODE".
proxy_state() {
  proxy_kubectl get daemonsets,pods --selector k8s-app=kube-proxy -o json | jq -r --arg mark "$PROXY_MARK" --arg mode "$1" '
    (.items[] | select(.kind == "DaemonSet")) as {$metadata, $status}
    | (if $status.observedGeneration == $metadata.generation then $status.updatedNumberScheduled // 0 else 0 end) as $updated
    | first(.items[] | select(.kind == "Pod" and .metadata.annotations[$mark] == $mode)
        | select(any(.status.containerStatuses[]?.state; .waiting.reason == "CrashLoopBackOff" or .terminated.exitCode == 1))
        | "exits \($updated) \(.metadata.name) \(.spec.nodeName)")
      // if $updated == $status.desiredNumberScheduled and $updated == $status.numberAvailable then "done" else "rolls \($updated)" end'
}
