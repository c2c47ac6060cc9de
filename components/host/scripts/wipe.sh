#!/usr/bin/env bash
set -euo pipefail

# wipe_common: removes the role's paths and the files that all roles have in common, and puts back what the host had before; the last part of every wipe.
wipe_common() {
  host_metrics_off
  host_firewall_off
  put_back_all
  host_egress_off
  rm -rf "$CACHE" "$KUBECACHEDIR"
  # The script and its copy go before the notes: run again without them, it would delete the originals that are back in place.
  rm -f "${STATE_DIR:?}/${0##*/}" "$0"
  # Keepalived may write its state into `textfile` meanwhile, if the host is a load balancer too. The wipe of that role removes it.
  rm -rf "$STATE_DIR" || [ -z "$(find "$STATE_DIR" -mindepth 1 -maxdepth 1 ! -name textfile)" ]
  # The oldest master also has the scripts of the cluster's checks and of the removal of hosts.
  rm -f "$(dirname "$0")"/.ha-kubernetes-{checks,network,removal}.sh
  # After all else, as an error quotes the log.
  rm -rf "$LOG_DIR"
}
