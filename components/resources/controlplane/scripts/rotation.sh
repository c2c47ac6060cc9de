#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# A control plane node's part in a rotation (pki/scripts/rotation.sh).

# The counters of the keys with which this node signs, "KEY=GENERATION" a line.
readonly GENERATIONS=/etc/kubernetes/ha/generations
# The new cluster CA, signed by the old one. The API server sends it along, so that clients which know only the old CA go on working.
readonly CROSS_SIGNED=/etc/kubernetes/pki/ca-cross-signed.pem
# The controller-manager does not start if the file of its signer has two certificates.
readonly SIGNER=/etc/kubernetes/pki/ca-signer.pem

control_plane_rotate() {
  # First, as its failure must leave the node running, and the counter free to go back.
  if rotates clusterCa sign; then cross_sign; fi
  [ "${param[stage]}" != sign ] || note_generations
  if rotates admin; then
    admin_rotate
    return
  fi
  restarting=("${CONTROL_PLANE[@]}")
  if rotates etcdCa && [ "${param[stage]}" != sign ] && [ -z "$ETCD_ENDPOINTS" ]; then restarting+=(etcd); fi
  # First, as the API server would pick up each file at once, also a certificate without its chain.
  step "end" static_pods_end
  if rotates encryptionKey; then put_file "$ENCRYPTION" 0600 <"$SENT/encryption.yaml"; fi
  rotate_pair serviceAccountKey sa.pub sa.key
  rotate_pair clusterCa ca.crt ca.key apiserver apiserver-kubelet-client admin.conf controller-manager.conf scheduler.conf
  rotate_pair frontProxyCa front-proxy-ca.crt front-proxy-ca.key front-proxy-client
  if [ -z "$ETCD_ENDPOINTS" ]; then
    rotate_pair etcdCa etcd/ca.crt etcd/ca.key etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client
  else
    rotate_pair etcdCa etcd/ca.crt etcd/ca.key
    if rotates etcdCa sign; then take_sent "$PKI" apiserver-etcd-client.{key,crt}; fi
  fi
  if rotates clusterCa sign; then new_component_certificate; fi
  serve_both_cas
  step "start" static_pods_start || die "$failure" "another fault of this host, or of etcd" "ha health, then pulumi up again"
  api_started
  # They watch the API with the certificates that they read when they started.
  if rotates clusterCa; then systemctl try-restart kubelet-serving-approver.service ha-kubernetes-{leave,node-labels}.service || true; fi
}

# rotate_pair KEY TRUSTED PRIVATE CERTIFICATE...: this stage for the files of a key. CERTIFICATE: what kubeadm issues with it, by kubeadm's name.
rotate_pair() {
  local name
  rotate_trust "$1" "$PKI/$2"
  rotates "$1" sign || return 0
  replace_file "$PKI/$3" <"$SENT/$1.key"
  for name in "${@:4}"; do kubeadm certs renew "$name" --config /etc/kubernetes/ha/init.yaml; done
}

note_generations() {
  local key
  for key in "${!rotated[@]}"; do
    { grep -sv "^$key=" "$GENERATIONS" || true; } | cat - <(echo "$key=${rotated[$key]}") | sort | put_file "$GENERATIONS" 0600
  done
}

# generation_of KEY: prints its counter.
generation_of() {
  grep -s "^$1=" "$GENERATIONS" | cut -d = -f 2 || echo 0
}

# cross_sign: makes $CROSS_SIGNED, while this node still has the old key.
cross_sign() {
  local new=$SENT/clusterCa.pem id
  [ ! -e "$CROSS_SIGNED" ] && trusts_several "$PKI/ca.crt" || return 0
  id=$(openssl x509 -noout -ext subjectKeyIdentifier -in "$new" | tail -n +2 | tr -d ' ')
  openssl x509 -in "$new" -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -set_serial "0x$(openssl rand -hex 16)" -preserve_dates -clrext -out "$SENT/cross" -extfile <(
    printf 'basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign\nsubjectKeyIdentifier=%s\nauthorityKeyIdentifier=keyid\n' "${id:-hash}"
  )
  put_file "$CROSS_SIGNED" 0644 <"$SENT/cross"
}

# serve_both_cas: fits the files that kubeadm makes to the cluster CAs that this node trusts. Call it whenever kubeadm has made them anew.
serve_both_cas() {
  local signer=$PKI/ca.crt manifest=/etc/kubernetes/manifests/kube-controller-manager.yaml name
  [ -e "$ROTATION/clusterCa" ] || return 0
  if trusts_several "$PKI/ca.crt"; then
    signer=$SIGNER
    openssl x509 -in "$PKI/ca.crt" | put_file "$SIGNER" 0644
  else
    rm -f "$CROSS_SIGNED" "$SIGNER"
  fi
  sed -E "s#(--cluster-signing-cert-file)=($PKI/ca.crt|$SIGNER)\$#\\1=$signer#" "$manifest" | put_file "$manifest" 0600
  { openssl x509 -in "$PKI/apiserver.crt" && { [ ! -e "$CROSS_SIGNED" ] || cat "$CROSS_SIGNED"; }; } | replace_file "$PKI/apiserver.crt"
  for name in admin controller-manager scheduler; do kubeconfig_trusts "/etc/kubernetes/$name.conf"; done
  kubelet_trusts
}

# same_generations: ends with an error if the stack, whose files are in $secrets, has other counters than this node. Lower ones would give old
# credentials their rights back, and higher ones would skip the stages.
same_generations() {
  local line
  while read -r line; do
    grep -qsxF "$line" "$GENERATIONS" || die "the stack's config has rotation.${line/=/: }, but this node has not taken part in that rotation" \
      "the counter was raised before any pulumi up of this stack had ended, or this host was away during the rotation" \
      "write the earlier counter, pulumi up, and raise it then; reinstall a host that was away"
  done < <(awk -v start="=== $GENERATIONS" '/^=== / { on = $0 == start; next } on && NF' <<<"$secrets")
  [ -e "$GENERATIONS" ] || return 0
  while read -r line; do
    [[ $secrets$'\n' == *$'\n'"$line"$'\n'* ]] || die "this node has rotation.${line/=/: }, and the stack's config has not" \
      "an older copy of the stack's config and state" "get the newest ones, then pulumi up again"
  done <"$GENERATIONS"
}

# keep_old_keys: keep_trust for all keys of a control plane node.
keep_old_keys() {
  keep_trust serviceAccountKey "$PKI/sa.pub"
  keep_trust clusterCa "$PKI/ca.crt"
  keep_trust frontProxyCa "$PKI/front-proxy-ca.crt"
  keep_trust etcdCa "$PKI/etcd/ca.crt"
}
