#!/usr/bin/env bash
set -euo pipefail

# wipe_common: removes the role's paths and the files that all roles have in common, and puts back what the host had before; the last part of every wipe.
wipe_common() {
  host_metrics_off
  host_firewall_off
  put_back_all
  host_egress_off
  # The script and its copy go before the notes: run again without them, it would delete the originals that are back in place.
  rm -rf "${STATE_DIR:?}/${0##*/}" "$0" "$STATE_DIR" "$CACHE" "$LOG_DIR" "$KUBECACHEDIR"
  # The oldest master also has the scripts of the cluster's checks and of the removal of hosts.
  rm -f "$(dirname "$0")"/.ha-kubernetes-{checks,network,removal}.sh
}
