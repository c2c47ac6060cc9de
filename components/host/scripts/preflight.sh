#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Checks before the first change of a host. They change nothing, as `ha check` runs them too, and report by `problem`.

# Number of problems that `preflight` has found so far; empty outside of it.
problems=""

# preflight CHECK...: runs a role's checks, and ends with an error that lists all problems if there are any.
preflight() {
  problems=0
  "$@"
  [ "$problems" -eq 0 ] || exit "$EXPLAINED"
  problems=""
}

# problem SEEN CAUSE NEXT: like `die`, but within `preflight` the checks go on.
problem() {
  go_on_after die "$@"
}

# go_on_after COMMAND...: runs a command that may call `die`. Within `preflight` its error is one problem of several.
go_on_after() {
  if [ -z "$problems" ]; then
    "$@"
  elif ! ("$@"); then
    problems=$((problems + 1))
  fi
}

# preflight_system: the distribution is supported, the CPU is that of the config, and no other cluster has the host.
preflight_system() {
  # All further problems would be that cluster's services and files.
  [ ! -e "$STATE_DIR/cluster" ] || die "this host belongs to another cluster" \
    "the state of that cluster's stack is lost, or another stack has this host" \
    "if this stack is to go on with that cluster: ha adopt; if it may go: rm $STATE_DIR/cluster on the host"
  go_on_after known_distribution
  [ "$(uname -m)" = "$MACHINE" ] || problem "the CPU is $(uname -m), the config says $MACHINE" \
    "'architecture' in the config is wrong" "set architecture to what all hosts have"
  preflight_programs curl openssl tar ip ss
  [ -d /run/systemd/system ] || problem "systemd does not run" "the host is a plain container" "use a host that systemd boots"
}

# preflight_programs NAME...: the programs that the scripts need are installed.
preflight_programs() {
  local name missing=()
  for name in "$@"; do
    command -v "$name" >/dev/null || missing+=("$name")
  done
  [ "${#missing[@]}" -eq 0 ] || problem "the commands ${missing[*]} are missing" "a minimal installation" \
    "on the host: apt-get install curl openssl tar iproute2"
}

# preflight_address: an interface of this host has its address, on which its services are to listen.
preflight_address() {
  local own
  # preflight_programs reports a missing `ip`.
  own=$(ip -o -4 address show scope global | awk '{ sub("/.*", "", $4); print $4 }' | xargs) || return 0
  [[ " $own " == *" ${param[address]} "* ]] || problem "no interface has the address ${param[address]}" \
    "ssh reaches the host through NAT or a floating address" \
    "set the host's address to one of its own (${own:-none}), and its ssh.address to the one that ssh reaches"
}

# preflight_clock URL: this host's clock differs by at most 30 s from that of the artifact server, by its Date header. k0sctl has the same limit.
preflight_clock() {
  local theirs skew
  # The check of all hosts sends no secrets, so it has no way through the config's proxy.
  [ -n "$secrets" ] || ! embedded proxy >/dev/null || return 0
  theirs=$(outbound curl -sSI --suppress-connect-headers --max-time 5 "$1" | tr -d '\r' | sed -n 's/^[Dd]ate: //p') || true
  [ -n "$theirs" ] || return 0
  skew=$(($(date +%s) - $(date -d "$theirs" +%s)))
  [ "${skew#-}" -le 30 ] || problem "the clock is ${skew}s off (against $1)" "no time synchronisation runs" \
    "install chrony or systemd-timesyncd, check with: timedatectl"
}

# preflight_disk DIRECTORY MIB: the directory's disk has that much free space.
preflight_disk() {
  local free
  free=$(free_mib "$1")
  [ "$free" -ge "$2" ] || problem "$1 has $free MiB free, $2 MiB are needed" "the disk is full or too small" \
    "make room or mount a larger disk there; see: df -h $(nearest_directory "$1")"
}

# free_mib PATH: prints the free MiB of the disk that has this path, or would have it.
free_mib() {
  echo $(($(stat -f -c '%a * %S / 1048576' "$(nearest_directory "$1")")))
}

