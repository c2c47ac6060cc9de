#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Phases of `ha restore`, which takes all members of etcd back to one snapshot. The role's script defines how its member is stopped and started,
# and who owns the data: member_stop, member_start, member_owner.

readonly RESTORE_DATA=/var/lib/etcd
# On the same disk as the living data, so that a rename replaces that.
readonly RESTORE_NEW=$RESTORE_DATA/restore-new
readonly RESTORE_ASIDE=$RESTORE_DATA/before-restore
readonly RESTORE_NOTES=$STATE_DIR/etcd-restore
readonly RESTORE_COPY=$RESTORE_NOTES/snapshot.db
readonly RESTORE_SCRATCH=$RESTORE_NOTES/scratch
# Files of an unfinished restore with its token and the snapshot's name: `unused` until the member starts with the new data, then `started`.
readonly RESTORE_UNUSED=$RESTORE_NOTES/unused
readonly RESTORE_STARTED=$RESTORE_NOTES/started
# backup-local.sh has the same paths.
readonly RESTORE_SNAPSHOTS=/var/lib/ha-kubernetes/etcd-backups
readonly RESTORE_LOCK=/run/lock/ha-kubernetes-restore.lock

# restore_packages: installs jq, with which members.sh reads etcd's answers, and zstd, which compresses snapshots on their way to other members. On data that can't be compressed, such as
# encrypted Secrets, it is thirty times as fast as gzip.
restore_packages() {
  ensure_packages jq=jq zstd=zstd
}

# Takes the lock of `ha restore` and holds it until the ssh connection ends. Parameter `by`: name of the operator, which another `ha restore`
# then shows.
phase_restore_lock() {
  # Closes descriptor 9, the lock of the role's script, so that other phases can run on this host meanwhile.
  exec 9>&- 8>>"$RESTORE_LOCK"
  # Waits a second, as a backup takes this lock for a moment too.
  flock -w 1 8 || die "another ha restore runs: $(cat "$RESTORE_LOCK")" "another operator restores this cluster" \
    "wait for its end; or, if it was left over, end it on this host: pkill -f restore_lock"
  echo "${param[by]}, since $(date -uIs)" >"$RESTORE_LOCK"
  echo "locked=true" >&3
  # `cat` must not inherit the lock, which ends with this shell.
  cat >/dev/null 8>&-
}

# Prints the facts of the member's data, whether it runs or not, and of the snapshots on this host.
phase_restore_survey() {
  local data=none facts=""
  restore_note_use
  if facts=$(restore_living); then
    data=living
  elif facts=$(restore_files); then
    data=stopped
  fi
  {
    echo "data=$data"
    echo "quorum=$(grep -o true <<<"$facts" || true)"
    echo "revision=$(json_number revision "$facts")"
    echo "keys=$(json_number totalKey "$facts")"
    echo "restored=$(cat "$RESTORE_NOTES/revision" 2>/dev/null || true)"
    echo "unused=$(cat "$RESTORE_UNUSED" 2>/dev/null || true)"
    echo "started=$(cat "$RESTORE_STARTED" 2>/dev/null || true)"
    echo "snapshots=[$(find "$RESTORE_SNAPSHOTS" -maxdepth 1 -name '*.json' -exec cat {} + 2>/dev/null | paste -sd ,)]"
  } >&3
}

# restore_note_use: notes that the member has started with the data of an unfinished restore, for example by a boot of the host. The data has
# changed since, so it is no longer just a copy of the snapshot.
restore_note_use() {
  if [ -e "$RESTORE_UNUSED" ] && [ -n "$(find "$RESTORE_DATA/member" -type f -newer "$RESTORE_UNUSED" -print -quit 2>/dev/null)" ]; then
    mv -f "$RESTORE_UNUSED" "$RESTORE_STARTED"
  fi
}

# restore_living: prints revision and number of keys of a member that answers, and whether it has a quorum.
restore_living() {
  local facts quorum=true
  timeout 1 bash -c 'exec 8<>/dev/tcp/127.0.0.1/2379' || return 1
  # Without a quorum the member can still count its own keys.
  facts=$(restore_count l) || { quorum=false && facts=$(restore_count s); } || return 1
  sed -n "s/^\"Revision\" : \(.*\)/{\"quorum\":$quorum,\"revision\":\1/p; s/^\"Count\" : \(.*\)/,\"totalKey\":\1}/p" <<<"$facts"
}

# restore_files: prints the same, except for the quorum, from the files of a member that does not answer.
restore_files() {
  local file=$RESTORE_DATA/member/snap/db
  [ -e "$file" ] || return 1
  # An etcd that waits for its peers does not answer, but locks its files.
  if ! flock -ns "$file" true; then
    mkdir -p "$RESTORE_SCRATCH"
    cp --reflink=auto "$file" "$RESTORE_SCRATCH/db" || return 1
    file=$RESTORE_SCRATCH/db
  fi
  timeout 60 etcdutl snapshot status "$file" -w json
}

