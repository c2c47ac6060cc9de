#!/usr/bin/env bash
# Runs the lab in a clone as on a machine with internet, but without Go or caches. Needs a mount namespace of its own.
#   newMachine.sh CLONE CA LINE_OF_HOSTS ARGUMENT...
set -euo pipefail

cd "$1"
work=$(dirname "$PWD")
cat /etc/ssl/certs/ca-certificates.crt "$2" >"$work/cas"
printf '%s\n' "$3" | cat /etc/hosts - >"$work/hosts"
mount --bind "$work/cas" /etc/ssl/certs/ca-certificates.crt
mount --bind "$work/hosts" /etc/hosts
for program in $(type -ap go pulumi); do
  mount --bind /dev/null "$program"
done
export HA_KUBERNETES_CACHE=$work/cache npm_config_cache=$work/npm
trap 'npm run --silent lab -- down' EXIT
npm run --silent lab -- up "${@:4}"
