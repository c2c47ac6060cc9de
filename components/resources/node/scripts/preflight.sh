#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# node_preflight [PORT...]: checks of a new node. PORT: further ports that must be free.
node_preflight() {
  preflight_system
  preflight_address
  preflight_clock "$(first_artifact_url)"
  preflight_swap
  [ "${param[cni]:-}" != calico ] || preflight_calico_cpu
  preflight_resolver
  preflight_services containerd docker docker.socket crio kubelet k3s k3s-agent rke2-server rke2-agent k0scontroller k0sworker \
    snap.microk8s.daemon-kubelite
  # Those of the kubelet and kube-proxy. Only the check of all hosts has the parameter, so that switching an add-on runs nothing on the nodes.
  # shellcheck disable=SC2086
  preflight_ports 10248 10249 10250 10256 "$@" ${param[ports]:-}
  preflight_exporter
  preflight_disk /var/lib 4096
  # Upstream's images are larger than a bundle's, and the kubelet evicts pods when less than 15 % of the disk is free.
  [ -n "$MANIFEST_SHA256" ] || preflight_disk /var/lib/containerd 15360
  if [ -e /etc/kubernetes/kubelet.conf ]; then
    problem "/etc/kubernetes/kubelet.conf exists already" \
      "the host is or was a node of another cluster" "if that node may go: kubeadm reset, rm -rf /etc/kubernetes, then pulumi up again"
  else
    preflight_empty /var/lib/kubelet "the host was a node of another cluster"
  fi
  preflight_empty /var/lib/containerd "Docker or another containerd has its images and containers there"
  preflight_empty /etc/cni/net.d "Podman or an earlier cluster has its network there, which pods would get"
}

# master_preflight: checks of a new control plane node.
master_preflight() {
  node_preflight 6443 10257 10259
  [ -n "$ETCD_ENDPOINTS" ] || preflight_etcd
}

# preflight_calico_cpu: the CPU has the level x86-64-v2, for which Calico's images are compiled.
preflight_calico_cpu() {
  local flags flag missing=()
  [ "$(uname -m)" = x86_64 ] || return 0
  flags=$(grep -m1 '^flags' /proc/cpuinfo) || return 0
  for flag in cx16 lahf_lm popcnt sse4_1 sse4_2 ssse3; do
    [[ "$flags " = *" $flag "* ]] || missing+=("$flag")
  done
  [ "${#missing[@]}" -eq 0 ] || problem "the CPU lacks ${missing[*]} of the level x86-64-v2, which Calico needs" \
    "the host is a virtual machine with a CPU type such as kvm64 or qemu64" \
    "give it the CPU type host or x86-64-v2, then switch it off and on"
}

# preflight_swap: swap is off, or can be switched off. A container has the swap of its machine.
preflight_swap() {
  [ -z "$(swapon --show --noheadings)" ] || ! systemd-detect-virt --container --quiet ||
    problem "swap is on: $(swapon --show=NAME --noheadings | xargs)" "the host is a container, which can't switch it off" \
      "switch it off on the container's machine"
}

# preflight_resolver: the DNS servers that the kubelet hands to CoreDNS can be reached from a pod. There a loopback address is CoreDNS itself,
# which finds the loop and ends.
preflight_resolver() {
  local file=/etc/resolv.conf server
  ! systemctl is-active --quiet systemd-resolved || file=/run/systemd/resolve/resolv.conf
  server=$(awk '$1 == "nameserver" && $2 ~ /^(127\.|::1$|0\.0\.0\.0$)/ { print $2; exit }' "$file") || return 0
  [ -z "$server" ] || problem "$file has the nameserver $server, which pods can't reach" \
    "a local DNS cache, such as dnsmasq or unbound" "name a DNS server there by an address of your network; the cache will do if it listens on ${param[address]}"
}
