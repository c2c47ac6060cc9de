#!/usr/bin/env bash
set -euo pipefail

# The distributions of hosts. Another one needs its name in known_distribution, its package manager in ensure_packages, and the names of its
# packages at the calls of ensure_packages.

# known_distribution: ends with an error on a distribution that is not supported.
known_distribution() {
  local id version
  # shellcheck disable=SC1091
  id=$(. /etc/os-release && echo "$ID") version=$(. /etc/os-release && echo "${VERSION_ID:-}")
  case "$id $version" in
  "debian 12" | "debian 13" | "ubuntu 22.04" | "ubuntu 24.04" | "ubuntu 26.04") ;;
  *) die "the distribution is '$id $version'" "ha-kubernetes does not support it" \
    "install Debian 12 or 13, or Ubuntu 22.04, 24.04 or 26.04" ;;
  esac
}

# ensure_packages COMMAND=PACKAGE...: installs the packages whose command is missing, by the apt of Debian and Ubuntu.
ensure_packages() {
  local pair missing=()
  for pair in "$@"; do
    command -v "${pair%%=*}" >/dev/null || missing+=("${pair#*=}")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  # Without the second one Ubuntu 24.04 restarts services whose libraries were updated, on all hosts at once.
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  # One broken package source fails the update, but the lists of the others may be enough.
  apt_get update || true
  apt_get install -y --no-install-recommends "${missing[@]}" || die \
    "the packages ${missing[*]} can't be installed: $(sed -n 's/^E: //p' "$LOG_DIR/apt.log" | head -n 1 | cut -c1-200)" \
    "the host can't reach a mirror of its distribution, or apt is broken or busy$(outbound_note)" "on the host: apt-get install ${missing[*]}"
}

# apt_get ARGUMENT...: runs apt-get, again and again for up to 10 minutes while another program holds one of apt's locks. A new host
# updates itself in its first minutes, and apt's own DPkg::Lock::Timeout does not wait for the locks of its lists and archives.
apt_get() {
  local end=$((SECONDS + 600))
  until outbound apt-get -qq "$@" 2>&1 | tee "$LOG_DIR/apt.log"; do
    if [ "$SECONDS" -ge "$end" ] || ! grep -q '^E: Could not get lock' "$LOG_DIR/apt.log"; then
      return 1
    fi
    sleep 5
  done
}
