#!/usr/bin/env bash
set -euo pipefail

# Prints the state of one host for `ha health`; changes nothing. Each line is a fact: its name and its values, separated by tabs.
# Runs after components/observe/scripts/certificates.sh, which defines certificates_here, and components/resources/node/scripts/kubelet-certificate.sh.
#
# usage: bash -s -- VIP

host_facts() {
  local unit percent folder server state step time file=/var/lib/ha-kubernetes/textfile/etcd-backup.prom
  for unit in containerd kubelet kubelet-serving-approver etcd haproxy keepalived; do
    ! systemctl is-enabled --quiet "$unit" 2>/dev/null || fact unit "$unit" "$(systemctl is-active "$unit" || true)"
  done
  # One line for each file system, however often it is mounted.
  { df --output=source,pcent,target /var/lib /var/lib/* /var/log 2>/dev/null || true; } | sed 1d | sort -u -k 1,1 |
    while read -r _ percent folder; do fact disk "$folder" "${percent%\%}"; done
  for folder in /var/lib/{kubelet,containerd,etcd,ha-kubernetes} /var/log /etc/kubernetes; do
    # After an error of its disk, ext4 of newer kernels keeps the option rw, and adds this one.
    if [ -d "$folder" ] && [[ ! -w $folder || $(findmnt -no OPTIONS -T "$folder") = *emergency_ro* ]]; then
      fact read-only "$folder"
    fi
  done
  certificates_here /etc/kubernetes/admin.conf "$KUBELET_KUBECONFIG"
  if kubelet_embeds_certificate; then
    fact kubelet certificate embedded
  elif [ -e "$KUBELET_KUBECONFIG" ]; then
    fact kubelet certificate rotating
  fi
  [ -z "$(ip -o address show to "$1")" ] || fact vip "$1"
  if [ -S /run/ha-kubernetes/haproxy.sock ]; then
    # A stopped HAProxy leaves its socket behind, so socat may fail.
    { echo 'show stat apiservers 4 -1' | socat - UNIX-CONNECT:/run/ha-kubernetes/haproxy.sock 2>/dev/null || true; } | while IFS=, read -r _ server _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ state _; do
      [ -z "$server" ] || [ "$server" = svname ] || fact backend "$server" "$state"
    done
  fi
  # ha-kubernetes-etcd-backup writes this file for Prometheus.
  if [ -e "$file" ]; then
    sed -n 's/^ha_kubernetes_etcd_backup_\([a-z]*\)\(_timestamp\)\?_seconds /\1 /p' "$file" |
      while read -r step time; do fact backup "$step" "$time"; done
  fi
}

fact() {
  local IFS=$'\t'
  printf '%s\n' "$*"
}

host_facts "$@"
