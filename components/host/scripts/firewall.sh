#!/usr/bin/env bash
set -euo pipefail

readonly FIREWALL_UNIT=/etc/systemd/system/$OWN-firewall.service

# host_firewall: limits who can read this host's metrics, and applies the rules of its role. Does nothing for roles without a firewall.
host_firewall() {
  embedded firewall.nft >/dev/null || return 0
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

host_firewall_off() {
  systemctl disable --quiet --now "$OWN-firewall.service" 2>/dev/null || true
  nft delete table inet "${OWN//-/_}" 2>/dev/null || true
  rm -f "$FIREWALL_UNIT"
  rm -rf "${FIREWALL_RULES%/*}"
}
