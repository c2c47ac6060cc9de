#!/usr/bin/env bash
# shellcheck disable=SC2154
# Builds the lab's cluster as a very good operator would build it once: by one parallel script over ssh.
#   by-hand.sh FOLDER BUNDLE_URL KUBECTL
# FOLDER was written by render.ts: the hosts' config files, without any key, and an inventory of the hosts.
# Prints a line for each step: its name, start and end in milliseconds. README.md tells what the script leaves out, and why.
set -euo pipefail

readonly folder=$1 base=$2 kubectl=$3 began=${EPOCHREALTIME/./}
here=$(cd "${BASH_SOURCE[0]%/*}" && pwd)
readonly here pki=$folder/pki hosts=$folder/hosts
# shellcheck source=/dev/null
. "$folder/inventory"
# shellcheck source=bench/by-hand/pki.sh
. "$here/pki.sh"
# ssh's control sockets lie here: their path may have at most 108 characters.
state=$(mktemp -d)
readonly state

# step NAME COMMAND...: runs the command and prints its times. Jobs that `await` the step continue after it; if it fails, all jobs end.
step() {
  local from=${EPOCHREALTIME/./}
  # In the background, because `set -e` has no effect on a command within a condition.
  "${@:2}" &
  wait "$!" || {
    : >"$state/failed"
    echo "by-hand: $1 failed" >&2
    exit 1
  }
  printf '%s\t%d\t%d\n' "$1" $(((from - began) / 1000)) $(((${EPOCHREALTIME/./} - began) / 1000))
  : >"$state/done-$1"
}

# await NAME...: waits until these steps have ended.
await() {
  local name
  for name in "$@"; do
    until [ -e "$state/done-$name" ]; do
      [ ! -e "$state/failed" ] || exit 1
      sleep 0.05
    done
  done
}

on() {
  ssh -F "$folder/ssh_config" -o ControlPath="$state/%n" "$@"
}

# deliver HOST COMMAND...: copies the host's files to it and runs the command there, by one connection.
deliver() {
  (cd "$hosts/$1" && find . -type f -printf '%P\n' | tar -c --owner=0 --group=0 --numeric-owner -T -) |
    on "$1" "tar -x --no-overwrite-dir -C / && ${*:2}"
}

etcd_health() {
  local host
  for host in "${etcds[@]}"; do
    until curl -fsS --max-time 2 --cacert "$pki/etcd-ca.crt" --cert "$pki/admin.crt" --key "$pki/admin.key" \
      "https://${address[$host]}:2379/health" 2>/dev/null | grep -q '"health":"true"'; do sleep 0.1; done
  done
}

first_master() {
  step "$1-prepare" deliver "$1" bash /root/by-hand/node.sh "$base" prepare
  await etcd-health "${loadbalancers[@]/%/-install}"
  step "$1-init" on "$1" bash /root/by-hand/node.sh "$base" init
}

node() {
  step "$1-prepare" deliver "$1" bash /root/by-hand/node.sh "$base" prepare "${2:-}"
  await "${masters[0]}-init"
  step "$1-join" on "$1" bash /root/by-hand/node.sh "$base" join
}

etcd_cluster() {
  await "${etcds[@]/%/-install}"
  step etcd-health etcd_health
}

# The package's checks need Node.js, so they run on this machine, as in `pulumi up`.
check() {
  on "${masters[0]}" bash /root/by-hand/node.sh "$base" hand_over >"$state/admin.conf"
  PATH=${kubectl%/*}:$PATH bash "$here/../../components/resources/checks/scripts/checks.sh" "$state/admin.conf" "${checks[@]}" \
    etcd_ca="$pki/etcd-ca.crt" etcd_cert="$pki/admin.crt" etcd_key="$pki/admin.key"
}

finish() {
  local host
  # shellcheck disable=SC2046
  kill $(jobs -p) 2>/dev/null || true
  for host in "${!address[@]}"; do
    on -O exit "$host" 2>/dev/null || true
  done
  rm -rf "$state"
}

main() {
  local host job
  trap finish EXIT
  trap 'exit 130' INT TERM
  step pki make_pki
  for host in "${etcds[@]}"; do step "$host-install" deliver "$host" bash /root/by-hand/etcd.sh "$base" & done
  for host in "${loadbalancers[@]}"; do step "$host-install" deliver "$host" bash /root/by-hand/loadbalancer.sh & done
  etcd_cluster &
  first_master "${masters[0]}" &
  for host in "${masters[@]:1}"; do node "$host" admin & done
  for host in "${workers[@]}"; do node "$host" & done
  for job in $(jobs -p); do wait "$job"; done
  step check check
}

main
