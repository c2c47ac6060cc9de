#!/usr/bin/env bash
set -euo pipefail

# certificates_here [KUBECONFIG...]: prints a line for each certificate on this host, never with its key: the word "certificate", its path,
# this host's time, and the certificate in base64.
certificates_here() {
  local file files=()
  for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /etc/etcd/pki/*.crt /etc/haproxy/*.crt \
    /var/lib/kubelet/pki/kubelet-{client,server}-current.pem "$@" /etc/kubernetes/{controller-manager,scheduler}.conf; do
    [ ! -r "$file" ] || files+=("$file")
  done
  awk -v now="$(date +%s)" -v OFS='\t' '
    FNR == 1 { text = ""; inside = printed = 0 }
    /client-certificate-data:/ { text = $NF }
    /client-certificate-data:|^-----END CERTIFICATE/ && !printed++ { print "certificate", FILENAME, now, text }
    inside { text = text $0 }
    /^-----BEGIN CERTIFICATE/ { inside = 1 }' "${files[@]}" /dev/null
}
