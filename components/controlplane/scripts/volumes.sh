#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Volumes of nodes that leave the cluster.

# release_volumes NAME: tells Kubernetes that this host is off, so that its pods start elsewhere at once, with their volumes.
release_volumes() {
  # A node counts as dead after its kubelet has not reported for 40 to 50 s.
  retry 90 2 node_is Unknown "$1" || die "$1 has 'lost: true' in the config, but its kubelet reports" \
    "the host is alive" "switch it off; or delete 'lost: true' and run pulumi up. To remove the host then, delete its entry and run pulumi up again"
  # Kubernetes reads only the key. The value tells this taint from one that an operator has set.
  api_kubectl taint node "$1" --overwrite node.kubernetes.io/out-of-service=lost:NoExecute
}

# node_is_empty NAME: true if no pod is left that the taint of a dead node ends, and no volume is attached to the node.
node_is_empty() {
  [ -z "$(moving_pods "$1" | jq 'select(any(.spec.tolerations[]?; .operator == "Exists" and (.key // "") == "" and (.effect // "NoExecute") == "NoExecute") | not)')" ] &&
    [ -z "$(api_kubectl get volumeattachments -o jsonpath="{.items[?(@.spec.nodeName==\"$1\")].metadata.name}")" ]
}

# local_volumes NODE: prints a line for each claim whose volume is on this node's disk: NAMESPACE CLAIM VOLUME POD REPLICAS. POD and REPLICAS are
# those of the StatefulSet that made the claim: the pod that uses it, and the number of ready pods; "-" and 0 without one. Leaves out claims that
# are being deleted, and those of the cluster's checks.
local_volumes() {
  {
    api_kubectl get pv -o json &&
      api_kubectl get statefulsets -A -o json &&
      api_kubectl get pvc -A -o json
  } | jq -rs --arg node "$1" '
    def key: .namespace + "/" + .name;
    (.[2].items | map(select(.metadata.deletionTimestamp == null).metadata | key | select(startswith("ha-kubernetes-checks-") | not))) as $claims
    | .[1].items as $sets | .[0].items[]
    | select(.spec.claimRef // {} | key | IN($claims[]))
    | select(.status.phase == "Bound" and any(.spec.nodeAffinity | .. | strings; . == $node))
    | .metadata.name as $volume | .spec.claimRef as $claim
    | [ $sets[] | select(.metadata.namespace == $claim.namespace) | . as $set | .spec.volumeClaimTemplates[]?
        | (.metadata.name + "-" + $set.metadata.name + "-") as $prefix
        | select(($claim.name | startswith($prefix)) and ($claim.name | ltrimstr($prefix) | test("^[0-9]+$")))
        | {pod: ($set.metadata.name + "-" + ($claim.name | ltrimstr($prefix))), ready: ($set.status.readyReplicas // 0)} ]
    | (first // {pod: "-", ready: 0}) as $user
    | "\($claim.namespace) \($claim.name) \($volume) \($user.pod) \($user.ready)"'
}

# volumes_can_go NODE...: ends with an error if a local volume of these nodes has data that no replica on another node has.
volumes_can_go() {
  local volumes="" here="" node own namespace claim pod ready set
  local -A replicas=()
  for node; do
    own=$(local_volumes "$node")
    volumes+=${own:+$own$'\n'}
    # Replicas on a dead node are not ready.
    node_is Unknown "$node" || here+=${own:+$own$'\n'}
  done
  [ -n "$volumes" ] || return 0
  while read -r namespace _ _ pod _; do
    set=$namespace/${pod%-*}
    replicas[$set]=$((${replicas[$set]:-0} + 1))
  done <<<"$here"
  while read -r namespace claim _ pod ready; do
    set=$namespace/${pod%-*}
    [ "$ready" -gt "${replicas[$set]:-0}" ] || die "$* can't be removed, as the volume of the claim $namespace/$claim is on a disk there, and no other replica has the data" \
      "it is a local volume" "replace workers with its replicas one after the other; if the host is permanently lost, put its entry back with 'lost: true'; \
if the data may go: kubectl -n $namespace delete pvc $claim --wait=false; then pulumi up again"
  done <<<"${volumes%$'\n'}"
}

# renew_volumes NODE: deletes the claims of StatefulSets whose volumes are on this node's disk, so that their pods get new volumes on other nodes.
renew_volumes() {
  local volumes namespace claim volume pod
  volumes=$(local_volumes "$1")
  while read -r namespace claim volume pod _; do
    if [ -z "$namespace" ] || [ "$pod" = - ]; then continue; fi
    api_kubectl -n "$namespace" delete pvc "$claim" --wait=false --ignore-not-found
    api_kubectl delete pv "$volume" --wait=false --ignore-not-found
    # A pod that waits for the old volume never starts.
    api_kubectl -n "$namespace" delete pod "$pod" --wait=false --ignore-not-found
  done <<<"$volumes"
}
