#!/usr/bin/env bash
set -euo pipefail

# What a drill runs on hosts. Each function lasts only while `ha` sends signs of life, and at most for the seconds of its first argument.
# It reports by lines on standard error.

readonly TABLE=ha_kubernetes_drill

# held SECONDS: returns when `ha` ends, has been silent for 30 s, or after that time.
held() {
  local end=$((SECONDS + $1))
  echo begun >&2
  while [ "$SECONDS" -lt "$end" ] && read -r -t 30 _; do :; done
}

# cut_off SECONDS ADDRESS VIP all|vrrp SSH_PORTS: drops packets on the interface that has the address; ssh passes.
# VIP is empty on a host that is no load balancer.
# The rules hold only while the interface is in a set, from which the kernel itself takes it after that time: this shell may be killed.
cut_off() {
  local interface set rules arp=""
  interface=$(ip -o address show to "$2" | awk '{ print $2; exit }')
  set="set cut { type ifname; flags timeout; elements = { \"$interface\" timeout $1s }; }"
  rules="ip protocol 112 drop"
  if [ "$4" = all ]; then
    rules="tcp sport { $5 } accept; tcp dport { $5 } accept; drop"
    # A load balancer that hears no other one takes the VIP, and its gratuitous ARP would draw all clients to it. Keepalived sends that by a
    # packet socket, which only the hook egress sees (Linux 5.16). The sender's address is at bit 224 of the frame.
    # shellcheck disable=SC2086
    [ -z "$3" ] || arp="table netdev $TABLE {
      $set
      chain outgoing {
        type filter hook egress device \"$interface\" priority 0
        oifname @cut @ll,96,16 0x0806 @ll,224,32 $(printf '0x%02x%02x%02x%02x' ${3//./ }) drop
      }
    }"
  fi
  reconnect
  trap reconnect EXIT
  nft -f - <<RULES
table ip $TABLE {
  $set
  chain fault { $rules; }
  chain incoming { type filter hook prerouting priority -500; iifname @cut jump fault; }
  chain outgoing { type filter hook postrouting priority 500; oifname @cut jump fault; }
}
$arp
RULES
  held "$1"
}

reconnect() {
  printf 'table %s\ndelete table %s\n' "ip $TABLE" "ip $TABLE" "netdev $TABLE" "netdev $TABLE" | nft -f -
}

# delete_afterwards SECONDS NAMESPACE: also if `ha` is killed. It repeats the request, as the API may just be failing over.
delete_afterwards() {
  namespace=$2
  trap 'for _ in {1..20}; do admin delete namespace "$namespace" --ignore-not-found --wait=false &>/dev/null && break; sleep 3; done' EXIT
  held "$1"
}

admin() {
  timeout 20 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@"
}

# follow SECONDS FUNCTION ARGUMENT...: runs one of the functions below, in a process group that ends with this shell.
follow() {
  set -m
  "${@:2}" </dev/null >&2 &
  set +m
  # shellcheck disable=SC2064
  trap "kill -- -$! 2>/dev/null" EXIT
  held "$1"
}

# vip VIP: prints yes or no, now and whenever this host gets or loses the address.
vip() {
  # The monitor starts first, so that no change is missed.
  ip -o monitor address | {
    line=" $1/"
    while [[ $line != *" $1/"* ]] || if [ -n "$(ip -o address show to "$1")" ]; then echo yes; else echo no; fi; do
      read -r line || break
    done
  }
}

# leader ADDRESS: prints the id of the leader that this host's etcd member knows; 0 for none.
leader() {
  local status
  # shellcheck disable=SC1091
  . /etc/etcd/etcdctl.env
  while sleep 0.25; do
    status=$(curl -fs --max-time 2 --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" --data '{}' \
      "https://$1:2379/v3/maintenance/status") || continue
    if [[ $status =~ \"leader\":\ *\"([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi
  done
}

# requests URL PAUSE TIMEOUT: prints the status and the seconds of each request. Each has a new connection, and none waits for another.
requests() {
  local count=$RANDOM port
  while sleep "$2" && kill -0 $$; do
    # The kernel may choose the port of a failed request again, whose conntrack entry leads to the dead pod for two more minutes.
    port=$((61000 + count++ % 4000))
    curl -s -o /dev/null --max-time "$3" --local-port "$port-$((port + 20))" -w '%{http_code} %{time_total}\n' "$1" &
  done
}

# alert NAMESPACE POD QUERY: prints whether the query has a result. It asks from within Prometheus' pod, as a network policy refuses other clients.
alert() {
  local found
  while :; do
    if found=$(admin -n "$1" exec "$2" -- promtool query instant http://localhost:9090 "$3" 2>/dev/null); then
      case $found in *'"firing"'*) echo firing ;; *'"pending"'*) echo pending ;; *) echo quiet ;; esac
    fi
    sleep 4
  done
}
