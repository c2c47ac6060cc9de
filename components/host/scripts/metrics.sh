#!/usr/bin/env bash
set -euo pipefail

readonly METRICS_UNITS=/etc/systemd/system
readonly METRICS_DROP_IN=$METRICS_UNITS/prometheus-node-exporter.service.d/ha-kubernetes.conf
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
  filled exporter.conf | put_file "$METRICS_DROP_IN" 0644
  start_unit prometheus-node-exporter.service "$METRICS_DROP_IN"
}

# host_metrics_packages: installs the distribution's packages that host_metrics needs.
host_metrics_packages() {
  ! embedded exporter.conf >/dev/null || ensure_packages prometheus-node-exporter=prometheus-node-exporter
}

host_metrics_off() {
  # On a host with two scripts the metrics are those of the main role.
  [ "$OWN" = ha-kubernetes ] || return 0
  systemctl disable --quiet --now ha-kubernetes-certificates.timer 2>/dev/null || true
  [ ! -e "$METRICS_DROP_IN" ] || systemctl disable --quiet --now prometheus-node-exporter.service 2>/dev/null || true
  rm -f "$METRICS_UNITS"/ha-kubernetes-certificates.{service,timer} "$METRICS_CERTIFICATES" "$METRICS_DROP_IN"
  rmdir "${METRICS_DROP_IN%/*}" 2>/dev/null || true
}
