#!/usr/bin/env bash
# Prints the folder of a Pulumi CLI and its Node language host, for the front of PATH: the one that is on PATH already, else
# one built from its Go module.
#   pulumi.sh --found   prints nothing instead of building one
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
oldest=3.270.0

if found=$(command -v pulumi); then
  found=$(dirname "$(realpath "$found")")
  version=$("$found/pulumi" version 2>/dev/null || true)
  if [[ -x $found/pulumi-language-nodejs ]] && printf '%s\n' "$oldest" "${version#v}" | sort -VC; then
    echo "$found"
    exit
  fi
fi

[[ ${1:-} == --found ]] || exec "$here/build.sh" pulumi
