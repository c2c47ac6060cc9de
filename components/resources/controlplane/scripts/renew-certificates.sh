#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# Renews the certificates that kubeadm has issued on this master. `up` does so when Pulumi renews its own certificates, which have the same
# validity: ${param[certificates_until]} is the end of one of them. `ha repair certificates` does so at any time.

# Exists from when `up` finds the certificates due until the control plane has restarted with new ones. A killed run is repeated, as it may have renewed only some certificates.
readonly RENEWAL=$STATE_DIR/certificates-renewed

# Renews the certificates, with the same validity as in the build. `ha` runs phase `api_restart` afterwards.
phase_renew() {
  # Without --config kubeadm would read its config from the API, which may refuse the old certificates.
  kubeadm certs renew all --config /etc/kubernetes/ha/init.yaml
  serve_both_cas
  systemctl restart kubelet-serving-approver
}

# certificates_renew: the same for `up`, which restarts the control plane in the node's turn. The API server reads most renewed certificates
# by itself, but not the one for its requests to itself: https://github.com/kubernetes/kubernetes/pull/130047
certificates_renew() {
  : | put_file "$RENEWAL" 0644
  phase_renew
}

# certificates_expired: true if this master's certificates have expired.
certificates_expired() {
  node_is_built && ! all_certificates openssl x509 -noout -checkend 0 -in >/dev/null
}

# all_certificates COMMAND...: true if the command passes for a certificate of each kind that can be younger than the others: a rotation issues
# those of one CA anew, and another name only the API server's.
all_certificates() {
  local name
  for name in apiserver apiserver-kubelet-client front-proxy-client; do "$@" "$PKI/$name.crt" || return 1; done
  [ -n "$ETCD_ENDPOINTS" ] || "$@" "$PKI/etcd/peer.crt"
}

# certificates_revive: renews expired certificates. Phase `stage` does so on all masters at once: no client trusts an API server any more, and
# members of stacked etcd refuse each other.
certificates_revive() {
  certificates_renew
  # The kubelet waits up to 5 minutes before it starts a pod again that has failed often, but not after its own restart.
  systemctl restart kubelet
}

# certificate_lasts FILE: true if a certificate ends at most 30 days before that of Pulumi, with which `up` renews it. The 30 days allow a new stack
# (`ha adopt`), whose certificates are younger than the cluster's, to take over a young cluster without a restart.
certificate_lasts() {
  local end
  end=$(date -d "${param[certificates_until]}" +%s)
  openssl x509 -noout -checkend $((end - 30 * 86400 - EPOCHSECONDS)) -in "$1" >/dev/null 2>&1
}
