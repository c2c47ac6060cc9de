#!/usr/bin/env bash
# shellcheck disable=SC2153
set -euo pipefail
shopt -s inherit_errexit

# Snapshots of this host's etcd member, and encrypted copies of them in a remote store. Installed by ha-kubernetes.
#
#   take            takes a snapshot and sends a copy to the remote store; prints its name
#   list            prints JSON: `snapshots` on this host and in the remote store, newest first; `complete`, false if the remote store did not
#                   answer
#   newest [SECS]   prints the name of this cluster's newest copy in the remote store, if there is one; fails if the store does not answer
#   fetch NAME      brings a snapshot from the remote store if it is not here, and prints its path
#   verify          downloads the newest copy, starts a temporary etcd from it and compares the data; then deletes old copies
#
# A master also saves the cluster's CAs and keys, in a repository that etcd hosts can't read.

umask 077
# Sets HOST, TURN, SNAPSHOTS, EVERY_MINUTES, LOCAL_MIB, KEEP_DAYS, STORE, SSH_TARGET, KEY_FILES
# shellcheck disable=SC1091
. /etc/ha-kubernetes/backup/backup.conf
# Id of the cluster to which this host belongs.
readonly CLUSTER=/var/lib/ha-kubernetes/cluster
readonly TEXTFILE=/var/lib/ha-kubernetes/textfile/etcd-backup.prom
export RESTIC_CACHE_DIR=/var/cache/ha-kubernetes/restic

main() {
  mkdir -p "$FOLDER"
  case ${1:-} in
  take | verify | fetch)
    [ "$1" = fetch ] || ! restore_runs || fail "ha restore runs on this cluster. Next: the same again after its end"
    exec 9>/run/lock/ha-kubernetes-etcd-backup.lock
    flock -w 1800 9 || fail "another backup on this host has run for 30 minutes; see: systemctl status 'ha-kubernetes-etcd-*'"
    # Left by killed runs: no other run is active while this one holds the lock.
    rm -rf "$FOLDER"/.work.*
    work=$(mktemp -d "$FOLDER/.work.XXXXXX")
    ;;
  list | newest) work=$(mktemp -d) ;;
  # `up` runs this, so that Prometheus and `ha health` know the backup before its first run.
  write-metrics)
    write_metrics
    return
    ;;
  count-keys)
    count_keys "$2"
    return
    ;;
  *) fail "usage: ${0##*/} take | list | newest | fetch NAME | verify" ;;
  esac
  trap 'delete_slowly "$work"' EXIT
  [ "$1" = fetch ] || give_way
  write_back 9>&- >/dev/null 2>&1 &
  "$@"
}

