#!/usr/bin/env bash
set -euo pipefail

# Phases for `ha reboot`.

# Succeeds if this load balancer has the VIP, or would take it over.
phase_ready() {
  local state=/var/lib/ha-kubernetes/textfile/vrrp.prom
  "$LB_LIVE" || die "HAProxy finds no live API server" "it does not run, or the masters are down" \
    "on the host: journalctl -u haproxy -n 50"
  # Keepalived writes its state into this file. One from before the boot says nothing.
  if ! systemctl is-active --quiet keepalived || [ "$(stat -c %Y "$state")" -lt "$(boot_time)" ] ||
    ! grep -qE 'state="(MASTER|BACKUP)"} 1$' "$state"; then
    die "Keepalived would not take over the VIP" "it does not run, or has just started" "on the host: journalctl -u keepalived -n 50"
  fi
}

# Reboots this load balancer after the other one has taken the VIP.
phase_reboot() {
  lb_hand_over
  systemctl reboot
}