# restore_count l|s: counts all keys, as a quorum has them (l) or as this member has them (s).
restore_count() {
  member_ctl get "" --from-key --count-only --consistency="$1" -w fields
}

# Saves the member's data as a snapshot, without changing the data, and prints the snapshot's path. Parameters: `living`, true if the member
# answers; `aside`, the name of a folder with data that an earlier restore has set aside, to save that instead.
phase_restore_save() {
  local data=$RESTORE_DATA/member
  if [ -n "${param[aside]:-}" ]; then
    data=$RESTORE_ASIDE/${param[aside]}
  elif [ "${param[living]:-}" = true ]; then
    preflight_disk "$RESTORE_NOTES" $(($(du -sm "$data" | cut -f 1) + 128))
    make_directory "$RESTORE_NOTES"
    member_ctl --command-timeout=600s snapshot save "$RESTORE_COPY"
    echo "file=$RESTORE_COPY" >&3
    return
  fi
  [ -d "$data" ] || die "there is no data in $data" "it was lost, or the name is wrong" \
    "see what this host has: ls $RESTORE_ASIDE; or take a snapshot: ha restore --dry-run"
  rm -rf "$RESTORE_SCRATCH"
  preflight_disk "$RESTORE_NOTES" $(($(du -sm "$data" | cut -f 1) * 2 + 128))
  mkdir -p "$RESTORE_SCRATCH"
  cp -a --reflink=auto "$data" "$RESTORE_SCRATCH/member"
  # In a network namespace of its own, where its ports are free and it meets no peer.
  unshare --net bash -c "$(declare -f scratch_save default_gc); scratch_save \"\$@\"" bash "$RESTORE_SCRATCH" "$RESTORE_COPY" \
    3>&- 4>&- 9>&- || die "no etcd starts on a copy of $data" "the data is damaged" \
    "take a snapshot instead: ha backup list, then ha restore NAME"
  rm -rf "$RESTORE_SCRATCH"
  echo "file=$RESTORE_COPY" >&3
}

# scratch_save FOLDER FILE: starts a temporary etcd on a copy of a member's data, as the only member, and saves a snapshot of it.
scratch_save() {
  local endpoint=http://127.0.0.1:2379 server code=0
  ip link set lo up
  default_gc
  setpriv --pdeathsig KILL etcd --data-dir "$1" --force-new-cluster --listen-client-urls "$endpoint" \
    --advertise-client-urls "$endpoint" --listen-peer-urls http://127.0.0.1:2380 --log-level error &
  server=$!
  # etcd answers this only after it has applied its whole log.
  etcdctl --endpoints "$endpoint" --dial-timeout 60s --command-timeout 300s get "" --from-key --count-only -w fields &&
    etcdctl --endpoints "$endpoint" --command-timeout 600s snapshot save "$2" || code=$?
  kill "$server"
  wait "$server" || true
  return "$code"
}

# Ends with an error if a snapshot does not fit this cluster, else prints its facts. Parameters: `file`, its path; `ca`, a line of the
# certificate of the cluster's CA.
phase_restore_check() {
  local file=${param[file]} status
  status=$(snapshot_fits "$file" "${param[ca]}")
  {
    echo "revision=$(json_number revision "$status")"
    echo "keys=$(json_number totalKey "$status")"
    echo "size=$(stat -c %s "$file")"
  } >&3
}

# snapshot_fits FILE CA: prints etcdutl's status of a snapshot; ends with an error if the file is damaged, of another cluster or of a newer etcd.
# CA: as for data_is_ours.
snapshot_fits() {
  local file=$1 status theirs ours
  snapshot_whole "$file" || die "the snapshot $file is damaged or cut: its checksum does not fit" \
    "a broken copy, or a file that 'etcdctl snapshot save' did not write" "take another one; see: ha restore --help"
  status=$(etcdutl snapshot status "$file" -w json) || die "etcdutl can't read the snapshot $file" \
    "it is no snapshot of etcd 3" "take another one; see: ha restore --help"
  # Snapshots of etcd before 3.6 have no version.
  theirs=$(sed -n 's/.*"version":"\([0-9]*\.[0-9]*\).*/\1/p' <<<"$status")
  ours=$(etcdutl version | sed -n 's/^API version: //p')
  [ "$(printf '%s\n' "$theirs" "$ours" | sort -V | tail -n 1)" = "$ours" ] || die \
    "the snapshot was made by etcd $theirs, this host has $ours" "etcd was downgraded since" \
    "take an older snapshot, or upgrade etcd first"
  data_is_ours "$file" "$2" || die "the snapshot $file belongs to another cluster: it does not have this one's id" \
    "a file of another stack" "look at the stack's name and the snapshots of this cluster: ha restore --dry-run"
  echo "$status"
}

