#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

readonly ETCD_DATA=/var/lib/etcd
# The write-ahead log. A member without it has no data: an interrupted first start leaves only the folder around it.
readonly ETCD_LOG=$ETCD_DATA/member/wal
readonly ETCD_CONFIG=/etc/etcd/etcd.yaml

own_paths+=(/etc/etcd /etc/systemd/system/etcd.service /usr/local/bin/{etcd,etcdctl,etcdutl})

# Installs and starts the members of a new cluster, all at the same time, as none becomes healthy alone. Where the member runs already, it only
# downloads. Parameters: `members`, the hosts of etcd when this one was added, "NAME=ADDRESS"; `joins`, "true" if the cluster lived then.
phase_stage() {
  read_inputs
  if first_time; then
    step "preflight" preflight etcd_preflight
    note_exporter
    claim
  fi
  step "egress" host_egress
  step "firewall packages" host_firewall_packages
  step "restore packages" restore_packages
  step "backup packages" host_backup_packages
  step "metrics packages" host_metrics_packages
  step "manifest" fetch_manifest
  if systemctl is-active --quiet etcd.service; then
    step "download" fetch_artifact etcd
    # Members with expired certificates refuse each other, so all get new ones before the first one restarts.
    openssl x509 -noout -checkend 0 -in "$ETCD_PKI/server.crt" >/dev/null || etcd_secrets
    return
  fi
  etcd_install
  etcd_configure "${param[members]}"
  ! step "cluster" etcd_must_join || return 0
  step "data" etcd_has_its_data
  step "start" etcd_start
  step "metrics" host_metrics
  note_inputs
}

# Makes a new host a member of a running cluster, one host after the other. Whatever needs the restart of a member is left to its turn (change.sh).
phase_apply() {
  require_claim
  read_inputs
  [ ! -e "$STATE_DIR/etcd-served" ] || tell running yes
  if inputs_changed || member_has_left; then
    etcd_install
    if etcd_must_join; then
      # After a loss of power right now, an enabled unit would begin a new cluster.
      systemctl disable --quiet --now etcd.service
      rm -f "$STATE_DIR/etcd-served"
      rm -rf "$ETCD_DATA/member"
      etcd_configure "${param[members]}"
      cluster_join "$(member_addresses)"
    elif etcd_changed && ! retry 10 1 etcd_healthy; then
      # Its restart disturbs nobody, and the change may be what repairs it.
      etcd_configure "${param[members]}"
      step "restart" etcd_restart || die "$failure" "that error" "on the host: journalctl -u etcd -n 50"
    fi
    step "metrics" host_metrics
    note_inputs
  fi
  # A join starts the member without enabling its unit. After a loss of power right then it does not run.
  systemctl enable --quiet --no-reload etcd.service
  systemctl start --no-block etcd.service
  # Finishes a join that was killed.
  ! cluster_answers_at "$(member_addresses)" || member_gets_vote
  step "health" retry 120 0.3 etcd_healthy || die "the etcd member does not become healthy: $(why_not etcd)" \
    "its peers can't be reached on 2380, or fewer than half of them run" "on the host: journalctl -u etcd -n 50"
  # If this file exists and the member has no data, the data was lost, and etcd.service does not start.
  : | put_file "$STATE_DIR/etcd-served" 0644
  rm -f "$BEGIN_WITH"
}

# etcd_install: installs the member's user and certificates, and its host's firewall and backup.
etcd_install() {
  if ! getent passwd etcd >/dev/null; then
    : | put_file "$STATE_DIR/made-user" 0644
    useradd --system --home-dir "$ETCD_DATA" --shell /usr/sbin/nologin etcd
  fi
  etcd_secrets
  embedded etcdctl.env | put_file /etc/etcd/etcdctl.env 0644
  step "firewall" host_firewall
  step "backup" host_backup
}

# etcd_secrets: writes the member's certificates and keys.
etcd_secrets() {
  [ ! -e "$ETCD_LOG" ] || same_cas "$ETCD_PKI/ca.crt"
  keep_trust etcdCa "$ETCD_PKI/ca.crt"
  write_secrets
  # Right after write_secrets, as a running member reads these files for each new connection. The administrator's key stays readable by root
  # only.
  chown etcd:etcd "$ETCD_PKI" "$ETCD_PKI"/{ca.crt,server.crt,server.key,peer.crt,peer.key}
}

phase_wipe() {
  member_may_go
  host_backup_off
  systemctl disable --quiet --now etcd.service 2>/dev/null || true
  # The folder itself stays, as it may be a mount point.
  [ ! -d "$ETCD_DATA" ] || find "$ETCD_DATA" -mindepth 1 ! -path "$ETCD_DATA/lost+found*" -delete
  if [ -e "$STATE_DIR/made-user" ]; then
    [ ! -d "$ETCD_DATA" ] || chown root:root "$ETCD_DATA"
    userdel etcd || true
  fi
  wipe_common
}

# member_addresses: prints the addresses of parameter `members`, separated by commas.
member_addresses() {
  tr ',' '\n' <<<"${param[members]}" | cut -d = -f 2 | paste -sd ,
}

# etcd_must_join: true if this host's member belongs to a cluster that lives, and has to copy its data: it has none, or has left the cluster.
etcd_must_join() {
  if [ -e "$ETCD_LOG" ]; then
    member_has_left
    return
  fi
  # A member that has lost its data is left to etcd_has_its_data, as its list of members may be old.
  if [ -e "$STATE_DIR/etcd-served" ] || [ "$(cat "$BEGIN_WITH" 2>/dev/null)" = nothing ]; then return 1; fi
  [ "${param[joins]}" != true ] || return 0
  cluster_answers_at "$(member_addresses)" || return 1
  # In a new cluster the peers may have started before, and wait for this member: they know its name, and it has served no client yet.
  ! awk -v address="${param[address]}" '$3 == address && $2 != "-" && $5 == "false" { new = 1 } END { exit !new }' <<<"$members"
}

