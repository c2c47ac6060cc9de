#!/usr/bin/env bash
# Prints what `ha init` writes into a host's entry, as lines NAME=VALUE. Changes nothing.
set -euo pipefail
# A new line first, in case a login script has printed half a line.
echo
echo "hostname=$(uname -n)"
echo "machine=$(uname -m)"
echo "cpus=$(getconf _NPROCESSORS_ONLN)"
awk '$1 == "MemTotal:" { print "memoryKiB=" $2 }' /proc/meminfo
ip -4 -o address show scope global | awk '{ print "network=" $2 " " $4 }'
ip -4 route show default | sed -n 's/.* dev \([^ ]*\).*/defaultDevice=\1/p'
