#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# The steps of `ha repair certificates` that kubeadm does not have. They need no API, and no private key leaves its host.
# Runs after components/resources/node/scripts/kubelet-certificate.sh.

# sign_kubelet NODE DAYS REQUEST: on a control plane node, prints a kubelet's client certificate. Only the key is taken from the request, so a
# worker can't ask for another identity.
sign_kubelet() {
  sign ca "$2" -subj "/O=system:nodes/CN=system:node:$1" -extfile <(
    printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=clientAuth\nbasicConstraints=critical,CA:FALSE\n'
  ) <<<"$3"
}

# renewal_request FILE: prints a request for a certificate with the same key, names and uses.
renewal_request() {
  openssl x509 -x509toreq -copy_extensions copyall -in "$1" -signkey "${1%.crt}.key"
}

# sign_renewal CA DAYS REQUEST: on a control plane node, prints the certificate for a renewal_request, which is never one of a CA. It trusts the
# request's names, so it is only for hosts that have all which this CA protects: control plane nodes, and etcd hosts for etcd's CA.
sign_renewal() {
  sign "$1" "$2" -copy_extensions copyall -extfile <(echo basicConstraints=critical,CA:FALSE) <<<"$3"
}

# sign CA DAYS ARGUMENT...: signs the request on standard input. CA: its path below kubeadm's directory, without the extension.
sign() {
  openssl x509 -req -CA "/etc/kubernetes/pki/$1.crt" -CAkey "/etc/kubernetes/pki/$1.key" -days "$2" -set_serial "0x$(openssl rand -hex 16)" "${@:3}"
}

# replace_certificate FILE CERTIFICATE: keeps the file's owner and mode, as etcd does not run as root.
replace_certificate() {
  cp -p "$1" "$1.new"
  printf '%s\n' "$2" >"$1.new"
  sync "$1.new"
  mv -f "$1.new" "$1"
}
