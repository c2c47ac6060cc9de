#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Checks before the first change of a host. Each ends with an error if the host does not fit; preflight_swap also switches swap off.

# preflight_system: the distribution is supported, the CPU is that of the config, and no other cluster has the host.
preflight_system() {
  known_distribution
  [ "$(uname -m)" = "$MACHINE" ] || die "the CPU is $(uname -m), the config says $MACHINE" \
    "'architecture' in the config is wrong" "set architecture to what all hosts have"
  [ ! -e "$STATE_DIR/cluster" ] || die "this host belongs to another cluster" \
    "the state of that cluster's stack is lost, or another stack has this host" \
    "if this stack is to go on with that cluster: ha adopt; if it may go: rm $STATE_DIR/cluster on the host"
  preflight_programs curl openssl tar ip ss
  [ -d /run/systemd/system ] || die "systemd does not run" "the host is a plain container" "use a host that systemd boots"
}

# preflight_programs NAME...: the programs that the scripts need are installed.
preflight_programs() {
  local name missing=()
  for name in "$@"; do
    command -v "$name" >/dev/null || missing+=("$name")
  done
  [ "${#missing[@]}" -eq 0 ] || die "the programs ${missing[*]} are missing" "a minimal installation" \
    "on the host: apt-get install curl openssl tar iproute2"
}

# preflight_services NAME...: none of these services runs. One that does was installed by others, and the build would replace it.
preflight_services() {
  local name
  for name in "$@"; do
    ! systemctl is-active --quiet "$name" || die "the service $name runs already" \
      "the host has a container runtime or a cluster that ha-kubernetes did not install" \
      "take it off the host (its containers end), for example: apt-get purge docker.io docker-ce containerd containerd.io"
  done
}

# preflight_clock URL: this host's clock differs by at most 30 s from that of the artifact server, by its Date header. k0sctl has the same limit.
preflight_clock() {
  local theirs skew
  theirs=$(curl -sSI --max-time 10 "$1" | tr -d '\r' | sed -n 's/^[Dd]ate: //p') || true
  [ -n "$theirs" ] || return 0
  skew=$(($(date +%s) - $(date -d "$theirs" +%s)))
  [ "${skew#-}" -le 30 ] || die "the clock is ${skew}s off (against $1)" "no time synchronisation runs" \
    "install chrony or systemd-timesyncd, check with: timedatectl"
}

# preflight_swap: switches swap off, as the kubelet refuses to run with it. In a container that is not possible.
preflight_swap() {
  [ -z "$(swapon --show --noheadings)" ] || swapoff -a 2>/dev/null || true
  [ -z "$(swapon --show --noheadings)" ] || die "swap is on: $(swapon --show=NAME --noheadings | tr '\n' ' ')" \
    "swapoff -a failed (a container, or too little memory)" "switch it off on the host or its hypervisor"
}

# preflight_ports PORT...: no process listens on these ports.
preflight_ports() {
  local port listeners owner
  for port in "$@"; do
    # The cluster's own HAProxy may listen on the VIP already.
    listeners=$(ss -Hltnp "sport = :$port" | awk -v vip="${ENDPOINT:-}" '$4 != vip')
    owner=$(sed -n 's/.*users:(("\([^"]*\)".*/\1/p' <<<"$listeners" | head -n 1)
    [ -z "$listeners" ] || die "port $port is in use by ${owner:-another process}" \
      "another service, or a cluster built by other means" "stop it; see: ss -ltnp 'sport = :$port'"
  done
}

# preflight_disk FOLDER MIB: the folder's disk has that much free space.
preflight_disk() {
  local free
  mkdir -p "$1"
  free=$(($(stat -f -c '%a * %S / 1048576' "$1")))
  [ "$free" -ge "$2" ] || die "$1 has $free MiB free, $2 MiB are needed" "the disk is full or too small" \
    "make room or mount a larger disk there; see: df -h $1"
}

# preflight_etcd: free ports, free space and a fast disk for a member of etcd, and no data of an earlier member. Other files in the data
# folder are accepted, as ext4 makes "lost+found" on a disk of its own.
preflight_etcd() {
  local data=/var/lib/etcd
  preflight_ports 2379 2380 2381
  preflight_disk "$data" 1024
  [ ! -d "$data/member" ] || die "$data/member exists already" \
    "the host was a member of etcd before" "if that data may go: rm -rf $data/member, then pulumi up again"
  preflight_fsync "$data" "$ETCD_FSYNC_P99_MS"
}

# preflight_fsync FOLDER MS: 99 of 100 small writes with fsync, as in etcd's write-ahead log, take at most that long.
# https://etcd.io/docs/v3.6/op-guide/hardware/#disks
preflight_fsync() {
  local i from file="$1/.latency" p99
  p99=$(for ((i = 0; i < 100; i++)); do
    from=${EPOCHREALTIME/./}
    head -c 2300 /dev/zero >>"$file"
    sync --data "$file"
    echo $((${EPOCHREALTIME/./} - from))
  done | sort -n | tail -n 2 | head -n 1)
  rm -f "$file"
  echo "fsync p99: $p99 us"
  [ "$p99" -le $(($2 * 1000)) ] || die "an fsync on $1 takes $((p99 / 1000)) ms (p99)" \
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

# first_time: true until `claim` has run on this host for this cluster. Parameter `cluster`: the cluster's id.
first_time() {
  [ "$(cat "$STATE_DIR/cluster" 2>/dev/null)" != "${param[cluster]}" ]
}

# claim: notes that this host belongs to this cluster. Later runs skip the preflight checks, which the cluster's own services would fail.
claim() {
  printf '%s\n' "${param[cluster]}" | put_file "$STATE_DIR/cluster" 0644
}