# nearest_directory PATH: prints the directory, or the nearest one above it that exists.
nearest_directory() {
  local path=$1
  while [ -n "$path" ] && [ ! -d "$path" ]; do path=${path%/*}; done
  echo "${path:-/}"
}

# etcd_preflight: checks of a new host of external etcd.
etcd_preflight() {
  preflight_system
  preflight_address
  preflight_clock "$(first_artifact_url)"
  preflight_etcd
  preflight_exporter
}

# preflight_etcd: free ports, free space and a fast disk for a member of etcd, and no other etcd or its data.
preflight_etcd() {
  local data=/var/lib/etcd
  preflight_services etcd
  preflight_ports 2379 2380 2381
  preflight_disk "$data" 1024
  if [ -d "$data/member" ]; then
    problem "$data/member exists already" \
      "the host was an etcd member before" "if that data may go: rm -rf $data/member, then pulumi up again"
  else
    preflight_empty "$data" "another etcd has its data there, or the disk serves other purposes too"
  fi
  preflight_fsync "$data" "$ETCD_FSYNC_P99_MS"
}

# preflight_fsync DIRECTORY MS: 99 of 100 small writes with fsync, as in etcd's write-ahead log, take at most that long. The times are those that dd
# measures, without its own start, which takes longer than a write on a busy CPU.
# https://etcd.io/docs/v3.6/op-guide/hardware/#disks
preflight_fsync() {
  local i file fd p99
  if ! file=$(mktemp "$(nearest_directory "$1")/.latency.XXXXXX" 2>&1); then
    problem "$1 can't be written: $file" "the disk is read-only or full" "repair it; see: findmnt -T $(nearest_directory "$1")"
    return
  fi
  # Without a name the file is gone however the check ends.
  exec {fd}>>"$file"
  rm -f "$file"
  p99=$(for ((i = 0; i < 100; i++)); do
    # preflight_disk reports a full disk.
    dd if=/dev/zero bs=2300 count=1 conv=fdatasync >&"$fd" || true
  done 2>&1 | awk -F', ' '/ copied, / { printf "%d\n", $(NF - 1) * 1000000 }' | sort -n | tail -n 2 | sed -n 1p)
  exec {fd}>&-
  echo "fsync p99: $p99 us"
  [ "$p99" -le $(($2 * 1000)) ] || problem "an fsync on $1 takes $((p99 / 1000)) ms (p99)" \
    "a slow or shared disk" "put $1 on a local SSD; accepted are $2 ms"
}

# same_cas FILE...: ends with an error if a CA that this host trusts is not in the file of that path that the stack has sent, in $secrets. A program
# that forgets the operator's own CA gets a new one, which no other host and no client trusts.
same_cas() {
  local file sent
  for file in "$@"; do
    sent=${secrets#*"=== $file"}
    [ ! -e "$file" ] || [[ ${sent%%$'\n=== '*} == *"$(ca_line "$file")"* ]] || die "the stack has another CA than this host's $file" \
      "the program or the stack's config has lost or changed one of the operator's own CAs" "give it the CA with which the cluster was built, then pulumi up again"
  done
}

# ca_line FILE: prints a line of the first certificate in a PEM file that identifies it: the last full one, which is part of the signature.
ca_line() {
  sed '/END CERTIFICATE/q' "$1" | grep -oE '^[A-Za-z0-9+/]{64}' | tail -n 1
}

# await_certificates: waits until the certificates in $secrets are valid. They are so from the moment at which the machine that runs Pulumi has
# made them, by its clock.
await_certificates() {
  local latest ahead
  [[ $secrets == *"BEGIN CERTIFICATE"* ]] || return 0
  latest=$(sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' <<<"$secrets" | openssl storeutl -noout -text -certs /dev/stdin |
    sed -n 's/^ *Not Before: //p' | date -f - +%s | sort -n | tail -n 1) || return 0
  ahead=$((${latest:-0} - EPOCHSECONDS))
  [ "$ahead" -le 60 ] || die "a certificate for this host is valid only in $ahead s" \
    "this host's clock is behind that of the machine that runs Pulumi" "set the wrong clock, then pulumi up again; compare: date -u"
  [ "$ahead" -le 0 ] || sleep "$ahead"
}

# first_time: true until `claim` has run on this host for this cluster. Parameter `cluster`: the cluster's id.
first_time() {
  note_differs cluster "${param[cluster]}"
}

# claim: notes that this host belongs to this cluster. Later runs skip the preflight checks, which the cluster's own services would fail.
claim() {
  keep_own_paths
  printf '%s\n' "${param[cluster]}" | put_file "$STATE_DIR/cluster" 0644
}

# require_claim: ends with an error if this host was wiped after its phase `stage`, which Pulumi then does not repeat.
require_claim() {
  [ -e "$STATE_DIR/cluster" ] || die "this host was wiped, but the stack's state takes it for prepared" \
    "its entry was put back after a pulumi up that ended during the wipe" \
    "write 'lost: true' into the entry of ${param[host]} and run pulumi up; delete the entry and run pulumi up; then add it again"
}

# has_other_role: true if another role has claimed this host too; sets `other_state` to the directory with its notes.
has_other_role() {
  for other_state in /var/lib/ha-kubernetes{,-loadbalancer}; do
    [ ! -e "$other_state/cluster" ] || [ "$other_state" = "$STATE_DIR" ] || return 0
  done
  return 1
}
