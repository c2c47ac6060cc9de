#!/usr/bin/env bash
set -euo pipefail

# Keeps what the host had before the package changed it, and puts it back in the wipe. put_file and `place` call keep_original for every file.
# Each path has a note here, named like the path with "%" for "/":
#   PATH.absent     there was nothing
#   PATH.directory  there was nothing, and the package made a directory in which others may put files too
#   PATH.original   the copy
#   PATH.written    what the package wrote in place of the original, by which later edits of the operator are found
readonly ORIGINALS=$STATE_DIR/originals
# Files and whole directories that the role takes over, also those that kubeadm or pods fill; the role's shell files add them. `claim` keeps their
# originals and the wipe deletes them. Hosts of formats 1 to 3 have no notes of them, and what is there is the package's own.
own_paths=()

# keep_own_paths: keeps the originals of all that the role takes over.
keep_own_paths() {
  local path
  for path in "${own_paths[@]}"; do
    note_original "$path"
    # The build writes through a link to a directory.
    [ ! -L "$path" ] || [ ! -d "$path" ] || note_original "$(realpath "$path")"
  done
}

# keep_original PATH: call it before every change of a file.
keep_original() {
  case $1 in /var/lib/ha-kubernetes* | /var/lib/etcd/* | /var/lib/kubelet/* | /run/*) return 0 ;; esac
  ! is_own "$1" || return 0
  note_original "$1"
  keep_edits "$1"
}

# is_own PATH: true for the role's paths and all below them.
is_own() {
  local path
  for path in "${own_paths[@]}"; do
    [[ $1 != "$path" && $1 != "$path"/* ]] || return 0
  done
  return 1
}

# note_written PATH: call it after a change of a text file.
note_written() {
  local note=$ORIGINALS/${1//\//%}
  ! exists "$note.original" || cp "$1" "$note.written"
}

# note_original PATH: notes what is at a path, unless it has a note.
note_original() {
  local note=$ORIGINALS/${1//\//%} found="" theirs parent=${1%/*}
  if [ -e "$note.absent" ] || exists "$note.original"; then return 0; fi
  [ -d "$ORIGINALS" ] || install -d -m 0700 "$ORIGINALS"
  while [ -n "$parent" ] && [ ! -d "$parent" ]; do
    : >"$ORIGINALS/${parent//\//%}.directory"
    parent=${parent%/*}
  done
  # In this order, as the script of another role may write the same file right now, after its note.
  ! exists "$1" || found=$1
  find_other_note "$1" || true
  case $theirs in
  *.absent) found="" ;;
  *.original) found=$theirs ;;
  # Earlier releases wrote files of such names without a note.
  *) [[ $1 != *ha-kubernetes* ]] || found="" ;;
  esac
  if [ -z "$found" ]; then
    : >"$note.absent"
    return
  fi
  rm -rf "$note.part"
  cp -a "$found" "$note.part"
  # The copy has to survive a loss of power that the change survives.
  sync --file-system "$ORIGINALS"
  mv -T "$note.part" "$note.original"
}

# find_other_note PATH: sets `theirs` to the note that another role of this host has of a path; empties it and fails if there is none.
find_other_note() {
  local other_state
  if has_other_role; then
    for theirs in "$other_state/originals/${1//\//%}".{absent,original}; do
      ! exists "$theirs" || return 0
    done
  fi
  theirs=""
  return 1
}

# keep_edits PATH: carries the operator's edits since the package wrote a file over to its original, such as a new disk in fstab. Where they touch
# the package's lines, the edited file counts as the original, and the older one is put beside it.
keep_edits() {
  local note=$ORIGINALS/${1//\//%}
  if [ ! -f "$note.written" ] || [ ! -f "$1" ] || cmp -s "$1" "$note.written"; then return 0; fi
  rm -f "$note.part"
  cp -a "$1" "$note.part"
  if [ -L "$1" ] || [ -L "$note.original" ] || ! diff3 --merge --show-overlap "$1" "$note.written" "$note.original" >"$note.part"; then
    cp -a --remove-destination "$1" "$note.part"
    cp -a --backup=numbered "$note.original" "$1.before-ha-kubernetes"
    echo "$1 was edited and stays as it is; the original is $1.before-ha-kubernetes" >&3
  fi
  mv -f "$note.part" "$note.original"
  cp "$1" "$note.written"
}

# put_back PATH: gives a path its original again, or deletes the file if there was none. Use it in place of `rm` where a setting is switched off.
# A file that another role of this host has written too stays for that role.
put_back() {
  local note=$ORIGINALS/${1//\//%} theirs
  (
    # Of two wipes at the same time the later one must see that it is the last.
    flock 8
    if find_other_note "$1"; then
      rm -rf "$note.original"
    elif exists "$note.original"; then
      keep_edits "$1"
      mkdir -p "${1%/*}"
      if [ -d "$note.original" ] && [ ! -L "$note.original" ]; then
        cp -aT "$note.original" "$1"
      else
        cp -a --remove-destination "$note.original" "$1.new"
        mv -fT "$1.new" "$1"
      fi
    elif [ -e "$note.absent" ]; then
      rm -rf "$1"
    fi
    rm -f "$note".{absent,written}
    # A wipe that was killed deletes the role's paths again, and needs their copies once more.
    is_own "$1" || rm -rf "$note.original"
  ) 8>/run/lock/ha-kubernetes-originals.lock
}

# put_back_all: deletes what the role has taken over, and puts back all originals.
put_back_all() {
  local note path
  rm -rf "${own_paths[@]}"
  for note in "$ORIGINALS"/*.{absent,original}; do
    path=${note##*/} path=${path%.*}
    ! exists "$note" || put_back "${path//%//}"
  done
  # Inner directories come first, as "%" sorts before ".".
  for note in "$ORIGINALS"/*.directory; do
    path=${note##*/} path=${path%.*}
    [ ! -e "$note" ] || rmdir "${path//%//}" 2>/dev/null || true
  done
  systemctl daemon-reload
  for note in "$ORIGINALS"/*.service.state; do
    path=${note##*/}
    put_back_unit "${path%.state}"
  done
}

# keep_unit UNIT: notes whether a service of the distribution was enabled and ran before the package took it over.
keep_unit() {
  [ -d "$ORIGINALS" ] || install -d -m 0700 "$ORIGINALS"
  unit_is_kept "$1" || systemctl show -p UnitFileState -p ActiveState "$1" | put_file "$ORIGINALS/$1.state" 0644
}

unit_is_kept() {
  [ -e "$ORIGINALS/$1.state" ]
}

# put_back_unit UNIT: enables and starts a service again that the package has stopped, if it was so before.
put_back_unit() {
  local note=$ORIGINALS/$1.state
  [ -e "$note" ] || return 0
  ! grep -qx UnitFileState=enabled "$note" || systemctl enable --quiet "$1" || true
  ! grep -qx ActiveState=active "$note" || systemctl start --no-block "$1" || true
  rm -f "$note"
}

# exists PATH: true also for a symbolic link to nothing.
exists() {
  [ -e "$1" ] || [ -L "$1" ]
}
