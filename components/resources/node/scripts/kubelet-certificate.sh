#!/usr/bin/env bash
set -euo pipefail

# Keeps a kubelet on the file in which it rotates its client certificate. `ha` sends this file along, so only node_kubelet_certificate may use lib.sh.

readonly KUBELET_KUBECONFIG=/etc/kubernetes/kubelet.conf
readonly KUBELET_CLIENT=/var/lib/kubelet/pki/kubelet-client-current.pem
# Exists from a change of the kubeconfig until the kubelet has restarted with it, which it also does at a boot.
readonly KUBELET_STALE=/run/ha-kubernetes-kubelet-stale

# node_kubelet_certificate: the part of phase `apply` on a running node. Only `ha` can replace an expired certificate: a worker has no CA key.
node_kubelet_certificate() {
  [ -e "$KUBELET_KUBECONFIG" ] || return 0
  openssl x509 -noout -checkend 0 -in "$KUBELET_CLIENT" || die "the kubelet's certificate $KUBELET_CLIENT has expired or is missing" \
    "the host was off when the kubelet had to renew it" "ha repair certificates, then pulumi up again"
  ! kubelet_embeds_certificate || kubelet_use_rotating_file
}

# kubelet_embeds_certificate: true if the kubelet was started with a certificate inside its kubeconfig, which nothing renews.
kubelet_embeds_certificate() {
  [ -e "$KUBELET_STALE" ] || grep -qs 'client-certificate-data:' "$KUBELET_KUBECONFIG"
}

# kubelet_use_rotating_file: restarts the kubelet with $KUBELET_CLIENT; pods keep running. Without the restart it would go on signing its requests
# for new certificates with the embedded one (buildClientCertificateManager in cmd/kubelet/app/server.go).
kubelet_use_rotating_file() {
  local new=$KUBELET_KUBECONFIG.new
  if kubelet_embeds_certificate; then
    : >"$KUBELET_STALE"
    (umask 077 && sed -E "s#(client-(certificate|key))-data:.*#\\1: $KUBELET_CLIENT#" "$KUBELET_KUBECONFIG" >"$new")
    # The file's time tells when the node joined.
    touch -r "$KUBELET_KUBECONFIG" "$new"
    sync "$new"
    mv -f "$new" "$KUBELET_KUBECONFIG"
  fi
  systemctl restart kubelet
  rm -f "$KUBELET_STALE"
}

readonly KUBELET_NEW_KEY=${KUBELET_CLIENT%/*}/kubelet-client-repair.key

# kubelet_request [SUBJECT]: makes a new key for this node's kubelet, and prints a certificate request for it.
kubelet_request() {
  mkdir -p "${KUBELET_NEW_KEY%/*}"
  (umask 077 && openssl ecparam -genkey -name prime256v1 -noout >"$KUBELET_NEW_KEY")
  openssl req -new -key "$KUBELET_NEW_KEY" -subj "${1:-/CN=kubelet}"
}

# kubelet_install CERTIFICATE: stores the certificate of kubelet_request as the kubelet does, which refuses to rotate anything but a link.
kubelet_install() {
  local file
  file=${KUBELET_CLIENT%current.pem}$(date +%Y-%m-%d-%H-%M-%S).pem
  (umask 077 && cat - "$KUBELET_NEW_KEY" <<<"$1" >"$file")
  sync "$file"
  ln -sfn "$file" "$KUBELET_CLIENT.new"
  mv -fT "$KUBELET_CLIENT.new" "$KUBELET_CLIENT"
  rm -f "$KUBELET_NEW_KEY"
}
