#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -Eeuo pipefail

# Other locales may print decimal commas or sort letters differently, which breaks arithmetic and comparisons.
export LC_ALL=C
# A hardened secure_path of sudo may lack the directories of the package's programs.
[[ :$PATH: == *:/usr/local/bin:* ]] || PATH=/usr/local/bin:$PATH
[[ :$PATH: == *:/usr/local/sbin:* ]] || PATH=/usr/local/sbin:$PATH
export PATH=$PATH:/usr/sbin:/sbin

# `timeoutFactor` of the config.
: "${TIMEOUT_FACTOR:=1}"
# Parameters from the command line, by name: ${param[address]}.
declare -A param=()
# Runs the last command of a pipe in this shell, so that `die` there ends the whole script.
shopt -s lastpipe
# A load balancer beside another role has another name: see sharedHost.ts.
readonly OWN=${OWN_NAME:-ha-kubernetes}
readonly STATE_DIR=/var/lib/$OWN
readonly LOG_DIR=/var/log/$OWN
# kubectl's cache, deleted by the next boot.
export KUBECACHEDIR=/run/ha-kubernetes-cache
# Lock of this script, such as ha-kubernetes-master.sh.lock. The oldest master also runs the scripts of checks and removals, at the same time.
lock=${0##*/}
lock=/run/lock/${lock#.}.lock
# Exit code of `die`: the operator has read the error already. It passes through $(...), where `die` ends only a subshell.
readonly EXPLAINED=70
step_title="start"
secrets="" inputs=""
log="" failed=""
timings=""
# "yes" when the phase has run to its end. Without it exit code 0 means that a signal ended the script.
complete=""
# Functions to call at the end of the phase, also after an error, in this order; each gets the exit code.
at_end=()

main() {
  local phase=${1:?phase} pair
  shift
  for pair in "$@"; do
    param["${pair%%=*}"]=${pair#*=}
  done
  become_root "$phase" "$@"
  # The script of `ha check` leaves neither notes nor logs, and ends here.
  ! defined check_host || check_host
  make_directory "$STATE_DIR"
  install -d -m 0700 "$LOG_DIR"
  exec 3>&1 4>&2 9>"$lock"
  # Waits for another run on this host, which may still go on after its `pulumi up` was killed.
  flock -w $((600 * TIMEOUT_FACTOR)) 9 || {
    echo "${param[host]}: another run of ha-kubernetes has held $lock for $((10 * TIMEOUT_FACTOR)) minutes. Next: see what runs there: pgrep -af ha-kubernetes-" >&4
    exit 75
  }
  log=$LOG_DIR/$phase.log
  exec >>"$log" 2>&1
  echo "== $(date -Is) $phase"
  trap 'failed=$BASH_COMMAND' ERR
  trap 'finish $?' EXIT
  # The scripts of checks and removals keep no notes.
  ! defined host_format || host_format
  note_name "$phase"
  keep_script
  ! defined drift_begin || drift_begin
  "phase_$phase"
  complete=yes
  # Bash reads a script while it runs, and a later `up` may have put a longer one in its place: it would go on there.
  exit 0
}

# defined FUNCTION: true if this script has that function.
defined() {
  declare -F "$1" >/dev/null
}

# make_directory PATH: `mkdir -p`, without a process where the directory exists. It runs for every file that is written.
make_directory() {
  [ -d "$1" ] || mkdir -p "$1"
}

# read_note VARIABLE NAME: sets a variable to the text of a note in $STATE_DIR; empties it and fails if there is none.
read_note() {
  printf -v "$1" %s ""
  [ -e "$STATE_DIR/$2" ] && printf -v "$1" %s "$(<"$STATE_DIR/$2")"
}

# note_differs NAME TEXT: true unless the note has this text.
note_differs() {
  local noted
  read_note noted "$1" || true
  [ "$noted" != "$2" ]
}

# note_name PHASE: notes the host's name in the config. Where a host was renamed, Pulumi first builds it under the new name and then runs the
# wipe under the old one, which must do nothing.
note_name() {
  local name
  read_note name host || true
  [ "$name" != "${param[host]}" ] || return 0
  if [ "$1" != wipe ]; then
    # A renamed node joins again under its new name, after a reset.
    [ -z "$name" ] || mv -f "$STATE_DIR/built" "$STATE_DIR/kubeadm-started" 2>/dev/null || true
    echo "${param[host]}" | put_file "$STATE_DIR/host" 0644
  elif [ -n "$name" ]; then
    echo "nothing wiped: this host is $name now" >&3
    complete=yes
    exit 0
  fi
}

# keep_script: keeps a copy of this script, for `ha` and for the wipe after the home directory was cleaned: see scriptFile.ts. A full disk must
# not stop the phase, which may be the one that makes room.
keep_script() {
  local copy=$STATE_DIR/${0##*/}
  [[ ${0##*/} == .ha-kubernetes-*.sh ]] || return 0
  # Pulumi may be writing the next script into the file just now.
  cmp -s "$0" "$copy" || { cp "$0" "$copy.part" && [[ $(tail -n 1 "$copy.part") == "main "* ]] && chmod 0644 "$copy.part" && mv -f "$copy.part" "$copy"; } ||
    rm -f "$copy.part" || true
}

# become_root PHASE ARGS...: starts the script again as root, with the same standard input.
become_root() {
  [ "$EUID" -ne 0 ] || return 0
  local said without="a password" line
  line="$(id -un) ALL=(ALL) NOPASSWD: ALL"
  said=$(sudo -n true 2>&1) || {
    [[ $said != *"must have a tty"* ]] || without="a terminal" line="Defaults:$(id -un) !requiretty"
    echo "${param[host]}: the ssh user $(id -un) is not root and may not use sudo without $without. Next: add '$line' to sudoers, or set ssh.user to root." >&2
    exit 77
  }
  exec sudo -n bash "$0" "$@"
}

# step TITLE COMMAND...: runs one step of a phase and notes its time.
step() {
  local from=$EPOCHREALTIME code
  step_title=$1
  shift
  echo "-- $step_title"
  "$@"
  # Reached after a failure too in `step ... || die ...`, where bash ignores `set -e`.
  code=$?
  timings+=" ${step_title// /_}=$(elapsed "$from")"
  return "$code"
}

# elapsed START: prints the seconds since START, an EPOCHREALTIME, with one decimal.
elapsed() {
  local us=$((${EPOCHREALTIME/./} - ${1/./}))
  printf '%d.%d' $((us / 1000000)) $((us % 1000000 / 100000))
}

# die SEEN CAUSE NEXT: ends the script with an error for the operator: what was seen, the likely cause, and the next command.
die() {
  echo "${param[host]}: $1. Likely cause: $2. Next: $3.$(firewall_note)" >&4
  echo "$1" >&2
  exit "$EXPLAINED"
}

# firewall_note: prints a hint for every error if the operator's own firewall is active, as that may be the cause.
firewall_note() {
  local name=""
  if [[ "$(ufw status 2>/dev/null)" == "Status: active"* ]]; then
    name=ufw
  elif [ "$(firewall-cmd --state 2>/dev/null)" = running ]; then
    name=firewalld
  fi
  [ -z "$name" ] || echo " Mind that $name is active on this host: docs/hosts.md lists the ports that it must let pass."
}

# finish CODE: runs at the end of every phase. Prints the time of each step; after an error other than `die`, where the phase failed.
finish() {
  local job
  trap - EXIT
  # 143 is the exit code of a program that SIGTERM ended.
  [ "$1" -ne 0 ] || [ -n "$complete" ] || set -- 143
  # Before the jobs, whose output would push the error out of the log's end.
  if [ "$1" -ne 0 ] && [ "$1" -ne "$EXPLAINED" ]; then
    {
      echo "${param[host]}: '${failed:0:80}' failed at '$step_title' (exit code $1). Next: read $log on the host.$(firewall_note) Its end:"
      tail -n 6 "$log" | cut -c1-300
    } >&4 || true
  fi
  for job in "${at_end[@]}"; do
    "$job" "$1" || true
  done
  [ "$1" -ne 0 ] || echo "${timings# }" >&3 || true
  exit "$1"
}

# retry SECONDS PAUSE COMMAND...: repeats a command until it succeeds; fails when the time is over, which the config's `timeoutFactor` multiplies.
retry() {
  retry_briefly $(($1 * TIMEOUT_FACTOR)) "${@:2}"
}

# retry_briefly SECONDS PAUSE COMMAND...: the same without that factor, for a time that has it already, or in which clients are not served.
retry_briefly() {
  local end=$((SECONDS + $1)) pause=$2
  shift 2
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep "$pause"
  done
}

# await_jobs PID...: waits for all of these jobs, and then ends the script if one has failed.
await_jobs() {
  local job code=0
  for job in "$@"; do wait "$job" || code=$?; done
  [ "$code" -eq 0 ] || exit "$code"
}

# default_gc: takes back the settings of goSettings.ts, with which etcd's programs would be slow on a large database.
default_gc() {
  unset GOGC GOMEMLIMIT
}

# boot_time: prints when this host started, in seconds since 1970. Computed from the uptime, as the clock may have been wrong at that moment, and
# from that of process 1, as the kernel of a container started earlier.
boot_time() {
  echo $((EPOCHSECONDS - $(ps -o etimes= -p 1)))
}

# put_file PATH MODE: writes standard input to a file. A killed run leaves the old file, never a part of the new one. In a role's
# script the wipe takes the change back (originals.sh), as does a failed trial (trial.sh).
put_file() {
  local new=${1%/*}/.new.$BASHPID
  ! defined keep_original || keep_original "$1"
  make_directory "${1%/*}"
  # On a full disk the partial file would take the last space.
  write_new "$new" "$2" || {
    rm -f "$new"
    return 1
  }
  if [ -e "$1" ] && cmp -s "$new" "$1" && [ "$(stat -c %a "$1")" = "${2#0}" ]; then
    rm -f "$new"
  else
    ! defined keep_before || keep_before "$1"
    ! defined keep_edit || keep_edit "$1"
    mv -f "$new" "$1"
  fi
  ! defined note_written || note_written "$1"
  ! defined keep_copy || keep_copy "$1"
}

# write_new PATH MODE: writes standard input to a new file, which nobody else can open meanwhile. Not by `install /dev/stdin`, on which the Rust
# coreutils of Ubuntu fail.
write_new() {
  [ ! -e "$1" ] || rm -f "$1"
  (umask 077 && exec cat >"$1") && chmod "$2" "$1"
}

# checked_file PATH MODE COMMAND...: like put_file, but first runs COMMAND on the new file, and ends with an error if that fails.
checked_file() {
  local path=$1 mode=$2 new
  shift 2
  ! defined keep_original || keep_original "$path"
  make_directory "${path%/*}"
  new=$(mktemp "${path%/*}/.check.XXXXXX")
  cat >"$new"
  if ! "$@" "$new" >"$LOG_DIR/check" 2>&1; then
    cat "$LOG_DIR/check"
    rm -f "$new"
    die "the new $path is refused: $(grep -iE 'alert|error|unknown|invalid|line' "$LOG_DIR/check" | head -n 1 | cut -c1-200)" \
      "a wrong value in the stack's config, or a version of the binary that ha-kubernetes does not support" \
      "read $LOG_DIR/check on the host; the service still runs with its old config"
  fi
  put_file "$path" "$mode" <"$new"
  rm -f "$new"
}

# filled NAME: prints an embedded file in which each @NAME@ is replaced by the parameter of that name.
filled() {
  local text key
  text=$(embedded "$1")
  for key in "${!param[@]}"; do
    text=${text//"@$key@"/"${param[$key]}"}
  done
  printf '%s\n' "$text"
}

# receive_secrets: takes files from standard input, each after a line "=== PATH", and writes them with mode 0600.
receive_secrets() {
  secrets=$(cat)
  write_secrets
}

# write_secrets: writes the files in $secrets; called again after a reset has deleted them.
write_secrets() {
  local line path="" text=""
  ! defined await_certificates || await_certificates
  while IFS= read -r line; do
    if [[ $line != "=== "* ]]; then
      text+=$line$'\n'
      continue
    fi
    [ -z "$path" ] || printf '%s' "$text" | put_file "$path" 0600
    path=${line#=== } text=""
  done <<<"$secrets"$'\n'"=== "
}

# read_inputs: takes the secrets from standard input, and sets `inputs` to one sum of this script, its parameters and secrets.
read_inputs() {
  local key
  secrets=$(cat)
  inputs=$({
    cat "$0"
    printf '%s\n' "$secrets"
    for key in $(printf '%s\n' "${!param[@]}" | sort); do echo "$key=${param[$key]}"; done
  } | sha256sum)
}

# note_inputs: notes that this host has everything that the inputs of this phase ask for. On a new cluster `stage` installs all, and `apply`
# sees by this note that nothing is left to do.
note_inputs() {
  printf '%s\n' "$inputs" | put_file "$STATE_DIR/applied/inputs" 0600
}

# inputs_changed: true if the inputs differ from those noted. It deletes the note, so that the next run repeats a change that fails, also if the
# change was taken back.
inputs_changed() {
  note_differs applied/inputs "$inputs" || return 1
  rm -f "$STATE_DIR/applied/inputs"
}

# start_unit UNIT FILE...: enables a unit, and restarts it if it does not run or one of its files has changed since its last start. The files
# are noted after the restart, so that the next run repeats a restart that was killed.
start_unit() {
  local unit=$1 loaded noted current=""
  if read_note noted "applied/$unit" && [ "$noted" = "$(files_sum "${@:2}")" ] && systemctl is-active --quiet "$unit"; then current=yes; fi
  # A reload reads all units, for 0.3 s of CPU time. One that is not in memory is read at its start.
  if [ -n "$current" ] && [ "$(systemctl show --value -p NeedDaemonReload "$unit")" = no ] && systemctl is-enabled --quiet "$unit"; then return; fi
  loaded=$(systemctl list-units --all --no-legend "${unit%.*}.*") || loaded=unknown
  systemctl enable --quiet --no-reload "$unit"
  [ -z "$loaded" ] || systemctl daemon-reload
  if [ -z "$current" ]; then
    systemctl restart "$unit" || die "the service $unit does not start: $(why_not "$unit")" \
      "that error" "on the host: journalctl -u $unit -n 50"
    note_start "$@"
  fi
}

# note_start UNIT FILE...: notes the files with which a unit was started, for start_unit.
note_start() {
  files_sum "${@:2}" | put_file "$STATE_DIR/applied/$1" 0600
}

# forget_start UNIT: lets start_unit restart a unit whose files are the same.
forget_start() {
  echo unknown | put_file "$STATE_DIR/applied/$1" 0600
}

# files_sum FILE...: prints one sum of these files and their names.
files_sum() {
  sha256sum "$@" | sha256sum
}

# why_not UNIT: prints the last line of its journal that looks like an error.
why_not() {
  journalctl -u "$1" -n 40 -o cat --no-pager 2>/dev/null | grep -iE 'error|fail|fatal|cannot|alert' | tail -n 1 | cut -c1-200
}
