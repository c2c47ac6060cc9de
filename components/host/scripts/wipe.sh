#!/usr/bin/env bash
set -euo pipefail

# wipe_common: removes the files that all roles have in common; the last part of every wipe.
wipe_common() {
  host_metrics_off
  host_firewall_off
  host_egress_off
  systemctl daemon-reload
  rm -rf "$STATE_DIR" "$CACHE" "$LOG_DIR" "$KUBECACHEDIR"
  # The oldest master also has the scripts of the cluster's checks and of the removal of hosts.
  rm -f "$0" "$(dirname "$0")"/.ha-kubernetes-{checks,network,removal}.sh
}
