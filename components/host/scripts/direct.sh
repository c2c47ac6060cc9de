#!/usr/bin/env bash
set -euo pipefail

# Takes the host's proxy out of the environment: curl, kubectl and etcdctl would send traffic inside the cluster there, and kubeadm would copy it
# into the control plane's pods. `outbound` gives it back, from variables whose names kubeadm passes over. Another user than root keeps it for
# sudo, which starts the script again.
if [ "$EUID" -eq 0 ]; then
  for variable in {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY; do
    [ -z "${!variable:-}" ] || export "HA_KUBERNETES_${variable}_OF_HOST=${!variable}"
    unset "$variable"
  done
  # A proxy in curl's own config yields to this variable.
  if [ -e ~/.curlrc ]; then
    curl() { no_proxy='*' command curl "$@"; }
  fi
fi
