#!/usr/bin/env bash
# shellcheck disable=SC2034
# Runs on a master or a worker: node.sh BASE prepare [admin] | init | join | hand_over
set -euo pipefail
BASE=$1
# shellcheck source=bench/by-hand/hosts/fetch.sh
. "${BASH_SOURCE[0]%/*}/fetch.sh"
export KUBECONFIG=/etc/kubernetes/admin.conf KUBECACHEDIR=/run/kubectl-cache

prepare() {
  fetch_all
  printf 'overlay\nbr_netfilter\n' >/etc/modules-load.d/ha-kubernetes.conf
  modprobe -a overlay br_netfilter 2>/dev/null || true
  # A lab host is a container and may not set all kernel parameters.
  sysctl -q -e -p /etc/sysctl.d/90-ha-kubernetes.conf 2>/dev/null || true
  swapoff -a 2>/dev/null || true
  systemctl mask --quiet swap.target
  [ ! -e /etc/kubernetes/ha ] || install -d -m 0700 /etc/kubernetes/ha/patches
  install_all
  systemctl enable --quiet kubelet
  # A master that joins finds the cluster by this kubeconfig, which it can make itself, as it has the CA's key.
  [ "${1:-}" != admin ] || kubeadm init phase kubeconfig admin --config /etc/kubernetes/ha/init.yaml >/dev/null
  mkdir -p /var/log/kubernetes
  install -d -m 0700 /var/log/kubernetes/audit
  until ctr version >/dev/null 2>&1; do sleep 0.1; done
  import_all
}

init() {
  kubeadm init --config /etc/kubernetes/ha/init.yaml --skip-token-print >"$HERE/init.log" 2>&1 || {
    tail -n 5 "$HERE/init.log" >&2
    return 1
  }
  rm -f /etc/kubernetes/super-admin.conf
  kubectl create --validate=false -f "$HERE/bootstrap.yaml" -f "$HERE/network.yaml" -f "$HERE/tokens.yaml" >/dev/null
  rm -f "$HERE/tokens.yaml"
  kubectl -n kube-system patch deployment coredns --patch-file "$HERE/coredns.yaml" >/dev/null
  systemctl enable --quiet --now kubelet-serving-approver
}

# An attempt fails if the VIP moves to the other load balancer meanwhile, so there are three.
join() {
  local config=/run/ha-kubernetes-join/join.yaml try
  if [ -e /etc/kubernetes/ha/join.yaml ]; then
    config=/etc/kubernetes/ha/join.yaml
    wake_kubelet "$(sed -n 's/.*advertiseAddress: *"\(.*\)"/\1/p' "$config")" &
  fi
  for try in 1 2 3; do
    if kubeadm join --config "$config" >"$HERE/join.log" 2>&1; then
      rm -rf /run/ha-kubernetes-join
      [ ! -e /etc/kubernetes/ha ] || master_joined
      return
    fi
    echo "try $try: $(tail -n 2 "$HERE/join.log" | tr '\n' ' ')" >&2
    # kubeadm writes this file only after the API has answered. Without it there is nothing to reset, and kubeadm may run again.
    [ ! -e /etc/kubernetes/kubelet.conf ] || return 1
  done
  return 1
}

# master_joined: as master_join of the package, restarts a kubelet that would announce its static pods only after a minute.
master_joined() {
  local try
  systemctl enable --quiet --now kubelet-serving-approver
  for try in 1 2 3; do
    ! kubectl -n kube-system get pods kube-{apiserver,controller-manager,scheduler}-"$HOSTNAME" >/dev/null 2>&1 || return 0
    sleep 1
  done
  systemctl restart kubelet
}

# wake_kubelet ADDRESS: the package does the same on a master that joins, see wake_kubelet in components/resources/controlplane/scripts/kubeadm.sh.
wake_kubelet() {
  until curl -fsS --max-time 5 --cacert /etc/kubernetes/pki/ca.crt "https://$1:6443/readyz" >/dev/null 2>&1; do sleep 0.5; done
  [ -e /var/lib/kubelet/pki/kubelet-client-current.pem ] || systemctl restart kubelet
}

# hand_over: deletes all join tokens, and prints the kubeconfig for the checks.
hand_over() {
  kubectl -n kube-system delete secrets --field-selector type=bootstrap.kubernetes.io/token >/dev/null
  cat "$KUBECONFIG"
}

shift
"$@"
