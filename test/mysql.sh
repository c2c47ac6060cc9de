#!/usr/bin/env bash
# Runs the sample's scripts on three real servers of MySQL, which Debian lacks: they come from conda-forge. Needs root and micromamba.
#   mysql.sh [VERSION]   8.4 by default
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The servers run as nobody, who may not look into the home of root.
readonly version=${1:-8.4}
readonly prefix=/var/cache/ha-kubernetes-tests/mysql-$version

if [[ ! -x $prefix/bin/mysqld ]]; then
  command -v micromamba >/dev/null || {
    echo "mysql.sh: micromamba is missing; next: install it, see https://mamba.readthedocs.io" >&2
    exit 1
  }
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "mysql-server=$version" "mysql-client=$version" >&2
fi
PATH=$prefix/bin:$PATH
mysqld --version >&2
node_modules/.bin/mocha --exit 'test/unit/samples/mysql*.spec.ts' --grep ', mysql '