# Writes a compressed snapshot from standard input to this host and prints its path. Parameter `size`: its size in bytes, uncompressed.
phase_restore_receive() {
  preflight_disk "$RESTORE_NOTES" $((param[size] / 1048576 + 128))
  # A file from the operator's machine comes as gzip, which zstd reads too.
  zstd -dqc | put_file "$RESTORE_COPY" 0600
  echo "file=$RESTORE_COPY" >&3
}

# Makes the member's new data from a snapshot, while the member still runs. Parameters: `file`, the snapshot; `revision`, that of the snapshot;
# `bump`, number by which the new revision is higher; `members`, in the format of etcd's initial-cluster; `token`, another one for each restore,
# so that members with older data can't join these.
phase_restore_prepare() {
  local file=${param[file]}
  rm -rf "$RESTORE_NEW"
  # Room for the data, its log of 64 MB, and another 64 MB to work with.
  preflight_disk "$RESTORE_DATA" $(($(stat -c %s "$file") / 1048576 + 128))
  # Noted before the data exists, as a later restore must use a higher revision even if this one fails.
  echo $((param[revision] + param[bump])) | put_file "$RESTORE_NOTES/revision" 0644
  default_gc
  # The host that sent the file has checked its hash, and zstd detects errors on the way.
  etcdutl snapshot restore "$file" --skip-hash-check --data-dir "$RESTORE_NEW" --name "${param[host]}" \
    --initial-cluster "${param[members]}" --initial-advertise-peer-urls "https://${param[address]}:2380" \
    --initial-cluster-token "${param[token]}" --bump-revision "${param[bump]}" --mark-compacted ||
    die "etcdutl refuses the snapshot: $(grep -a '^Error' "$log" | tail -n 1 | cut -c1-200)" \
      "the file was damaged on its way, or the disk is full" "read $log on the host, then ha restore again"
  chown -R "$(member_owner)" "$RESTORE_NEW"
  echo "${param[token]}" | put_file "$RESTORE_NEW/token" 0644
}

# Stops the member and replaces its data by the new data; the old data is set aside. Parameters: `token`; `name`, that of the snapshot.
phase_restore_swap() {
  [ "$(cat "$RESTORE_NEW/token" 2>/dev/null)" = "${param[token]}" ] || die "the data of this restore is not here" \
    "another restore ran meanwhile" "ha restore again"
  member_stop
  restore_note_use
  if [ -e "$RESTORE_UNUSED" ]; then
    rm -rf "$RESTORE_DATA/member"
  elif [ -d "$RESTORE_DATA/member" ]; then
    mkdir -p "$RESTORE_ASIDE"
    mv "$RESTORE_DATA/member" "$RESTORE_ASIDE/$(date -u +%Y%m%dT%H%M%SZ)"
  fi
  echo "${param[token]} ${param[name]}" | put_file "$RESTORE_UNUSED" 0644
  rm -f "$RESTORE_STARTED"
  mv "$RESTORE_NEW/member" "$RESTORE_DATA/member"
  rm -rf "$RESTORE_NEW"
}

# Starts the member, if it does not run. `ha` runs this on all hosts at once, as a member waits for its peers.
phase_restore_start() {
  [ ! -e "$RESTORE_UNUSED" ] || mv -f "$RESTORE_UNUSED" "$RESTORE_STARTED"
  member_start
  # It needs a quorum. Unlike `endpoint health` it passes under an alarm of the snapshot, which `ha` ends next.
  retry 120 0.2 member_ctl alarm list || die "the restored member does not become healthy" \
    "its peers can't be reached on 2380, or don't run" "read etcd's log on this host, then ha restore again"
}

# Deletes the temporary files of a restore, and all but the last two folders with old data.
phase_restore_forget() {
  rm -rf "$RESTORE_NEW" "$RESTORE_COPY" "$RESTORE_SCRATCH"
  [ ! -d "$RESTORE_ASIDE" ] || find "$RESTORE_ASIDE" -mindepth 1 -maxdepth 1 | sort | head -n -2 | xargs -r rm -rf
}

# Notes that the restore is complete.
phase_restore_finish() {
  rm -f "$RESTORE_STARTED"
}

# member_ctl ARGUMENT...: runs etcdctl on this host's member.
member_ctl() {
  # shellcheck disable=SC1091
  (set -a && . /etc/etcd/etcdctl.env && etcdctl --dial-timeout=2s --command-timeout=4s "$@")
}

# json_number NAME JSON: prints the first number with this name.
json_number() {
  grep -o "\"$1\":[0-9]*" <<<"$2" | head -n 1 | cut -d : -f 2 || true
}
