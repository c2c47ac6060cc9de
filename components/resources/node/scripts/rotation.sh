#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# A node's part in a rotation (pki/scripts/rotation.sh). Its pods keep running.

readonly NODE_CA=/etc/kubernetes/pki/ca.crt
readonly KUBELET_SERVER=${KUBELET_CLIENT%/*}/kubelet-server-current.pem

rotate_host() {
  if [ "${param[stage]}" != renew ] && defined control_plane_rotate; then
    control_plane_rotate
    return
  fi
  rotate_trust clusterCa "$NODE_CA"
  if rotates clusterCa; then kubelet_trusts; fi
  if rotates clusterCa renew; then
    has_new_ca "$KUBELET_CLIENT" || step "client certificate" kubelet_new_certificate
    # Without it the kubelet asks for another one when it starts.
    has_new_ca "$KUBELET_SERVER" || rm -f "$KUBELET_SERVER"
  fi
  # A kubelet that starts also gives every pod a new token.
  systemctl restart kubelet
  step "ready" node_works || die "$failure" "the API can't be reached from here" "on the host: journalctl -u kubelet -n 50; then pulumi up again"
  ! rotates clusterCa renew || step "serving certificate" retry 120 1 has_new_ca "$KUBELET_SERVER" ||
    die "the kubelet gets no serving certificate" "the approver refuses its request" "read docs/operations/certificates.md, then pulumi up again"
}

has_new_ca() {
  openssl verify -no-CApath -no-CAstore -partial_chain -CAfile "$SENT/clusterCa.pem" "$1"
}

# kubelet_trusts: gives the kubelet's kubeconfig the node's CAs. The file's time tells when the node joined.
kubelet_trusts() {
  touch -r "$KUBELET_KUBECONFIG" "$STATE_DIR/joined"
  kubeconfig_trusts "$KUBELET_KUBECONFIG"
  touch -r "$STATE_DIR/joined" "$KUBELET_KUBECONFIG"
}

kubeconfig_trusts() {
  with_field certificate-authority-data "$(<"$NODE_CA")" "$1" | replace_file "$1"
}

# with_field NAME PEM FILE: prints a kubeconfig with another value. That may be a key, so it is in no command line.
with_field() {
  value=$(base64 -w0 <<<"$2") awk -v name="$1:" '$1 == name { sub(/:.*/, ": " ENVIRON["value"]) } { print }' "$3"
}

# kubelet_new_certificate: asks the API for a client certificate, as the kubelet does before its own expires.
kubelet_new_certificate() {
  local request name
  request=$(kubelet_request "/O=system:nodes/CN=system:node:${param[host]}" | base64 -w0)
  name=$(retry 60 2 submit_request "$request")
  retry 120 1 fetch_certificate "$name" || die "the kubelet's request $name gets no certificate from the new CA" \
    "no controller-manager leads" "kubectl get csr; ha health, then pulumi up again"
  kubelet_install "$(<"$SENT/kubelet.crt")"
}

submit_request() {
  jq -n --arg request "$1" '{apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", metadata: {generateName: "rotation-"},
    spec: {$request, signerName: "kubernetes.io/kube-apiserver-client-kubelet", usages: ["digital signature", "client auth"]}}' |
    kubectl --kubeconfig "$KUBELET_KUBECONFIG" --request-timeout 10s create --validate=false -o name -f -
}

fetch_certificate() {
  kubectl --kubeconfig "$KUBELET_KUBECONFIG" --request-timeout 10s get "$1" -o 'jsonpath={.status.certificate}' | base64 -d >"$SENT/kubelet.crt" &&
    has_new_ca "$SENT/kubelet.crt"
}
