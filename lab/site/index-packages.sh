#!/usr/bin/env bash
# Makes a flat apt repository of a directory with Debian packages.
#   index-packages.sh DIRECTORY
set -euo pipefail

cd "$1"
for file in *.deb; do
  # A server would take the "%3a" of an epoch for a colon.
  name=${file%%_*}.deb
  [[ $file == "$name" ]] || mv "$file" "$name"
  dpkg-deb --field "$name"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name" "$(stat -c %s "$name")" "$(sha256sum <"$name" | cut -c1-64)"
done >Packages
