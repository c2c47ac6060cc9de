#!/usr/bin/env bash
# Installs Debian packages on this machine in the same way as on hosts: it waits while another program holds apt's lock.
#   install-packages.sh [PACKAGE...]     without a package: only updates the lists of packages
set -euo pipefail

# shellcheck source-path=SCRIPTDIR source=../components/host/scripts/packages.sh
source "$(dirname "${BASH_SOURCE[0]}")/../components/host/scripts/packages.sh"
# shellcheck source-path=SCRIPTDIR source=../components/host/scripts/outbound.sh
source "$(dirname "${BASH_SOURCE[0]}")/../components/host/scripts/outbound.sh"

readonly POLICY=/usr/sbin/policy-rc.d
LOG_DIR=$(mktemp -d)
made_policy=
trap 'rm -rf "$LOG_DIR"; [[ ! $made_policy ]] || rm -f "$POLICY"' EXIT
# Keeps the packages' services from starting: the lab needs only the programs.
if [[ ! -e $POLICY ]]; then
  made_policy=1
  printf '#!/bin/sh\nexit 101\n' >"$POLICY"
  chmod 0755 "$POLICY"
fi

export DEBIAN_FRONTEND=noninteractive
# One package source that can't be read makes the update fail; the lists of the others may suffice.
apt_get update >/dev/null || true
(($# == 0)) || apt_get install -y --no-install-recommends "$@" >/dev/null || {
  tail -n 20 "$LOG_DIR/apt.log" >&2
  exit 1
}
