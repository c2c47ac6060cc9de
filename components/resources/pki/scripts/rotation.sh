#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# One stage of a rotation on this host. plan/rotation.ts decides when; the role's script defines `rotate_host`.

# Has a note for each key that was ever rotated here: the stage that has begun, or "done".
readonly ROTATION=$STATE_DIR/rotation
# Directory in memory with the new keys: KEY.pem is what hosts trust, the others are private.
readonly SENT=/run/ha-kubernetes-rotation
# The keys of this phase, with their generations.
declare -A rotated=()

# Parameters: `stage`, one of trust, sign, renew and drop; `keys`, as "KEY=GENERATION,...".
phase_rotate() {
  local pair
  for pair in ${param[keys]//,/ }; do rotated[${pair%=*}]=${pair#*=}; done
  at_end+=(rotation_forget)
  install -d -m 0700 "$SENT"
  receive_secrets
  # Until the end the files tell nothing about the programs that run.
  note_stage "${param[stage]}"
  rotate_host
  note_stage "done"
}

rotation_forget() {
  rm -rf "$SENT"
}

note_stage() {
  local key
  for key in "${!rotated[@]}"; do put_file "$ROTATION/$key" 0600 <<<"$1"; done
}

# rotates KEY [STAGE]: true if this phase is about that key, and is that stage.
rotates() {
  [ -n "${rotated[$1]:-}" ] && [ "${2:-${param[stage]}}" = "${param[stage]}" ]
}

# rotate_trust KEY FILE: gives a file of trusted certificates or public keys the content of this stage. The one that signs is the first.
rotate_trust() {
  local old new
  rotates "$1" || return 0
  old=$(<"$2") new=$(<"$SENT/$1.pem")
  case ${param[stage]} in
  trust) [[ $old == *"$new"* ]] || printf '%s\n' "$old" "$new" | replace_file "$2" ;;
  sign | renew) printf '%s\n' "$new" "${old/"$new"/}" | grep . | replace_file "$2" ;;
  drop) replace_file "$2" <<<"$new" ;;
  esac
}

# replace_file PATH: like put_file, for an existing file that others renew too. It keeps owner and mode, and never writes an empty file.
replace_file() {
  local new=${1%/*}/.new.$BASHPID
  write_new "$new" 0600
  [ -s "$new" ]
  chown --reference "$1" "$new"
  chmod --reference "$1" "$new"
  sync "$new"
  mv -f "$new" "$1"
}

# trusts_several FILE: true if it has more than one certificate or key.
trusts_several() {
  [ "$(grep -c -e '-----BEGIN' "$1")" -gt 1 ]
}

# keep_trust KEY FILE: takes that file out of $secrets while the host still trusts an old key beside the stack's. Only the stage `drop` ends that.
keep_trust() {
  [ -e "$ROTATION/$1" ] && trusts_several "$2" || return 0
  secrets=${secrets/"=== $2"/"=== $STATE_DIR/next-$1.pem"}
}

# take_sent DIRECTORY NAME...: replaces these files by those that were sent.
take_sent() {
  local name
  for name in "${@:2}"; do replace_file "$1/$name" <"$SENT/$name"; done
}
