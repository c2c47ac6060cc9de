#!/usr/bin/env bash
# Measures `npm run lab` on a machine that never ran it, as a multiple of the time that compiling Kubernetes alone takes. As root:
#   bench/first-cluster.sh     half an hour on 2 quiet processors
# All caches begin empty: the lab's programs, Go's packages and modules. The lab of this checkout is removed before and afterwards.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

caches=$(mktemp -d)
# Go makes its modules read-only.
trap 'npm run --silent lab -- down; chmod -R u+w "$caches"; rm -rf "$caches"' EXIT

# with_empty_caches COMMAND...
with_empty_caches() {
  chmod -R u+w "$caches"
  rm -rf "${caches:?}"/*
  HA_KUBERNETES_CACHE=$caches/lab GOCACHE=$caches/go GOMODCACHE=$caches/modules "$@"
}

npm run --silent lab -- down
from=$SECONDS
with_empty_caches bash lab/tools/build.sh kubernetes >/dev/null
kubernetes=$((SECONDS - from))
from=$SECONDS core=''
while IFS= read -r line; do
  echo "$line"
  [[ $core || $line != "The cluster stands"* ]] || core=$((SECONDS - from))
done < <(with_empty_caches npm run --silent lab -- up --programs compile 2>&1)
all=$((SECONDS - from))
awk -v k="$kubernetes" -v c="$core" -v a="$all" 'BEGIN {
  printf "Kubernetes alone: %d s\nusable cluster: %d s, %.1f x\nall add-ons: %d s, %.1f x\n", k, c, c / k, a, a / k }'
