#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# The admin's rights. A certificate can't be revoked, so each generation has a group of its own, and only the newest group is bound.

readonly KUBEADM_ADMINS=kubeadm:cluster-admins
# spec/rotation.ts has the same name.
readonly ROTATED_ADMINS=kubeadm:ha-kubernetes:admins

admin_rotate() {
  if rotates admin sign; then
    step "rights" admin_bind also
    admin_kubeconfig
  else
    step "rights" admin_bind only
    step "joiner" bootstrap_objects
  fi
}

# admin_group: prints the group of this node's generation; fails before the first rotation.
admin_group() {
  local generation
  generation=$(generation_of admin)
  [ "$generation" -gt 0 ] && echo "$ROTATED_ADMINS:$generation"
}

# admin_kubeconfig: puts that group into this node's admin.conf. kubeadm's own group stays in it, as `kubeadm init` binds only that.
admin_kubeconfig() {
  local group key certificate
  group=$(admin_group) || return 0
  ! sed -n 's/^ *client-certificate-data: *//p' "$ADMIN" | base64 -d | openssl x509 -noout -subject | grep -qE "$group\\b" || return 0
  key=$(openssl ecparam -genkey -name prime256v1 -noout)
  certificate=$(client_certificate "/O=$KUBEADM_ADMINS/O=$group/CN=kubernetes-admin" 1095 <<<"$key")
  with_field client-key-data "$key" "$ADMIN" | with_field client-certificate-data "$certificate" - | replace_file "$ADMIN"
}

# client_certificate SUBJECT DAYS: prints a certificate for the key on standard input.
client_certificate() {
  openssl req -new -key /dev/stdin -subj "$1" |
    openssl x509 -req -days "$2" -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -set_serial "0x$(openssl rand -hex 16)" \
      -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=clientAuth\n')
}

# admin_bind also|only: gives that group the admin's rights, beside earlier generations or in their place. A restored snapshot binds an earlier
# group, so admin.conf may have no rights: this uses a certificate of system:masters, whose key is in memory and ends with the call.
admin_bind() {
  local group work code=0
  group=$(admin_group) || return 0
  work=$(mktemp -d /run/ha-kubernetes-admin.XXXXXX)
  openssl ecparam -genkey -name prime256v1 -noout >"$work/key"
  client_certificate /O=system:masters/CN=ha-kubernetes:rotation 1 <"$work/key" >"$work/crt"
  retry 60 2 bind_group "$1" "$group" kubectl --kubeconfig /dev/null --server "https://${param[address]}:6443" --request-timeout 10s \
    --certificate-authority "$PKI/ca.crt" --client-certificate "$work/crt" --client-key "$work/key" || code=$?
  rm -rf "$work"
  [ "$code" -eq 0 ] || die "the admin's rights can't be changed: $(tail -n 1 "$log" | cut -c1-200)" "this node's API server does not work" "ha health"
}

# bind_group also|only GROUP KUBECTL...: subjects that the operator has added stay.
bind_group() {
  local binding
  binding=$("${@:3}" get clusterrolebinding "$KUBEADM_ADMINS" --ignore-not-found -o json) || return 1
  jq --arg mode "$1" --arg group "$2" --arg name "$KUBEADM_ADMINS" --arg rotated "$ROTATED_ADMINS:" '"rbac.authorization.k8s.io" as $apiGroup | {
    apiVersion: "\($apiGroup)/v1", kind: "ClusterRoleBinding", metadata: {$name}, roleRef: {$apiGroup, kind: "ClusterRole", name: "cluster-admin"},
    subjects: ([.subjects[]? | select(.name != $group and ($mode == "also" or (.name != $name and (.name | startswith($rotated) | not))))]
      + [{$apiGroup, kind: "Group", name: $group}])}' <<<"${binding:-null}" |
    "${@:3}" apply --server-side --force-conflicts --validate=false -f -
}
