#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

readonly BACKUP_PROGRAM=/usr/local/sbin/ha-kubernetes-etcd-backup
# File that `ha rebuild` writes after the loss of all hosts with etcd. "nothing": build an empty cluster, although the remote store has snapshots
# of this one. On a master also the name or path of the snapshot from which to build the cluster.
readonly BEGIN_WITH=$STATE_DIR/begin-with

# host_backup_packages: installs the distribution's packages that host_backup needs.
host_backup_packages() {
  local packages=(jq=jq)
  embedded backup.conf >/dev/null || return 0
  [ -z "$BACKUP_STORE" ] || packages+=(restic=restic)
  [ "$BACKUP_STORE" != ssh ] || packages+=(ssh=openssh-client)
  ensure_packages "${packages[@]}"
}

# host_backup: installs the timers that save etcd and the cluster's keys; removes them where the backup is off.
host_backup() {
  local name units=/etc/systemd/system
  if ! embedded backup.conf >/dev/null; then
    host_backup_off
    return
  fi
  install -d -m 0700 "$BACKUP_SETTINGS"
  filled backup.conf | put_file "$BACKUP_SETTINGS/backup.conf" 0600
  for name in known_hosts ca.crt; do
    if embedded "backup.$name" >/dev/null; then
      embedded "backup.$name" | put_file "$BACKUP_SETTINGS/$name" 0600
    else
      rm -f "$BACKUP_SETTINGS/$name"
    fi
  done
  [ -n "$BACKUP_STORE" ] || rm -f "$BACKUP_SETTINGS"/{{etcd,keys}.env{,.accepted},id}
  embedded backup-program.sh | put_file "$BACKUP_PROGRAM" 0755
  for name in backup verify; do
    embedded "$name.service" | put_file "$units/ha-kubernetes-etcd-$name.service" 0644
    filled "$name.timer" | put_file "$units/ha-kubernetes-etcd-$name.timer" 0644
    start_unit "ha-kubernetes-etcd-$name.timer" "$units/ha-kubernetes-etcd-$name".{service,timer}
  done
  "$BACKUP_PROGRAM" write-metrics
  password_fits
}

# password_fits: ends with an error if new settings have another password than the remote store. A store that is down stops no run.
password_fits() {
  local file said
  [ -n "$BACKUP_STORE" ] && [ -e "$BACKUP_SETTINGS/etcd.env" ] || return 0
  ! cmp -s "$BACKUP_SETTINGS"/etcd.env{,.accepted} || return 0
  if said=$("$BACKUP_PROGRAM" newest 10 2>&1); then
    for file in "$BACKUP_SETTINGS"/*.env; do cp -p "$file" "$file.accepted"; done
  elif [[ $said == *"wrong password"* ]]; then
    # Pulumi runs nothing here when the operator takes the edit back.
    for file in "$BACKUP_SETTINGS"/*.env; do
      [ ! -e "$file.accepted" ] || put_file "$file" 0600 <"$file.accepted"
    done
    die "the remote store of etcd's backups refuses the password" "it was made with another one than that of etcd.backup.passwordSecret" \
      "set the first password again, or name a new prefix or directory in etcd.backup; then pulumi up again"
  fi
}

# saved_before: prints the name of this cluster's newest snapshot in the remote store, if there is one. If all hosts of a cluster were reinstalled,
# only the remote store shows that it is not a new cluster.
saved_before() {
  local newest error
  [ -n "$BACKUP_STORE" ] || return 0
  error=$LOG_DIR/newest-copy
  newest=$("$BACKUP_PROGRAM" newest 2>"$error") || die "the remote store can't be asked whether this cluster had data before: $(cat "$error")" \
    "it is down, or etcd.backup is wrong" "repair it, then pulumi up again; or, for a new cluster, build it without the remote store and add that afterwards"
  echo "$newest"
}

host_backup_off() {
  systemctl disable --quiet --now ha-kubernetes-etcd-{backup,verify}.timer 2>/dev/null || true
  rm -rf "$BACKUP_SETTINGS" "$BACKUP_PROGRAM" /etc/systemd/system/ha-kubernetes-etcd-{backup,verify}.{service,timer} \
    /var/lib/ha-kubernetes/textfile/etcd-backup.prom
}