# member_has_left: true if the other members no longer know this host's one. They removed it with `lost: true`, and the host has returned since.
member_has_left() {
  cluster_answers_at "$(member_addresses)" &&
    awk -v address="${param[address]}" '$3 == address { known = 1 } END { exit known }' <<<"$members"
}

# etcd_configure [MEMBERS]: installs the member's programs, config and unit. MEMBERS: as for etcd_config.
etcd_configure() {
  # A member with data gets another version only in its turn, after the checks and the snapshot.
  if [ -n "$trial" ] || [ ! -e "$ETCD_LOG" ] || [ ! -x /usr/local/bin/etcd ]; then step "artifacts" install_tar etcd /usr/local/bin; fi
  install -d -o etcd -g etcd -m 0700 "$ETCD_DATA" "$ETCD_PKI"
  etcd_config "$@" | put_file "$ETCD_CONFIG" 0644
  embedded etcd.service | put_file /etc/systemd/system/etcd.service 0644
}

# etcd_config [MEMBERS]: prints the member's config. MEMBERS: "NAME=ADDRESS,..."; by default those of the config in use.
etcd_config() {
  if [ $# -gt 0 ]; then
    param[initial_cluster]=$(sed -E 's|=([^,]+)|=https://\1:2380|g' <<<"$1")
  else
    param[initial_cluster]=$(sed -n 's/^initial-cluster: *//p' "$ETCD_CONFIG" | tr -d "\"'")
  fi
  filled etcd.yaml
}

# etcd_has_its_data: ends with an error if the member has no data although its cluster had some. If all hosts of etcd were reinstalled, the
# members would begin an empty cluster, and the kubelets would end all pods.
etcd_has_its_data() {
  local newest=""
  [ ! -e "$ETCD_LOG" ] || return 0
  if [ "$(cat "$BEGIN_WITH" 2>/dev/null)" = nothing ]; then
    rm -f "$STATE_DIR/etcd-served"
    return 0
  fi
  if [ ! -e "$STATE_DIR/etcd-served" ]; then
    newest=$(saved_before)
    [ -n "$newest" ] || return 0
    : | put_file "$STATE_DIR/etcd-served" 0644
  fi
  die "etcd's data is gone from this host${newest:+, and the remote store holds snapshots of this cluster, the newest $newest}" \
    "the host was reinstalled, or has another disk" \
    "if the other members still run: ha etcd rejoin ${param[host]}; if most lost their data: ha restore; for an empty cluster: ha rebuild --empty; then pulumi up again"
}

# etcd_start: starts the member if it does not run. It does not wait for the end of the start, which needs the other members.
etcd_start() {
  systemctl enable --quiet --no-reload etcd.service
  systemctl daemon-reload
  if ! systemctl is-active --quiet etcd.service; then
    systemctl restart --no-block etcd.service
    etcd_note
  fi
  retry 30 0.1 test -d "$ETCD_DATA/member" || die "etcd does not start: $(why_not etcd)" \
    "that error" "on the host: journalctl -u etcd -n 50"
}

# etcd_files: prints one sum of the files that a member reads only when it starts.
etcd_files() {
  files_sum "$ETCD_CONFIG" /etc/systemd/system/etcd.service "$STATE_DIR/installed/etcd"
}

# etcd_note: notes the files with which the member was started.
etcd_note() {
  etcd_files | put_file "$STATE_DIR/applied/etcd.service" 0644
}

# restore.sh and join.sh call these functions; masters with stacked etcd have their own in api.sh.
member_stop() {
  systemctl stop etcd.service
}

# member_start: starts the member after a restore, this once without the feature gate InitialCorruptCheck. The gate makes a member compare its
# data with its peers' first: members that start together would wait 14 s for each other, and all have the data of the same snapshot.
member_start() {
  grep -v '^feature-gates:' "$ETCD_CONFIG" | start_once 300
}

# member_join MEMBERS: starts this member without data, as a new member of a running cluster. MEMBERS: etcd's setting initial-cluster.
member_join() {
  sed -e "s|^initial-cluster: .*|initial-cluster: $1|" -e 's|^initial-cluster-state: .*|initial-cluster-state: existing|' \
    "$ETCD_CONFIG" | start_once 900
}

# start_once SECONDS: starts the member with the config from standard input, for this start only, and without the unit's check for lost data.
# SECONDS: time to find its peers and, without data, to copy theirs.
start_once() {
  local once=/run/systemd/system/etcd.service.d/once.conf config=/run/ha-kubernetes-etcd.yaml code=0
  put_file "$config" 0644
  printf '[Service]\nTimeoutStartSec=%s\nExecStartPre=\nExecStart=\nExecStart=/usr/local/bin/etcd --config-file %s\n' "$1" "$config" |
    put_file "$once" 0644
  systemctl daemon-reload
  etcd_note
  systemctl start etcd.service || code=$?
  # Otherwise systemd would start it again, then with its usual config, by which a member without data begins a cluster of its own.
  [ "$code" -eq 0 ] || systemctl stop etcd.service
  rm -f "$once"
  systemctl daemon-reload
  [ "$code" -eq 0 ] || die "etcd does not start with its new data: $(why_not etcd)" \
    "that error" "on the host: journalctl -u etcd -n 50"
}

member_owner() {
  echo etcd:etcd
}

# etcd_healthy: true if a quorum confirms a read. Not `endpoint health`, which fails under the alarm NOSPACE, when a higher quota may be the repair.
etcd_healthy() {
  member_ctl get health >/dev/null 2>&1
}
