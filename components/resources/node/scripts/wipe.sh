#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

own_paths+=(/etc/kubernetes /etc/cni /etc/containerd /opt/cni /var/lib/cni
  /etc/systemd/system/{kubelet.service,kubelet.service.d,containerd.service,swap.target}
  /usr/local/bin/{containerd,containerd-shim-runc-v2,ctr,kubelet,kubeadm,kubectl,.ha-kubernetes-next} /usr/local/sbin/runc)

# node_may_go: ends with an error if this node was not taken out of a cluster that goes on.
node_may_go() {
  ! cluster_goes_on || [ -z "$(wipe_kubectl get node "${param[host]}" -o name)" ] ||
    die "this host was not wiped, as it is still a node of the cluster" \
      "an earlier 'pulumi up' ended before it had removed the node" \
      "put the host's entry back into the config, pulumi up, then delete it again; or, to wipe it all the same: kubectl -n ha-kubernetes delete configmap hosts"
}

# node_wipe [MORE]: removes everything that belongs to a node. MORE: a function to call after all containers have stopped.
node_wipe() {
  systemctl disable --quiet --now kubelet containerd 2>/dev/null || true
  wipe_processes
  wipe_mounts
  wipe_network
  [ "$(built_with network.cni)" != calico ] || wipe_calico
  [ "$(built_with network.cni)" != none ] || wipe_own_network
  rm -rf /run/flannel /etc/modules-load.d/ha-kubernetes.conf /etc/tmpfiles.d/ha-kubernetes.conf /etc/sysctl.d/90-ha-kubernetes.conf
  wipe_data_directories
  [ -z "${LOCAL_PATH:-}" ] || wipe_local_volumes
  # containerd makes them for plugins.
  rmdir /opt/containerd/{bin,lib} /opt/containerd 2>/dev/null || true
  wipe_fstab
  "${1:-true}"
  wipe_common
}

# wipe_fstab: undoes node_no_swap in fstab by its mark, as the operator may have added disks right beside these lines.
wipe_fstab() {
  grep -qs ' # off for Kubernetes$' /etc/fstab || return 0
  sed -i --follow-symlinks -E 's/^#(.*) # off for Kubernetes$/\1/' /etc/fstab
  rm -f "$ORIGINALS"/%etc%fstab.*
}

# note_earlier_volumes: notes the directory of local volumes when the node first gets it, with the volumes that another cluster has left there.
# A running node without the note was built by an earlier release, so the volumes there are its own.
note_earlier_volumes() {
  local noted volumes=()
  if read_note noted earlier-volumes; then
    ! grep -qxF -- "${LOCAL_PATH:-}" <<<"$noted" || return 0
  fi
  if [ -n "${LOCAL_PATH:-}" ] && { [ -e "$STATE_DIR/earlier-volumes" ] || ! node_is_built; }; then volumes=("$LOCAL_PATH"/pvc-*); fi
  printf '%s\n' "$noted" "${LOCAL_PATH:-}" "${volumes[@]}" | put_file "$STATE_DIR/earlier-volumes" 0600
}

# wipe_local_volumes: deletes the local volumes of this node, and no other files in their directory.
wipe_local_volumes() {
  local volume
  for volume in "${LOCAL_PATH:?}"/pvc-*; do
    grep -qsxF -- "$volume" "$STATE_DIR/earlier-volumes" || rm -rf "$volume"
  done
  rmdir --ignore-fail-on-non-empty "$LOCAL_PATH" 2>/dev/null || true
}

# cluster_goes_on: true if the API answers and has the ConfigMap `hosts`, which `pulumi destroy` deletes first.
cluster_goes_on() {
  [ -n "$(wipe_kubectl -n ha-kubernetes get configmap hosts -o name)" ]
}

# wipe_kubectl ARGUMENT...: kubectl as this node; prints nothing if that fails. Uses the endpoint, as a master's own API server has ended when its
# node is removed.
wipe_kubectl() {
  timeout 10 kubectl --kubeconfig /etc/kubernetes/kubelet.conf --server "https://$ENDPOINT" --request-timeout 5s "$@" 2>/dev/null || true
}

