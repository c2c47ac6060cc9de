#!/bin/sh
# Check of Keepalived: succeeds while HAProxy answers and knows a living API server. Without that the host gives up the VIP. It also closes the
# connections to API servers that have failed.
# With the VIP as its argument it also fails while this host must not take the VIP; see `may_take`.
set -eu
run=${HA_KUBERNETES_RUN:-/run/ha-kubernetes}
started=$run/keepalived-started

haproxy_ask() {
  echo "$1" | timeout 0.7 socat -t 0.7 - "UNIX-CONNECT:$run/haproxy.sock"
}

# read_servers: sets `answer` to the state of the API servers. Asks a second time, as HAProxy may miss one request during a reload or on a busy host.
read_servers() {
  question='show stat apiservers 4 -1'
  answer=$(haproxy_ask "$question" | grep .) || { sleep 0.3 && answer=$(haproxy_ask "$question" | grep .); }
}

# live: succeeds if an API server is up, or has been down for less than a minute and only takes too long for its checks, as overloaded ones do (L6TOUT,
# L7TOUT), or passes them again (L7OK). A server that HAProxy has not checked yet (INI) does not count, although HAProxy reports it as UP. NOLB is one
# that is about to end: without another one, a move of the VIP would not help.
# A control plane node that reaches only a minority of them is probably cut off: the kernel of a busy host still takes or refuses connections. If its
# own API server then fails a check of /readyz, that lacks etcd's quorum, and does not count.
# Closes the connections to servers that have failed. HAProxy's `on-marked-down shutdown-sessions` would also close those to overloaded ones, whose
# clients would then overload the others.
live() {
  state=$(echo "$answer" | awk -F, '
    NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i; next }
    { check = $column["check_status"]; servers++ }
    check ~ /INI/ { next }
    $column["status"] ~ /^(UP|NOLB)/ || ($column["status"] ~ /^DOWN/ && check ~ /L[67]TOUT|L7OK/ && $column["lastchg"] < 60) {
      if (check ~ /L7TOUT|L7STS/) unready[$column["addr"]]; else living++
      next
    }
    $column["status"] !~ /^DOWN/ { next }
    check ~ /L4TOUT|L4CON|SOCKERR/ && $0 !~ /refused|reset/ { silent++ }
    $column["scur"] > 0 { commands = commands ";shutdown sessions server apiservers/" $column["svname"] }
    END {
      for (address in unready) {
        sub(/:.*/, "", address)
        if (2 * silent > servers && system("ip -o address show to " address " | grep -q .") == 0) cut_off = 1
        else slow++
      }
      if (living || (slow && !cut_off)) state = "live"
      print state commands
    }')
  case $state in *';'*) haproxy_ask "${state#*;}" >/dev/null || true ;; esac
  [ "${state%%;*}" = live ]
}

# may_take VIP: false while another machine has the VIP, and its VRRP messages don't arrive here: Keepalived would take the VIP too. That machine
# is a load balancer that has left the config and is not wiped yet, or, on a host that was removed while it was switched off, the new pair.
may_take() {
  # Any packet makes the kernel look up the address by ARP.
  ip -4 neighbour flush to "$1"
  echo | socat -u - "UDP4-SENDTO:$1:9" || true
  sleep 0.2
  if ip -4 neighbour show to "$1" | grep -q lladdr; then
    echo "another host has the VIP" >"$started"
    timeout 1 socat -u IP4-RECVFROM:112 - | grep -q .
  else
    # If the owner has just failed, its peer takes the VIP within a second or, where an API server has to return first, some seconds.
    [ ! -s "$started" ] || [ -z "$(find "$started" -newermt '10 seconds ago')" ]
  fi
}

# Keepalived does not follow an interface that is renamed while it runs, but goes on with this check.
[ -z "${1:-}" ] || "${0%/*}/api-interface" reload 2>/dev/null || true
read_servers
# Right after a reload HAProxy has checked no server yet. Without this second of patience a reload could move the VIP.
tries=5
until live; do
  tries=$((tries - 1))
  if [ "$tries" -eq 0 ] || ! echo "$answer" | grep -q INI; then
    # The other hosts can't have the VIP either now, so the 10 s of may_take begin when an API server returns.
    [ ! -s "$started" ] || touch "$started"
    exit 1
  fi
  sleep 0.2
  read_servers
done
# Only after a start of Keepalived, which creates this file: later its own state tells whether another host has the VIP.
if [ -n "${1:-}" ] && [ -e "$started" ]; then
  may_take "$1"
  rm -f "$started"
fi
