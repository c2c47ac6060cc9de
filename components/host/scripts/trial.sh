#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Changes a part of a running host on trial: if the phase fails, the host gets its earlier files back. put_file and `place` call keep_before.
# A part on trial has a directory here, with a note for each path, named like the path with "%" for "/":
#   PATH.file    the earlier file
#   PATH.absent  there was none
#   PATH.copy    its copy of drift.sh
# A killed run leaves the directory, so the next one knows that the change is unfinished, and still has the last good files.
readonly BEFORE=$STATE_DIR/before
# Seconds in which a part must work after its restart. A program that exits again and again fails sooner.
# shellcheck disable=SC2034
readonly TRIAL_SECONDS=$((150 * TIMEOUT_FACTOR))
# Directory of the open trial, and the functions of trial_begin.
trial="" trial_restart="" trial_way_back=""
# Why a part does not work after its restart.
# shellcheck disable=SC2034
failure=""

# trial_begin PART RESTART [WAY_BACK]: RESTART is a function that restarts the part, and fails if it does not work then. WAY_BACK is one for a
# change that may pass a point of no return: it gets the trial's directory, and fails and prints why if the earlier files can't work any more.
trial_begin() {
  trial=$BEFORE/$1 trial_restart=$2 trial_way_back=${3:-true}
  install -d -m 0700 "$BEFORE" "$trial"
  # The ssh connection may be gone by the end, which must not keep the host from going back.
  trap : PIPE
  at_end=(trial_end "${at_end[@]}")
}

# trial_unfinished PART: true if an earlier run left this part in the middle of a change.
trial_unfinished() {
  [ -d "$BEFORE/$1" ]
}

# keep_before PATH: call it before every change of a file. Files are replaced, never written in place, so a hard link keeps them.
keep_before() {
  local note=$trial/${1//\//%}
  [ -n "$trial" ] && [ ! -e "$note.file" ] && [ ! -e "$note.absent" ] || return 0
  [ ! -e "$COPIES/${1//\//%}" ] || link_or_copy "$COPIES/${1//\//%}" "$note.copy"
  if [ -e "$1" ]; then link_or_copy "$1" "$note.file"; else : >"$note.absent"; fi
}

# file_before PATH: prints the path of that file as it was before the open trial, which an earlier run may have begun.
file_before() {
  local note=$trial/${1//\//%}.file
  if [ -e "$note" ]; then echo "$note"; else echo "$1"; fi
}

# link_or_copy FILE TARGET: replaces TARGET at once. The kubelet passes over the temporary file, as its name begins with a dot.
link_or_copy() {
  local part=${2%/*}/.part.$$
  [ ! "$1" -ef "$2" ] || return 0
  cp -alf "$1" "$part" 2>/dev/null || cp -af "$1" "$part" || return 1
  mv -f "$part" "$2"
}

# trial_end CODE: keeps the change, or takes it back if CODE is not 0. Without a way back the part stays unfinished, so the next run begins with it.
trial_end() {
  local directory=$trial note path why
  trial=""
  if [ "$1" -ne 0 ]; then
    if ! why=$("$trial_way_back" "$directory"); then
      echo "${param[host]} keeps its new binaries and settings: $why. Keep the new version in the config, repair the cause, and run pulumi up again." >&4
      return
    fi
    echo "-- back to the earlier files"
    for note in "$directory"/*.{file,absent}; do
      [ -e "$note" ] || continue
      path=${note##*/} path=${path%.*} path=${path//%//}
      if [[ $note == *.absent ]]; then rm -f "$path"; else link_or_copy "$note" "$path"; fi
      if [ -e "${note%.*}.copy" ]; then keep_copy "$path" "${note%.*}.copy"; else forget_copy "$path"; fi
    done
    if ! "$trial_restart"; then
      echo "${param[host]} has its earlier binaries and settings back, but does not work with them either." >&4
      return
    fi
  fi
  # In one step, as a part of the directory would be taken for all of the earlier files.
  rm -rf "$BEFORE.done"
  mv "$directory" "$BEFORE.done"
  rm -rf "$BEFORE.done"
  [ "$1" -eq 0 ] || echo "${param[host]} works again, with its earlier binaries and settings." >&4
}

# tell NAME VALUE...: prints one fact for the caller, unless it is empty.
tell() {
  [ -z "${*:2}" ] || echo "$1=${*:2}" >&3
}