# wipe_processes: ends the containers, whose shims keep running without containerd. It finds the shims by the path of their program, as another
# runtime's may have the same name.
wipe_processes() {
  local exe pid child
  for exe in /proc/[0-9]*/exe; do
    if [[ "$(readlink "$exe" 2>/dev/null)" == /usr/local/bin/containerd-shim-runc-v2* ]]; then
      pid=${exe#/proc/}
      pid=${pid%/exe}
      # shellcheck disable=SC2013
      for child in $(cat "/proc/$pid/task/"*/children 2>/dev/null); do
        kill -9 "$child" 2>/dev/null || true
      done
      kill -9 "$pid" 2>/dev/null || true
    fi
  done
}

# pod_links: prints this host's ends of the pods' interfaces.
pod_links() {
  ip -o link show type veth | sed -nE \
    -e 's/^[0-9]+: ([^:@]+).* master (kube-bridge|cni0) .*/\1/p' \
    -e 's/^[0-9]+: (cali[^:@]*).*/\1/p'
}

wipe_network() {
  local link family set
  # The pods' interfaces go first: one stays without its bridge if another program still holds the pod's network namespace.
  for link in $(pod_links) kube-bridge kube-ipvs0 cni0 vxlan.calico; do
    ip link delete "$link" 2>/dev/null || true
  done
  # kube-router's routes to the other nodes' pods (GoBGP's protocol number).
  wipe_pod_routes 17
  # Removes only the chains of Kubernetes and its networks, and keeps the operator's own rules.
  # kube-proxy and the kubelet make them for IPv6 too.
  for family in ip ip6; do
    "${family}tables-save" 2>/dev/null | grep -vFf <(rules_of_pods) | "${family}tables-restore" || true
    nft delete table "$family" kube-proxy 2>/dev/null || true
  done
  for set in $(ipset list -n 2>/dev/null | grep -E '^(KUBE-|kube-router-|cali)'); do
    ipset destroy "$set" 2>/dev/null || true
  done
}

# rules_of_pods: prints the texts by which the iptables rules of Kubernetes and its network are known.
rules_of_pods() {
  local pods
  # The last two are kube-router's, which may also be the operator's own network.
  printf '%s\n' KUBE- CNI- cali " kube-bridge " "allow outbound node port traffic on node interface"
  [ "$(built_with network.cni)" = kube-router ] || return 0
  pods=$(built_with network.podCidr)
  # Format 1 made this one without a comment.
  printf '%s\n' "-A POSTROUTING -s $pods ! -d $pods -j MASQUERADE"
}

# wipe_pod_routes PROTOCOL: deletes the routes of a routing daemon into the pod network. The operator's own daemon may have the same protocol.
wipe_pod_routes() {
  ip route flush root "$(built_with network.podCidr)" proto "$1" 2>/dev/null || true
}

# wipe_calico: removes what calico-node has made on the host. It keeps all of it when it ends, so that pods outlive its restart.
wipe_calico() {
  # Felix takes protocol 80 for its own in the main table, whatever the destination. With BGP the routes are those of BIRD, protocol 12.
  ip route flush proto 80 2>/dev/null || true
  wipe_pod_routes 12
  # The kernel's IP-in-IP device can't be deleted.
  ip address flush dev tunl0 to "$(built_with network.podCidr)" 2>/dev/null || true
  nft delete table ip calico 2>/dev/null || true
  nft delete table arp calico-arp 2>/dev/null || true
  # The host's own cgroups are mounted there, maybe several times, and `rm` must not descend into them.
  while umount -l /run/calico/cgroup 2>/dev/null; do :; done
  rm -rf --one-file-system /run/calico /var/lib/calico /var/log/calico
  rmdir /run/nodeagent 2>/dev/null || true
}

# wipe_own_network: removes what the common pod networks leave that would misroute the pods of a later cluster. The rest ends with a reboot.
wipe_own_network() {
  local link
  [ ! -d /var/lib/calico ] || wipe_calico
  for link in cilium_host cilium_vxlan cilium_geneve flannel.1; do
    ip link delete "$link" 2>/dev/null || true
  done
}

# built_with SETTING: prints the value of a setting that a node can't change.
built_with() {
  embedded built | awk -F'\t' -v setting="$1" '$1 == setting { print $2 }'
}
