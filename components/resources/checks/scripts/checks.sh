#!/usr/bin/env bash
set -euo pipefail

# Runs the checks with a kubeconfig instead of ssh, and prints the findings as `parseFindings` reads them. The exit code is 1 if one fails.
#
#   bash FILE [--fast] KUBECONFIG [name=value ...]    expected.ts has the names
checks_main() {
  local word words=() package=${CHECKS_PACKAGE:-$(dirname "$0")/../../../..} program=components/compat/checksByKubeconfig
  local kubeconfig=${KUBECONFIG:-/etc/kubernetes/admin.conf} deadline=60 fast="" nodes=""
  for word in "$@"; do
    case $word in
    --fast) fast=0 && words+=(fast=yes) ;;
    deadline=*) deadline=${word#*=} && words+=("$word") ;;
    nodes=*) nodes=${word#*=} && words+=("$word") ;;
    kubeconfig=*) kubeconfig=${word#*=} ;;
    *=*) words+=("$word") ;;
    *) kubeconfig=$word ;;
    esac
  done
  if command -v node >/dev/null; then
    words+=("kubeconfig=$kubeconfig")
    [ ! -e "$package/node_modules/.bin/tsx" ] || exec "$package/node_modules/.bin/tsx" "$package/$program.ts" "${words[@]}"
    for word in "$package"/{,dist/}"$program.js"; do [ ! -e "$word" ] || exec node "$word" "${words[@]}"; done
  fi
  check_nodes_only "$kubeconfig" "${fast:-$deadline}" "$nodes"
}

# check_nodes_only KUBECONFIG SECONDS NODES: what is left of the checks on a machine without Node.js and the package, such as a host.
check_nodes_only() {
  local said nodes
  IFS=, read -ra nodes <<<"${3:---all}"
  printf 'warn\tcluster\t%s\t%s\n' "only the API and the nodes are checked here" "use the component ClusterChecks, or ha health"
  if ! said=$(kubectl --kubeconfig "$1" wait --for=condition=Ready node "${nodes[@]}" --timeout="$2s" 2>&1); then
    printf 'fail\tnodes\t%s\tkubectl get nodes\n' "${said##*$'\n'}"
    return 1
  fi
  printf 'ok\tnodes\tall nodes are Ready\t\n'
}

# For programs that put the deprecated CHECK_SCRIPTS into a role's script.
phase_check() {
  check_nodes_only "${param[kubeconfig]:-/etc/kubernetes/admin.conf}" "${param[deadline]:-60}" "${param[nodes]:-}" >&3 ||
    die "the cluster is not healthy" "see the findings above it" "ha health"
}

if ! declare -F become_root >/dev/null && [ "${BASH_SOURCE[0]}" = "$0" ]; then checks_main "$@"; fi