# write_back: writes the files below $work to the disk five times a second, until this program ends. Otherwise the kernel would collect
# gigabytes before it writes them, and etcd's writes would wait for seconds.
write_back() {
  while sleep 0.2 && kill -0 "$$"; do
    sync --data "$work"/* || true
  done
}

# give_way: gives this program a low priority for processor and disk, also when an operator runs it by hand. GOMAXPROCS limits etcd's tools and
# restic to one processor, as the priority has no effect on etcd's pod: the kernel schedules pods apart from the host's services.
give_way() {
  renice -n 10 -p $$ >/dev/null
  ionice -c idle -p $$
  export GOMAXPROCS=1
}

# fail SENTENCE: ends with an error for the operator; `ha` prints the sentence of a program with this exit code.
fail() {
  echo "$HOST: $1" >&2
  exit 70
}

take() {
  local code=0
  # In a subshell, so that the keys are sent even if the snapshot fails. The snapshot comes first, as it needs no remote store.
  if [ "$SNAPSHOTS" = yes ]; then
    take_snapshot &
    wait $! || code=$?
  fi
  [ -z "$KEY_FILES" ] || [ -z "$STORE" ] || send_keys
  return "$code"
}

take_snapshot() {
  local now=$EPOCHSECONDS name file facts database=/var/lib/etcd/member/snap/db
  name=$(date -u -d "@$now" +%Y%m%dT%H%M%SZ)-$HOST
  file=$work/$name.db
  [ -e "$database" ] || fail "there is no data of etcd on this host. Next: ha etcd status"
  forget_restore
  # Before await_member: a full disk stops the member, and deleting old snapshots can free it.
  make_room $(($(stat -c %s "$database") / 1048576 + 1))
  await_member
  etcd_ctl snapshot save "$file" >/dev/null 2>"$work/error" || fail "no snapshot: $(tail -n 1 "$work/error")"
  snapshot_whole "$file" || fail "the snapshot was cut off on its way from etcd"
  facts=$(facts_of "$name" "$(date -u -d "@$now" +%FT%TZ)" "$file")
  # An empty snapshot, after all members lost their data and began anew, would be the newest one, and `ha restore` would take it.
  [ "$(jq .keys <<<"$facts")" != 0 ] || fail "etcd holds no object: nothing is saved"
  # The facts come last: a snapshot without them is not listed.
  mv "$file" "$FOLDER/$name.db"
  printf '%s\n' "$facts" >"$work/facts"
  mv "$work/facts" "$FOLDER/$name.json"
  keep_within "$LOCAL_MIB"
  touch "$FOLDER/.taken"
  write_metrics
  if [ -n "$STORE" ]; then
    echo "$HOST: took $name" >&2
    send "$name" "$facts"
    touch "$FOLDER/.stored"
    write_metrics
  fi
  echo "$name"
}

# etcd_ctl ARGS...: etcdctl on this host's member.
etcd_ctl() {
  # shellcheck disable=SC1091
  (set -a && . /etc/etcd/etcdctl.env && exec etcdctl --command-timeout=600s "$@")
}

# await_member: waits until the member has a quorum, as a member that is cut off from its peers has old data. A missed backup runs while the
# host boots, when the member may still be starting.
await_member() {
  local end=$((SECONDS + 300))
  until etcd_ctl --command-timeout=10s get "" --from-key --limit 1 --keys-only >/dev/null 2>"$work/error"; do
    [ "$SECONDS" -lt "$end" ] || fail "the etcd member does not answer, or has no quorum: $(tail -n 1 "$work/error"). Next: ha etcd status"
    echo "$HOST: waiting for the etcd member" >&2
    sleep 10
  done
}

# facts_of NAME TIME FILE: prints the facts of a snapshot as JSON, with which `verify` compares its copy. `keys`: number of keys without deleted
# ones; null if etcd has compacted the snapshot's revision already.
facts_of() {
  local status keys
  status=$(etcdutl snapshot status "$3" -w json 2>"$work/error") || fail "the snapshot can't be read: $(tail -n 1 "$work/error")"
  keys=$(etcd_ctl get "" --prefix --count-only --consistency=s --rev="$(jq .revision <<<"$status")" -w fields 2>/dev/null |
    sed -n 's/^"Count" : //p') || true
  jq -c --arg name "$1" --arg time "$2" --arg member "$HOST" --arg cluster "$(cat "$CLUSTER")" --argjson keys "${keys:-null}" \
    '{$name, $time, $member, $cluster, revision, $keys, size: .totalSize, hash, version}' <<<"$status"
}

# send NAME FACTS: copies a snapshot to the remote store, with its facts as tags, so that `list` need not download files.
send() {
  local tags
  tags=$(jq -r 'to_entries | map("\(.key)=\(.value)") | join(",")' <<<"$2")
  restic_on etcd backup --quiet --host "$HOST" --tag "etcd,$tags" "$FOLDER/$1.db"
}

send_keys() {
  # shellcheck disable=SC2086
  restic_on keys backup --quiet --host "$HOST" --tag "keys,cluster=$(cat "$CLUSTER")" $KEY_FILES
  touch "$FOLDER/.keys"
  write_metrics
}

list() {
  local complete=true
  local_snapshots >"$work/here"
  echo '[]' >"$work/far"
  if [ -n "$STORE" ] && [ "$SNAPSHOTS" = yes ]; then
    # A restore from this host's own snapshots needs this list too, and must not wait long for a remote store that is down.
    if (limit=30 copies >"$work/known"); then mv "$work/known" "$work/far"; else complete=false; fi
  fi
  merged "$work/here" "$work/far" | jq -c "{complete: $complete, snapshots: .}"
}

newest() {
  # `up` waits for this.
  limit=${1:-120} copies | jq -r 'max_by(.time) | .name // empty'
}

# newest_copy: prints the newest copy in the remote store, in the format of `copies`; nothing if there is none.
newest_copy() {
  copies | jq -c 'max_by(.time) // empty'
}

# copies: prints this cluster's snapshots in the remote store as a JSON array, with restic's id and path of each.
copies() {
  restic_with etcd --no-lock snapshots --json --tag etcd >"$work/copies" 2>"$work/error" || {
    no_store || fail "$(refusal)"
    echo '[]' >"$work/copies"
  }
  jq --arg cluster "$(cat "$CLUSTER")" 'map({id, path: .paths[0], where: ["store"]} + (
    .tags | map(select(contains("=")) | capture("(?<key>[^=]*)=(?<value>.*)")) | from_entries
    | (.revision, .keys, .size, .hash) |= fromjson)) | map(select(.cluster == $cluster))' "$work/copies"
}

fetch() {
  local copy file=$FOLDER/$1.db
  if [ ! -e "$FOLDER/$1.json" ]; then
    copy=$(copies | jq -c --arg name "$1" 'map(select(.name == $name)) | first // empty')
    [ -n "$copy" ] || fail "there is no snapshot $1; see: ${0##*/} list"
    [ "$(free_mib)" -gt "$(jq '.size / 1048576 | ceil' <<<"$copy")" ] || fail "no room in $FOLDER for the copy $1. Next: df -h $FOLDER"
    bring "$copy" "$file"
    jq -c 'del(.id, .path, .where)' <<<"$copy" >"$work/facts"
    mv "$work/facts" "$FOLDER/$1.json"
  fi
  echo "$file"
}

