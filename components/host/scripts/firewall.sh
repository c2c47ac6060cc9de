#!/usr/bin/env bash
set -euo pipefail

readonly FIREWALL_UNIT=/etc/systemd/system/$OWN-firewall.service

# host_firewall: limits who can read this host's metrics, and applies the rules of its role. A role without a firewall loses the one that it had.
host_firewall() {
  if ! embedded firewall.nft >/dev/null; then
    [ ! -e "$FIREWALL_RULES" ] || host_firewall_stop
    return
  fi
  local edit=""
  # The site's Prometheus may be in any network.
  [ ! -e "$STATE_DIR/other-exporter" ] || embedded exporter.conf >/dev/null || edit='s/, 9100 }/ }/'
  filled firewall.nft | sed "$edit" | checked_file "$FIREWALL_RULES" 0600 nft -c -f
  embedded firewall.service | put_file "$FIREWALL_UNIT" 0644
  start_unit "$OWN-firewall.service" "$FIREWALL_UNIT" "$FIREWALL_RULES"
  # The link by which nftables.service starts it counts only after a reload.
  [[ $(systemctl show --value -p WantedBy "$OWN-firewall.service") == *nftables* ]] || systemctl daemon-reload
}

host_firewall_packages() {
  ! embedded firewall.nft >/dev/null || ensure_packages nft=nftables
}

# host_firewall_stop: removes the rules from the kernel and the host. Their file goes last, so that the run after a killed one does the rest.
host_firewall_stop() {
  systemctl disable --quiet --now "$OWN-firewall.service" 2>/dev/null || true
  nft delete table inet "${OWN//-/_}" 2>/dev/null || true
  rm -f "$FIREWALL_UNIT" "$FIREWALL_RULES"
}

host_firewall_off() {
  host_firewall_stop
  rm -rf "${FIREWALL_RULES%/*}"
}
