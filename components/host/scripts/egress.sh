#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# The config's CAs as the host's trust store has them. Written last, so that the next run repeats an update that was killed.
readonly TRUSTED_CAS=/etc/ha-kubernetes/trusted-cas.pem
readonly CA_DIRECTORY=/usr/local/share/ca-certificates
# The scripts of two roles of one host may run at the same time.
readonly EGRESS_LOCK=/run/lock/ha-kubernetes-egress.lock

# host_egress: sets up the config's proxy, from $secrets, and its CAs; removes those that have left the config. Call it before any download.
host_egress() {
  {
    flock 8
    if embedded proxy >/dev/null; then
      sent_file "$PROXY_FILE" | put_file "$PROXY_FILE" 0600
    else
      rm -f "$PROXY_FILE"
    fi
    trust_cas "$(embedded trusted-cas.pem || true)"
  } 8>"$EGRESS_LOCK"
}

# host_egress_off: takes the CAs whose files the wipe has deleted out of the trust store. Another role of the host keeps its files.
host_egress_off() {
  {
    flock 8
    [ -z "$(find /etc/ssl/certs -maxdepth 1 -name 'ha-kubernetes-*' 2>/dev/null)" ] || update_trust_store
  } 8>"$EGRESS_LOCK"
}

# trust_cas PEM: makes these certificates the package's part of the host's trust store. Each role writes the files, as that notes its need of them.
trust_cas() {
  local line pem="" changed=""
  [ -n "$1" ] || [ -e "$TRUSTED_CAS" ] || return 0
  if [ "$1" != "$(cat "$TRUSTED_CAS" 2>/dev/null)" ]; then
    changed=yes
    ensure_packages update-ca-certificates=ca-certificates
    echo "# being updated" | put_file "$TRUSTED_CAS" 0644
    rm -f "$CA_DIRECTORY"/ha-kubernetes-*.crt
  fi
  # update-ca-certificates takes one certificate from each file.
  while IFS= read -r line; do
    pem+=$line$'\n'
    [[ $line == *"END CERTIFICATE"* ]] || continue
    printf %s "$pem" | put_file "$CA_DIRECTORY/ha-kubernetes-$(sha256sum <<<"$pem" | cut -c1-16).crt" 0644
    pem=""
  done <<<"$1"
  [ -z "$changed" ] || update_trust_store
  if [ -n "$1" ]; then
    printf '%s\n' "$1" | put_file "$TRUSTED_CAS" 0644
  else
    rm -f "$TRUSTED_CAS"
  fi
}

update_trust_store() {
  update-ca-certificates
  # It leaves the links to local certificates that are gone.
  find /etc/ssl/certs -maxdepth 1 -xtype l \( -lname 'ha-kubernetes-*' -o -name 'ha-kubernetes-*' \) -delete
}