# bring COPY FILE: downloads a copy from the remote store. COPY: an element of `copies`.
bring() {
  restic_with etcd --no-lock dump "$(jq -r .id <<<"$1")" "$(jq -r .path <<<"$1")" >"$work/copy" 2>"$work/error" || fail "$(refusal)"
  snapshot_whole "$work/copy" || fail "the copy $(jq -r .name <<<"$1") comes back damaged"
  mv "$work/copy" "$2"
}

verify() {
  # Copies of an earlier cluster stay. Days without a copy don't count, so the first copy after a long outage does not end all older ones.
  local rule=(--quiet --prune --tag "cluster=$(cat "$CLUSTER")" --group-by '' --keep-within "${KEEP_DAYS}d" --keep-daily "$KEEP_DAYS")
  [ -n "$STORE" ] || return 0
  [ "$SNAPSHOTS" != yes ] || verify_newest
  # Reached only if the newest copy is good; otherwise old copies are kept.
  [ "$SNAPSHOTS" != yes ] || restic_on etcd forget "${rule[@]}"
  [ -z "$KEY_FILES" ] || restic_on keys forget "${rule[@]}"
}

verify_newest() {
  local copy file=$work/copy.db found
  copy=$(newest_copy)
  [ -n "$copy" ] || fail "the remote store holds no snapshot yet"
  # Room for the copy, and for the temporary etcd with the same data and a log of 64 MB.
  make_room "$(jq '.size / 524288 + 64 | ceil' <<<"$copy")"
  bring "$copy" "$file"
  found=$(scratch_facts "$file")
  jq -en --argjson was "$copy" --argjson found "$found" \
    '$found.hash == $was.hash and $found.revision == $was.revision and ($was.keys == null or $found.keys == $was.keys)' >/dev/null ||
    fail "the copy $(jq -r .name <<<"$copy") differs from what was saved: expected $(jq -c '{revision, keys, hash}' <<<"$copy"), found $found"
  touch "$FOLDER/.verified"
  write_metrics
  echo "$(jq -r .name <<<"$copy") is verified: $found"
}

# scratch_facts FILE: prints the snapshot's hash and revision, and the number of keys of a temporary etcd that starts from it.
scratch_facts() {
  local status keys
  status=$(etcdutl snapshot status "$1" -w json 2>"$work/error") || fail "the copy can't be read: $(tail -n 1 "$work/error")"
  etcdutl snapshot restore "$1" --data-dir "$work/scratch" >/dev/null 2>"$work/error" || fail "the copy can't be restored: $(tail -n 1 "$work/error")"
  # In a network namespace of its own, where its ports are free and no other program reaches it.
  keys=$(unshare --net "$0" count-keys "$work/scratch" 2>"$work/error") || fail "no etcd starts from the copy: $(tail -n 1 "$work/error")"
  jq -c --argjson keys "$keys" '{revision, $keys, hash}' <<<"$status"
}

# count_keys FOLDER: starts an etcd on restored data and prints how many keys it has.
count_keys() {
  local endpoint=http://127.0.0.1:2379 server
  ip link set lo up
  etcd --data-dir "$1" --listen-client-urls "$endpoint" --advertise-client-urls "$endpoint" \
    --listen-peer-urls http://127.0.0.1:2380 --log-level error >&2 9>&- &
  server=$!
  # shellcheck disable=SC2064
  trap "kill $server; wait $server || true" EXIT
  # An operator who uses etcdctl by hand may have the member's settings in the environment.
  unset "${!ETCDCTL_@}"
  etcdctl --endpoints "$endpoint" --dial-timeout 60s --command-timeout 300s get "" --prefix --count-only -w fields |
    sed -n 's/^"Count" : //p'
}

# write_metrics: writes the time of each step's last success for Prometheus; 0 if it has never succeeded.
write_metrics() {
  local new part
  mkdir -p "${TEXTFILE%/*}"
  new=$(mktemp "${TEXTFILE%/*}/.etcd-backup.XXXXXX")
  {
    echo "ha_kubernetes_etcd_backup_interval_seconds $((EVERY_MINUTES * 60))"
    for part in $(steps); do
      echo "ha_kubernetes_etcd_backup_${part}_timestamp_seconds $(stat -c %Y "$FOLDER/.$part" 2>/dev/null || echo 0)"
    done
  } >"$new"
  chmod 0644 "$new"
  mv -f "$new" "$TEXTFILE"
}

# steps: prints the names of the backup's steps on this host.
steps() {
  [ "$SNAPSHOTS" != yes ] || echo taken
  [ "$SNAPSHOTS" != yes ] || [ -z "$STORE" ] || echo stored verified
  [ -z "$KEY_FILES" ] || [ -z "$STORE" ] || echo keys
}

main "$@"
