# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154
# Commands of MariaDB 10.11.

readonly CLIENT=mariadb
readonly ADMIN=mariadb-admin
readonly SERVER=mariadbd
readonly DUMPER=mariadb-dump
readonly DUMP_OPTIONS=()

# initialise CONFIG DATA SQL: makes a data folder, and runs the SQL file, which makes the accounts
initialise() {
  # --force: without it a host name that doesn't resolve is an error.
  mariadb-install-db --defaults-file="$1" --datadir="$2" --skip-log-bin --force --auth-root-authentication-method=normal --skip-test-db >&2
  {
    # Removes the accounts of root that have no password; MariaDB makes one for each name of the host.
    echo "DELETE FROM mysql.global_priv WHERE user = 'root';"
    echo "DELETE FROM mysql.proxies_priv;"
    echo 'FLUSH PRIVILEGES;'
    cat "$3"
  } | mariadbd --defaults-file="$1" --datadir="$2" --skip-log-bin --bootstrap >&2
}

# unlogged SERVER: runs the SQL from standard input without writing it to the binary log; root may write to a read-only server
unlogged() {
  {
    echo 'SET SESSION sql_log_bin = 0;'
    cat
  } | ask "$1"
}

status_sql() {
  cat <<'SQL'
SELECT term, name AS `primary`, @@read_only AS closed, @@gtid_binlog_state AS logged, @@gtid_slave_pos AS applied FROM ha_kubernetes.role;
SHOW SLAVE STATUS;
SQL
}

# translate SERVER: copies MariaDB's answer from `said` into SEEN
translate() {
  local error=
  # 1236: the source no longer has the transactions that are missing here. MariaDB retries after all other errors of receiving.
  if [[ ${said[Last_IO_Errno]:-0} == 1236 ]]; then error=${said[Last_IO_Error]}; fi
  if [[ ${said[Last_SQL_Errno]:-0} != 0 ]]; then error=${said[Last_SQL_Error]}; fi
  SEEN[$1.term]=${said[term]}
  SEEN[$1.primary]=${said[primary]}
  SEEN[$1.closed]=${said[closed]}
  SEEN[$1.has]=${said[logged]},${said[applied]},${said[Gtid_IO_Pos]:-}
  SEEN[$1.received]=${said[Gtid_IO_Pos]:-}
  SEEN[$1.source]=${said[Master_Host]:-}
  SEEN[$1.receiving]=${said[Slave_IO_Running]:-No}
  SEEN[$1.applying]=${said[Slave_SQL_Running]:-No}
  SEEN[$1.error]=$error
}

# lacks SERVER THEIRS OURS: prints the transactions that are in THEIRS but not in OURS, two lists of ids as DOMAIN-SERVER-NUMBER.
# The numbers of one server have no gaps, so it is enough to compare the highest number of each server.
lacks() {
  local gtid
  local -A highest=()
  for gtid in ${3//,/ }; do
    if ((${gtid##*-} > ${highest[${gtid%-*}]:-0})); then highest[${gtid%-*}]=${gtid##*-}; fi
  done
  for gtid in ${2//,/ }; do
    ((${gtid##*-} <= ${highest[${gtid%-*}]:-0})) || echo "$gtid"
  done
}

# seed SERVER: copies all data of SERVER to this pod's empty server, together with the position in SERVER's binary log
seed() {
  local CONNECT logged name position states=()
  logged=$(ask "$1" <<<'SELECT @@gtid_binlog_state')
  # Removes the databases of an earlier attempt that was interrupted.
  unlogged "$ME" < <(ask "$ME" --raw <<<"SELECT CONCAT('DROP DATABASE \`', REPLACE(schema_name, '\`', '\`\`'), '\`;')
    FROM information_schema.schemata WHERE schema_name NOT IN ($OWN_SCHEMAS)")
  ask "$ME" <<<'STOP SLAVE; RESET SLAVE ALL; RESET MASTER;'
  connection "$1"
  # Reads in a single transaction without locks, so that commits and the dump don't wait for each other.
  mariadb-dump "${CONNECT[@]}" --all-databases --single-transaction --master-data=1 --gtid --routines --events \
    --flush-privileges --ignore-table=ha_kubernetes.role --ignore-table=mysql.gtid_slave_pos |
    ASK_SECONDS=${SEED_SECONDS:-3600} unlogged "$ME"
  position=$(ask "$ME" <<<'SELECT @@gtid_slave_pos')
  for name in ${logged//,/ }; do
    [[ $position == "${name%-*}"-* ]] || states+=("$name")
  done
  [[ -z $position ]] || states+=("$position")
  # A dump brings no binary log. This records which transactions its data contains, for later comparisons.
  local IFS=,
  ask "$ME" <<<"RESET MASTER; SET GLOBAL gtid_binlog_state = '${states[*]}';"
}

# load FILE: loads a dump into this pod's read-only server; may be repeated after an interruption
load() { ASK_SECONDS=${SEED_SECONDS:-3600} ask "$ME" <"$1"; }

# stop_receiving: stops receiving transactions; those that were received are still applied
stop_receiving() { ask "$ME" <<<'STOP SLAVE IO_THREAD;'; }

# drain: waits until all received transactions are applied. Restarting replication instead would discard them and request them again from the
# source, which may be gone.
drain() {
  look "$ME" || return 1
  local received=${SEEN[$ME.received]}
  [[ -z $received ]] || [[ $(ASK_SECONDS=70 ask "$ME" <<<"SELECT MASTER_GTID_WAIT('$received', 60)") == 0 ]]
}

# follow SERVER: makes this pod's server a replica of SERVER, which acknowledges the transactions that it receives
follow() {
  local password out
  password=$(<"$SECRETS/replication")
  # An error of the client quotes the statement, and with it the password.
  out=$(ask "$ME" 2>&1 <<<"STOP SLAVE;
    SET GLOBAL gtid_slave_pos = @@gtid_current_pos;
    SET GLOBAL rpl_semi_sync_slave_enabled = 1;
    CHANGE MASTER TO master_host = '${ADDRESS[$1]}', master_port = $PORT, master_user = 'replication',
      master_password = '$password', master_use_gtid = slave_pos, master_connect_retry = 2;
    START SLAVE;") || {
    say "${out//$password/[secret]}"
    return 1
  }
}

start_replication() { ask "$ME" <<<'SET GLOBAL rpl_semi_sync_slave_enabled = 1; START SLAVE;'; }

# open_for_writes: makes this pod's server writable; from the first commit on each waits for a replica
open_for_writes() {
  ask "$ME" <<<'STOP SLAVE; SET GLOBAL gtid_slave_pos = @@gtid_current_pos; RESET SLAVE ALL;
    SET GLOBAL rpl_semi_sync_master_enabled = 1; SET GLOBAL read_only = 0;'
}

# close_for_writes: makes this pod's server read-only. Setting read_only waits for open commits, which may wait for a replica for ever: the
# connections of those clients are closed without an answer. Semi-synchronous replication ends last: otherwise these commits would be
# acknowledged although no replica has them.
close_for_writes() {
  ask "$ME" <<<'SET SESSION lock_wait_timeout = 2; SET GLOBAL read_only = 1;' || true
  ask "$ME" < <(ask "$ME" <<<"SELECT CONCAT('KILL ', id, ';') FROM information_schema.processlist
    WHERE id <> CONNECTION_ID() AND user NOT IN ('system user', 'event_scheduler', 'replication', 'probe')") || true
  ask "$ME" <<<'SET SESSION lock_wait_timeout = 5; SET GLOBAL read_only = 1; SET GLOBAL rpl_semi_sync_master_enabled = 0;'
}
