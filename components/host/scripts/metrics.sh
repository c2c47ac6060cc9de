#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

readonly METRICS_UNITS=/etc/systemd/system
readonly METRICS_EXPORTER=prometheus-node-exporter.service
readonly METRICS_DROP_IN=$METRICS_UNITS/$METRICS_EXPORTER.d/ha-kubernetes.conf
readonly METRICS_BOOT=$METRICS_UNITS/$METRICS_EXPORTER.d/ha-kubernetes-boot.conf
readonly METRICS_CERTIFICATES=/usr/local/sbin/ha-kubernetes-certificates

# host_metrics: exports the expiry of this host's certificates and sets up node-exporter; removes both where monitoring is off.
host_metrics() {
  if ! embedded certificate-expiry.sh >/dev/null; then
    host_metrics_off
    return
  fi
  embedded certificate-expiry.sh | put_file "$METRICS_CERTIFICATES" 0755
  embedded certificates.service | put_file "$METRICS_UNITS/ha-kubernetes-certificates.service" 0644
  embedded certificates.timer | put_file "$METRICS_UNITS/ha-kubernetes-certificates.timer" 0644
  start_unit ha-kubernetes-certificates.timer "$METRICS_UNITS"/ha-kubernetes-certificates.{service,timer}
  systemctl start ha-kubernetes-certificates.service
  embedded exporter.conf >/dev/null || return 0
  # A file of its own, as a change of the other one restarts the exporter.
  embedded exporter-boot.conf | put_file "$METRICS_BOOT" 0644
  filled exporter.conf | put_file "$METRICS_DROP_IN" 0644
  start_unit "$METRICS_EXPORTER" "$METRICS_DROP_IN"
}

# host_metrics_packages: installs the distribution's packages that host_metrics needs.
host_metrics_packages() {
  embedded exporter.conf >/dev/null || return 0
  # Also on the hosts of a running cluster in which monitoring is switched on.
  if [ ! -e "$METRICS_DROP_IN" ] && ! unit_is_kept "$METRICS_EXPORTER"; then
    preflight_exporter
    keep_unit "$METRICS_EXPORTER"
  fi
  ensure_packages prometheus-node-exporter=prometheus-node-exporter
}

# preflight_exporter: the host has no node-exporter of its own, where the package is to run one. Whoever scrapes that one would lose it to the
# package's flags and firewall.
preflight_exporter() {
  local users
  embedded exporter.conf >/dev/null || [ "${param[monitored]:-}" = true ] || return 0
  users=$(port_users 9100)
  if [ -n "$users" ]; then
    problem "port 9100 is in use by $users" "the host has a node exporter of its own, and monitoring needs that port" \
      "stop it (Debian's: systemctl disable --now prometheus-node-exporter), or set monitoring.enabled: false"
  elif embedded exporter.conf >/dev/null && systemctl is-active --quiet "$METRICS_EXPORTER"; then
    problem "the service prometheus-node-exporter runs already" "the host has a node exporter of its own, and monitoring needs that service" \
      "systemctl disable --now prometheus-node-exporter, or set monitoring.enabled: false"
  fi
}

# note_exporter: notes that a new host has a node-exporter of its own, which is possible without monitoring. host_firewall leaves its port alone.
note_exporter() {
  [ -z "$(port_users 9100)" ] || : | put_file "$STATE_DIR/other-exporter" 0644
}

host_metrics_off() {
  # On a host with two scripts the metrics are those of the main role.
  [ "$OWN" = ha-kubernetes ] || return 0
  systemctl disable --quiet --now ha-kubernetes-certificates.timer 2>/dev/null || true
  [ ! -e "$METRICS_DROP_IN" ] || systemctl disable --quiet --now "$METRICS_EXPORTER" 2>/dev/null || true
  rm -f "$METRICS_UNITS"/ha-kubernetes-certificates.{service,timer} "$METRICS_CERTIFICATES" "$METRICS_DROP_IN" "$METRICS_BOOT"
  rmdir "${METRICS_DROP_IN%/*}" 2>/dev/null || true
  put_back_unit "$METRICS_EXPORTER"
}
