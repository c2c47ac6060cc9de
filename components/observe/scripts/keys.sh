#!/usr/bin/env bash
set -euo pipefail

# What a host tells of its keys: see observe/keys.ts. It is sent along, as the host's own script may be of an earlier release. It prints no secret.

# tell_keys ROLE: prints each fact after a line "=== NAME".
tell_keys() {
  local pki=/etc/kubernetes/pki state=/var/lib/ha-kubernetes
  echo "=== stages"
  grep -rs '' "$state/rotation" || true
  if [ "$1" = etcd ]; then
    [ ! -e "$state/etcd-served" ] || fact etcdCa cat /etc/etcd/pki/ca.crt
    fact etcdCa.leaves first_certificates /etc/etcd/pki/{server,peer,admin}.crt
    return
  fi
  [ -e "$state/built" ] || return 0
  fact clusterCa cat "$pki/ca.crt"
  fact clusterCa.leaves first_certificates /var/lib/kubelet/pki/kubelet-{client,server}-current.pem
  fact tokens token_headers
  [ "$1" = master ] || return 0
  fact generations cat /etc/kubernetes/ha/generations
  fact limits openssl x509 -noout -ext basicConstraints -in "$pki/ca.crt"
  fact frontProxyCa cat "$pki/front-proxy-ca.crt"
  fact etcdCa cat "$pki/etcd/ca.crt"
  fact serviceAccountKey cat "$pki/sa.pub"
  fact encryptionKey encryption_keys
  fact admin admin_certificate
}

fact() {
  printf '\n=== %s\n' "$1"
  "${@:2}" 2>/dev/null || true
}

# The kubelet's files have its keys too.
first_certificates() {
  local file
  for file in "$@"; do openssl x509 -in "$file" || true; done
}

# The header of a token names the key that has signed it.
token_headers() {
  find /var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/kube-api-access-*/token -exec cut -d . -f 1 {} + | sort -u
}

# Prints the beginning of each key's checksum, as in its name; first that of the key for new Secrets.
encryption_keys() {
  local key
  awk 'NF > 1 && $(NF - 1) == "secret:" && !seen[$NF]++ { print $NF }' /etc/kubernetes/ha/encryption.yaml | tr -d "\"'" |
    while read -r key; do printf %s "$key" | sha256sum | cut -c1-8; done
}

admin_certificate() {
  sed -n 's/^ *client-certificate-data: *//p' /etc/kubernetes/admin.conf | base64 -d
}

# secret_prefixes ADDRESS: on a control plane node, prints the names of the keys under which the etcd member there has Secrets; "plain" for
# one that is not encrypted. 48 characters of base64 hold the prefix of a value.
secret_prefixes() {
  local pki=/etc/kubernetes/pki from page
  from=$(printf /registry/secrets/ | base64)
  while [ -n "$from" ]; do
    page=$(curl -fsS --max-time 60 --cacert "$pki/etcd/ca.crt" --cert "$pki/apiserver-etcd-client.crt" --key "$pki/apiserver-etcd-client.key" \
      -d "{\"key\": \"$from\", \"range_end\": \"$(printf /registry/secrets0 | base64)\", \"limit\": 200}" "https://$1:2379/v3/kv/range" |
      jq -r '(if .more then .kvs[-1].key | @base64d + "\u0000" | @base64 else "" end),
        ([.kvs[]?.value[0:48] | @base64d | (capture("^k8s:enc:secretbox:v1:(?<name>[^:]+):").name // "plain")] | unique[])')
    from=$(head -n 1 <<<"$page")
    tail -n +2 <<<"$page"
  done
}
