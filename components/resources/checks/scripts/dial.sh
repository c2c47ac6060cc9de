#!/usr/bin/env bash
set -euo pipefail

# dial SECONDS KUBECTL...: requests all paths of the API on standard input at once, and prints each answer after its line's number and a colon.
# Through a `kubectl proxy`, as a broken network holds up a hundred requests for seconds, and an ssh login has only ten sessions.
dial() {
  local directory proxy
  directory=$(mktemp -d)
  timeout $(($1 + 60)) "${@:2}" proxy --unix-socket="$directory/socket" >/dev/null </dev/null &
  proxy=$!
  while [ ! -S "$directory/socket" ] && kill -0 "$proxy"; do sleep 0.1; done
  awk '{ print "url = \"http://localhost" $0 "\"\noutput = " NR }' | (
    cd "$directory" && curl -qs --noproxy '*' --globoff --parallel --parallel-max 100 --max-time "$1" --unix-socket socket -K -
    grep -sH "" [0-9]*
  ) || true
  kill "$proxy" || true
  rm -rf "$directory"
}
