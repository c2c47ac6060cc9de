#!/usr/bin/env bash
set -euo pipefail

# Preflight checks that find other tenants of what a role needs: services, ports and data directories.

# preflight_services NAME...: none of these services runs or starts at boot. One that does was installed by others, and the build would replace it.
preflight_services() {
  local name state
  while read -r name state; do
    problem "the service $name $state" "the host has a container runtime or a cluster that ha-kubernetes did not install" \
      "take another host; or, if it may go (its containers end): systemctl disable --now $name"
  done < <(services_in_use "$@")
}

# services_in_use NAME...: prints "NAME runs already" or "NAME starts at boot" for each of these services that does.
services_in_use() {
  # Without systemd there are none, and preflight_system says so.
  { systemctl show -p Id -p ActiveState -p UnitFileState "$@" || true; } | awk -v RS= '
    { name = $0; sub(/^(.*\n)?Id=/, "", name); sub(/(\.service)?(\n.*)?$/, "", name) }
    /ActiveState=(active|activating|reloading)/ { print name, "runs already"; next }
    /UnitFileState=enabled/ { print name, "starts at boot" }'
}

# preflight_ports PORT...: no process listens on these ports.
preflight_ports() {
  local port users any
  # All ports at once first, as each call of `ss` walks through all sockets.
  printf -v any ' or sport = :%s' "$@"
  [ -n "$(ss -Hltn "${any# or }")" ] || return 0
  for port in "$@"; do
    users=$(port_users "$port")
    [ -z "$users" ] || problem "port $port is in use by $users" \
      "another service, or a cluster built by other means" "stop it; see: ss -ltnp 'sport = :$port'"
  done
}

# port_users PORT: prints the programs that listen on a TCP port.
port_users() {
  # shellcheck disable=SC2034
  local users other_state ours='^$'
  # preflight_programs reports a missing `ss`.
  users=$(ss -Hltnp "sport = :$1" | sed -E 's/.*users:\(\("([^"]*)".*/\1/; t; s/.*/another process/' | sort -u) || true
  [ -n "$users" ] || return 0
  # A node that is a load balancer too has both on the API's port, each on its own address, and one exporter for both roles.
  ! has_other_role || ours='^(haproxy|kube-apiserver|node_exporter|prometheus-node)$'
  awk -v ours="$ours" '$0 !~ ours { printf "%s%s", comma, $0; comma = ", " }' <<<"$users"
}

# preflight_empty DIRECTORY CAUSE: a directory that the role fills, and that the wipe empties, has no files. On a disk of its own ext4 makes
# "lost+found".
preflight_empty() {
  local file
  [ -d "$1" ] || return 0
  file=$(find "$1/" -name lost+found -prune -o ! -type d -print -quit)
  [ -z "$file" ] || problem "$1 has files that ha-kubernetes did not write, such as $file" "$2" "move them away, or delete them if they may go"
}
