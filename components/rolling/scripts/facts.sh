#!/usr/bin/env bash
set -euo pipefail

# State of a running cluster, by which a rolling change is judged. Each function prints JSON objects, a line each: see facts.ts.

# nodes: every node, and the version of the last finished upgrade.
nodes() {
  api_kubectl get nodes -o json | jq -c --arg published "$(published_version)" '{$published, nodes: [.items[] | {
    name: .metadata.name, kubelet: (.status.nodeInfo.kubeletVersion | ltrimstr("v")),
    cordoned: (.metadata.annotations["ha-kubernetes.io/cordoned"] == "true"),
    problems: [.status.conditions[]? | if .type == "Ready" then select(.status != "True") | "is not Ready"
      else select(.type == "DiskPressure" and .status == "True") | "has a full disk" end]}]}'
}

# api_servers ADDRESSES: those that are not ready; of the others their versions, and the deprecated APIs for which they had requests since they started.
api_servers() {
  local address
  for address in ${1//,/ }; do
    if api_kubectl --server "https://$address:6443" --request-timeout 5s get --raw /readyz >/dev/null 2>&1; then
      api_kubectl --server "https://$address:6443" get --raw /metrics | { grep -E '^(apiserver_requested_deprecated_apis|kubernetes_build_info)\{' || true; } |
        jq -Rc '[scan("(\\w+)=\"([^\"]*)\"") | {key: .[0], value: .[1]}] | from_entries
          | if .git_version then {version: (.git_version | ltrimstr("v"))} else {deprecated: .} end'
    else
      jq -cn --arg down "$address" '{$down}'
    fi
  done | jq -cs '{apiServers: {down: map(.down | values), versions: map(.version | values), deprecated: map(.deprecated | values) | unique}}'
}

# workloads: the number of pods that a drain moves from each node, and what would stop it.
workloads() {
  local lone budgets
  lone=$(lone_pods "") budgets=$(closed_budgets "")
  moving_pods "" | jq -cs --arg lone "$lone" --arg budgets "$budgets" '{workloads: {
    pods: (group_by(.spec.nodeName) | map({key: .[0].spec.nodeName, value: length}) | from_entries),
    lone: map({pod: "\(.metadata.namespace)/\(.metadata.name)", node: .spec.nodeName} | select(.pod | IN(($lone / "\n")[]))),
    budgets: ($budgets / "\n")}}'
}

# calico: see CalicoFacts in calicoStep.ts. It asks for the definitions first, as kubectl has only an error for a kind that does not exist.
calico() {
  local kinds
  kinds=$(api_kubectl get customresourcedefinitions {,baseline}adminnetworkpolicies.policy.networking.k8s.io installations.operator.tigera.io \
    --ignore-not-found -o name | cut -d / -f 2 | paste -sd ,)
  if [ -n "$kinds" ]; then api_kubectl get "$kinds" -o json; else echo '{"items": []}'; fi | jq -c '.items | {
    version: (map(select(.kind == "Installation" and .metadata.name == "default"))[0].status.calicoVersion // "" | ltrimstr("v")),
    adminPolicies: map(select(.kind != "Installation") | "\(.kind)/\(.metadata.name)")}'
}
