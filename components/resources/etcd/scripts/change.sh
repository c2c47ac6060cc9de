#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Changes a running member of external etcd. plan/restarts.ts decides when.

# Tells whether the member has to change: see observe/survey.ts.
phase_survey() {
  fetch_manifest
  ! etcd_changed || tell parts etcd
  ! trial_unfinished etcd || tell unfinished etcd
  tell etcd "$(binary_version etcd)"
  tell_cluster_version
}

# binary_version PROGRAM: prints the version of a binary of etcd.
binary_version() {
  "$1" --version | sed -n 's/^etcd Version: //p' || true
}

# etcd_changed: true if the member runs with another config, unit or version than the stack's config asks for.
etcd_changed() {
  artifact etcd
  trial_unfinished etcd || ! installed etcd || [ "$(etcd_config)" != "$(cat "$ETCD_CONFIG")" ] ||
    [ "$(embedded etcd.service)" != "$(cat /etc/systemd/system/etcd.service)" ] ||
    note_differs applied/etcd.service "$(etcd_files)"
}

phase_change_etcd() {
  etcd_trial etcd_restart binary_version "$(command -v etcd)"
  etcd_configure
  step "restart" etcd_restart || die "$failure" "a setting of the config, or the new version" \
    "correct the config, then pulumi up again; on the host: journalctl -u etcd -n 50"
}

# etcd_restart: restarts the member, and waits until it is healthy. Otherwise it fails, and sets `failure`.
etcd_restart() {
  systemctl daemon-reload
  if ! systemctl restart etcd.service || ! retry_briefly "$TRIAL_SECONDS" 0.3 etcd_healthy; then
    failure="etcd does not work after its restart: $(why_not etcd)"
    return 1
  fi
  etcd_note
}

# restart_readers PATH...: see drift.sh.
restart_readers() {
  any_of '/etcd\.(yaml|service)$' "$@" || return 0
  etcd_restart || die "$failure" "another change on this host" "on the host: journalctl -u etcd -n 50"
}

# rotate_host: see pki/scripts/rotation.sh. A member reads its own certificates for each connection, but its CAs only when it starts.
rotate_host() {
  rotate_trust etcdCa "$ETCD_PKI/ca.crt"
  if rotates etcdCa sign; then
    take_sent "$ETCD_PKI" {server,peer,admin}.{key,crt}
    # Open connections would hide a useless certificate until all members have one.
    step "health" retry 30 0.3 etcd_healthy || die "etcd does not work with the certificates of the new CA: $(why_not etcd)" \
      "the CA has name constraints that exclude this host" "on the host: journalctl -u etcd -n 50"
  else
    step "restart" etcd_restart || die "$failure" "another fault of this host" "on the host: journalctl -u etcd -n 50; then pulumi up again"
  fi
}
