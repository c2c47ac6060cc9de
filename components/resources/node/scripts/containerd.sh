#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# node_containerd: installs and starts containerd, with runc and the CNI plugins.
node_containerd() {
  install_tar containerd /usr/local/bin
  install_binary runc /usr/local/sbin/runc
  install_tar cni-plugins /opt/cni/bin
  containerd_config | put_file /etc/containerd/config.toml 0644
  embedded containerd.service | put_file /etc/systemd/system/containerd.service 0644
  local egress proxy=/etc/systemd/system/containerd.service.d/ha-kubernetes-proxy.conf
  if [ -e "$PROXY_FILE" ]; then
    # Not `Environment`, which shows the password to all users. With "-", as `stage` deletes the file before this one goes.
    printf '[Service]\nEnvironmentFile=-%s\n' "$PROXY_FILE" | put_file "$proxy" 0644
  else
    keep_before "$proxy"
    rm -f "$proxy"
  fi
  containerd_egress_files | mapfile -t egress
  start_unit containerd.service /etc/containerd/config.toml /etc/systemd/system/containerd.service \
    "$STATE_DIR/installed/containerd" "$STATE_DIR/installed/runc" "${egress[@]}"
}

containerd_config() {
  param[restrict_oom]=false
  may_lower_oom_scores || param[restrict_oom]=true
  filled containerd.toml
}

# containerd_egress_files: prints the paths of the config's proxy and CAs, if it has them. containerd reads both only at its start.
containerd_egress_files() {
  local file
  for file in "$PROXY_FILE" "$TRUSTED_CAS"; do
    [ ! -e "$file" ] || echo "$file"
  done
}

# may_lower_oom_scores: false on a host without CAP_SYS_RESOURCE (bit 24), such as a container.
may_lower_oom_scores() {
  local bounding
  bounding=$(awk '/^CapBnd/ { print $2 }' /proc/1/status)
  ((16#$bounding >> 24 & 1))
}

# node_registries: writes the registries' mirrors and logins, which containerd reads before each pull; those of `registries` are in $secrets.
# A hosts.toml of the operator lies beside the package's while its registry is in the config.
node_registries() {
  local name names before file directory=/etc/containerd/certs.d note=$STATE_DIR/registries
  mirror_of_all "$directory/_default/hosts.toml"
  names=$(embedded registries | cut -d ' ' -f 1) || true
  before=$(cat "$note" 2>/dev/null) || true
  [ -n "$names$before" ] || return 0
  for name in $before; do
    ! grep -qxF "$name" <<<"$names" || continue
    registry_back "$directory/$name/hosts.toml"
    # An empty directory would hide the mirror of all registries.
    rmdir "$directory/$name" 2>/dev/null || true
  done
  for name in $names; do
    file=$directory/$name/hosts.toml
    grep -qxF "$name" <<<"$before" || [ ! -e "$file" ] || cp -a "$file" "$file.before-ha-kubernetes"
  done
  printf '%s\n' "$names" | put_file "$note" 0644
  for name in $names; do
    sent_file "$directory/$name/hosts.toml" | put_file "$directory/$name/hosts.toml" 0600
  done
}

# mirror_of_all FILE: the same for artifacts.registryMirror. The file is the package's if drift.sh has a copy of it.
mirror_of_all() {
  local copy=$COPIES/${1//\//%}
  if embedded hosts.toml >/dev/null; then
    [ -e "$copy" ] || [ ! -e "$1" ] || [ "$(embedded hosts.toml)" = "$(<"$1")" ] || cp -a "$1" "$1.before-ha-kubernetes"
    embedded hosts.toml | put_file "$1" 0644
  elif [ -e "$copy" ]; then
    registry_back "$1"
  fi
}

# registry_back FILE: replaces the package's hosts.toml by the operator's, or deletes it.
registry_back() {
  if [ -e "$1.before-ha-kubernetes" ]; then cp -a "$1.before-ha-kubernetes" "$1"; else rm -f "$1"; fi
  forget_copy "$1"
}
