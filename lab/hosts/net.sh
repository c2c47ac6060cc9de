#!/usr/bin/env bash
# The lab's network: a namespace with one bridge and no connection to other networks.
# Usage: LAB_DIR=… LAB_ID=… net.sh up|down
set -euo pipefail
# shellcheck source=lab/hosts/env.sh
. "$(dirname "${BASH_SOURCE[0]}")/env.sh"

up() {
  in_net true 2>/dev/null || {
    # Left by an interrupted run: a name without a namespace.
    rm -f "/run/netns/$netns"
    ip netns add "$netns"
  }
  in_net ip link set lo up
  in_net ip link show "$bridge" >/dev/null 2>&1 || in_net ip link add "$bridge" type bridge mcast_snooping 0
  # Without an address of its own the bridge takes a host's, and changes it when that host ends.
  in_net ip link set "$bridge" address 02:00:00:00:00:01
  in_net ip address replace "$gateway" dev "$bridge"
  in_net ip link set "$bridge" up
  # Finds a booting host within 0.1 s instead of 1 s.
  in_net sysctl -qw "net.ipv4.neigh.$bridge.retrans_time_ms=100"
  # Packets to other networks are rejected at once, so that hosts don't wait for a timeout.
  in_net ip route replace unreachable default
  in_net sysctl -qw net.ipv4.ip_forward=1 net.ipv4.icmp_ratelimit=0 net.bridge.bridge-nf-call-iptables=0
  # sshd sends small packets one by one. Without quickack each login waits 40 ms for the machine's delayed acknowledgement.
  local route
  route="$(in_net ip route show dev "$bridge" proto kernel)"
  # `ip route show` adds "linkdown" while the bridge has no host, which `ip route change` does not take.
  route="${route%% quickack*}"
  route="${route%% linkdown*}"
  # shellcheck disable=SC2086 # split into the command's arguments
  in_net ip route change $route dev "$bridge" proto kernel quickack 1
}

# Prints the processes in the namespace, except this script and its callers.
inside() {
  local pid id inode family=" " self=$BASHPID
  while ((self > 1)); do
    family+="$self "
    self="$(awk '/^PPid:/ { print $2 }' "/proc/$self/status")"
  done
  id="$(stat -Lc %i "/run/netns/$netns")"
  # One stat for all processes, of which a machine with a lab has many hundreds. It fails for those that have just ended.
  { stat -Lc '%i %n' /proc/[0-9]*/ns/net 2>/dev/null || true; } | while IFS=' /' read -r inode _ pid _; do
    [[ $inode != "$id" || $family == *" $pid "* ]] || printf '%s\n' "$pid"
  done
}

down() {
  [[ -e /run/netns/$netns ]] || return 0
  local pids signal=TERM
  for _ in {1..30}; do
    mapfile -t pids < <(inside)
    ((${#pids[@]})) || break
    kill -s "$signal" "${pids[@]}" 2>/dev/null || true
    signal=KILL
    sleep 1
  done
  mapfile -t pids < <(inside)
  ((${#pids[@]} == 0)) || die "processes ${pids[*]} in $netns do not end"
  in_net ip link delete "$bridge" 2>/dev/null || true
  ip netns delete "$netns"
}

case "${1:-}" in
up | down) "$1" ;;
*) die 'usage: net.sh up|down' ;;
esac
