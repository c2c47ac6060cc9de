#!/usr/bin/env bash
# shellcheck disable=SC2154
set -euo pipefail

# host_format: brings this host's notes to the format of this script, or ends with an error if a later release has written them. `main` calls
# it before every phase. Formats 1 and 2 have no file `format`.
host_format() {
  local noted
  read_note noted format || noted=2
  [[ $noted =~ ^[0-9]+$ ]] || die "$STATE_DIR/format holds no number" "it was edited, or the disk failed" "delete the file, then run the command again"
  [ "$noted" -le "$FORMAT" ] || die "this release of ha-kubernetes is too old for the records on this host" \
    "a later release has run on this cluster" "install that release (ha --version prints it on the machine that ran it), then pulumi up again"
  [ "$noted" -lt "$FORMAT" ] || return 0
  [ "$noted" -ge 3 ] || notes_to_format_3
  echo "$FORMAT" | put_file "$STATE_DIR/format" 0644
}

# notes_to_format_3: gives the settings of a node their stable keys, by the embedded lines "OLD<tab>NEW".
# The notes `master` and `worker` stay: without them a script of format 1 would reset the node.
notes_to_format_3() {
  local settings
  if [ -e "$STATE_DIR/built" ]; then
    settings=$(embedded flat-keys | awk -F'\t' -v OFS='\t' '
      NR == FNR { key[$1] = $2; next }
      $1 in key { $1 = key[$1] }
      $1 !~ /^hosts /' - "$STATE_DIR/built")
    printf '%s\n' "$settings" | put_file "$STATE_DIR/built" 0644
  fi
}
