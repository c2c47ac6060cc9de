#!/usr/bin/env bash
set -euo pipefail

# The variables of the config's proxy, "NAME=VALUE" a line; readable by root only, as they hold its password.
readonly PROXY_FILE=/etc/ha-kubernetes/proxy.env

# outbound PROGRAM ARGUMENT...: runs a program that talks to servers outside the cluster. It gets the config's proxy, or else the host's own.
outbound() (
  local settings="" line name kept
  # The preflight runs before the file is written.
  [[ ${secrets:-} != *"$PROXY_FILE"* ]] || settings=$(sent_file "$PROXY_FILE")
  [ -n "$settings" ] || [ ! -e "$PROXY_FILE" ] || settings=$(cat "$PROXY_FILE")
  if [ -n "$settings" ]; then
    while IFS= read -r line; do export "${line?}"; done <<<"$settings"
  else
    for name in {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY; do
      kept=HA_KUBERNETES_${name}_OF_HOST
      [ -z "${!kept:-}" ] || export "$name=${!kept}"
    done
  fi
  exec "$@"
)

# outbound_note: prints, for an error, which proxy `outbound` gives; without its login.
outbound_note() {
  local proxy
  proxy=$(outbound env | sed -nE '/^(https?|all)_proxy=./I { s/^[^=]*=//; s|[^/]*@||; p }' | sort -u | paste -sd ' ')
  if [ -e "$PROXY_FILE" ]; then
    echo "; or the proxy $proxy refuses the login of proxy.user, or can't reach it (see proxy.noProxy)"
  elif [ -n "$proxy" ]; then
    echo "; or the proxy $proxy in the host's environment fails, which the config's proxy would replace"
  fi
}

# sent_file PATH: prints one of the files in $secrets; nothing if it is not among them.
sent_file() {
  awk -v head="=== $1" '/^=== / { wanted = $0 == head; next } wanted' <<<"${secrets:-}"
}
