# shellcheck shell=bash
# shellcheck disable=SC2034
# Functions that all scripts of the sample "mysql" use. MYSQL_ENGINE is the engine, and names the file with its commands (mariadb.sh or
# mysql.sh). MYSQL_SERVERS lists the three servers as "NAME=ADDRESS ...".
#
# Each server has a record in table ha_kubernetes.role, which is not replicated: the number of the current term, and the name of its primary.
# A promotion begins a higher term, and servers that see a higher term adopt it. Two terms have a special meaning:
#    0  The server has no data yet. Instead of the primary the name says how the server starts: "dump" if a restore brought a dump to load,
#       "restored" if it brought none, and nothing if the server was not restored.
#   -1  The server is out of service; the name has the reason.
set -Eeuo pipefail

# Linux ignores this signal for the first process of a container, unless the process handles it.
trap 'exit 143' TERM

readonly PORT=${MYSQL_PORT:-3306}
readonly RUN=${MYSQL_RUN:-/run/mysqld}
readonly SECRETS=${MYSQL_SECRETS:-/etc/mysql-secrets}
# Name of this pod's server; empty in the pod of the promotion, which has none.
readonly ME=${MYSQL_NAME:-}
readonly DATA=${MYSQL_DATA:-/var/lib/mysql/data}
# DUMP is written for a backup. After a restore it becomes LOAD, which the server loads; the next backup doesn't delete that one.
readonly DUMP=${DATA%/*}/dump.sql LOAD=${DATA%/*}/load.sql
# Progress of a clone (MySQL only): "begun", then "made", then "started" when the server starts with the clone. Removed when it is in service.
readonly CLONE=${DATA%/*}/clone
readonly STATE=$RUN/state

declare -A ADDRESS=()
SERVERS=()
for pair in $MYSQL_SERVERS; do
  SERVERS+=("${pair%%=*}")
  ADDRESS[${pair%%=*}]=${pair#*=}
done
unset pair

# shellcheck source-path=SCRIPTDIR source=mariadb.sh
. "${BASH_SOURCE[0]%/*}/$MYSQL_ENGINE.sh"

say() { printf '%s %s\n' "$(date -u +%FT%TZ)" "$*" >&2; }

# connection SERVER: sets CONNECT, the arguments by which a client connects to a server as root
connection() {
  CONNECT=("--defaults-file=$SECRETS/root.cnf")
  if [[ $1 == "$ME" ]]; then
    CONNECT+=(--protocol=socket "--socket=$RUN/mysqld.sock")
  else
    CONNECT+=(--protocol=tcp "--host=${ADDRESS[$1]}" "--port=$PORT")
  fi
}

# ask SERVER [OPTION...]: runs the SQL from standard input on a server, with a timeout in case the server hangs
ask() {
  local CONNECT
  connection "$1"
  timeout "${ASK_SECONDS:-10}" "$CLIENT" "${CONNECT[@]}" --connect-timeout=2 --batch --skip-column-names "${@:2}"
}

# State of each server when `look` last asked it, by SERVER.FIELD:
#   term, primary        the server's record
#   closed               1 if the server is read-only
#   has                  ids of all transactions that the server has received
#   received             ids of those that it received as a replica
#   source               address of the server from which it replicates
#   receiving, applying  state of the two threads of replication: Yes, No or Connecting
#   error                why replication stopped, or nothing
declare -A SEEN=()

# look SERVER: reads a server's state into SEEN; fails if the server does not answer
look() {
  local text key value CONNECT
  local -A said=()
  connection "$1"
  text=$(status_sql | timeout 10 "$CLIENT" "${CONNECT[@]}" --connect-timeout=2 --batch --vertical 2>/dev/null) || return 1
  while IFS=: read -r key value; do
    key=${key//[[:space:]]/}
    [[ -z $key || $key == \** ]] || said[$key]=${value# }
  done <<<"$text"
  [[ -n ${said[term]:-} ]] || return 1
  translate "$1"
}

# record SERVER TERM PRIMARY: writes a server's record, unless the record has a higher term already
record() { unlogged "$1" <<<"UPDATE ha_kubernetes.role SET term = $2, name = '$3' WHERE term BETWEEN 0 AND $2;"; }

# Databases that exist on every new server, as a list in SQL.
readonly OWN_SCHEMAS="'mysql', 'sys', 'performance_schema', 'information_schema', 'ha_kubernetes'"

# dump SERVER: prints a consistent dump of all databases, without accounts; it locks nothing
dump() {
  local CONNECT lines line name names=()
  lines=$(ask "$1" <<<"SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN ($OWN_SCHEMAS)")
  while IFS= read -r line; do
    # The client escapes a backslash, a tab or a line break in a name.
    printf -v name %b "$line"
    [[ -z $name ]] || names+=("$name")
  done <<<"$lines"
  connection "$1"
  "$DUMPER" "${CONNECT[@]}" "${DUMP_OPTIONS[@]}" --single-transaction --routines --events --databases -- "${names[@]}"
}
