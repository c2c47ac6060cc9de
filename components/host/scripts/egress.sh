#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# The config's CAs as the host's trust store has them. Written last, so that the next run repeats an update that was killed.
readonly TRUSTED_CAS=/etc/ha-kubernetes/trusted-cas.pem
readonly CA_DIRECTORY=/usr/local/share/ca-certificates

# host_egress: sets up the config's proxy, from $secrets, and its CAs; removes those that have left the config. Call it before any download.
host_egress() {
  # Two roles of one host may get here at the same time.
  {
    flock 8
    if embedded proxy >/dev/null; then
      sent_file "$PROXY_FILE" | put_file "$PROXY_FILE" 0600
    else
      rm -f "$PROXY_FILE"
    fi
    trust_cas "$(embedded trusted-cas.pem || true)"
  } 8>/run/lock/ha-kubernetes-egress.lock
}

host_egress_off() {
  trust_cas ""
  rm -f "$PROXY_FILE"
  rmdir "${PROXY_FILE%/*}" 2>/dev/null || true
}

# trust_cas PEM: makes these certificates the package's part of the host's trust store.
trust_cas() {
  local line pem=""
  if [ -n "$1" ]; then
    [ "$1" != "$(cat "$TRUSTED_CAS" 2>/dev/null)" ] || return 0
    ensure_packages update-ca-certificates=ca-certificates
  elif [ ! -e "$TRUSTED_CAS" ]; then
    return 0
  fi
  echo "# being updated" | put_file "$TRUSTED_CAS" 0644
  rm -f "$CA_DIRECTORY"/ha-kubernetes-*.crt
  # update-ca-certificates leaves the links to local certificates that are gone.
  find /etc/ssl/certs -maxdepth 1 \( -lname 'ha-kubernetes-*' -o -lname "$CA_DIRECTORY/ha-kubernetes-*" \) -delete
  # It takes one certificate from each file.
  while IFS= read -r line; do
    pem+=$line$'\n'
    [[ $line == *"END CERTIFICATE"* ]] || continue
    printf %s "$pem" | put_file "$CA_DIRECTORY/ha-kubernetes-$(sha256sum <<<"$pem" | cut -c1-16).crt" 0644
    pem=""
  done <<<"$1"
  update-ca-certificates
  if [ -n "$1" ]; then
    printf '%s\n' "$1" | put_file "$TRUSTED_CAS" 0644
  else
    rm -f "$TRUSTED_CAS"
  fi
}
