#!/usr/bin/env bash
set -euo pipefail

# quorum_of COUNT: prints how many of that many members must agree before etcd accepts a write. The same as `quorum` in spec/quorum.ts.
quorum_of() {
  echo $(($1 / 2 + 1))
}
