#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Downloads and installs pinned programs. The embedded file "artifacts" has a line "NAME PATH SHA256 [MEMBER...]" for each; with "-" as
# SHA256 the sum is in the bundle's manifest. The manifest has lines "SHA256 PATH [IMAGE...]", and its own sum is MANIFEST_SHA256.
readonly CACHE=/var/cache/ha-kubernetes

# fetch_manifest: downloads the manifest, if the artifacts come from a bundle.
fetch_manifest() {
  [ -z "$MANIFEST_SHA256" ] || download manifest.txt "$MANIFEST_SHA256" >/dev/null
}

# file_sum FILE: prints its sha256. openssl uses the processor's instructions for that, which Debian 12's sha256sum does not: hashing the
# kubelet's binary takes 0.2 s instead of 1 s.
file_sum() {
  local line
  line=$(openssl dgst -sha256 -r "$1") && echo "${line%% *}"
}

# download PATH SHA256: downloads a file, unless the cache has it, and prints its path in the cache. Ends with an error if its sum differs.
download() {
  local file="$CACHE/$2" sum
  # A cached file is checked too: a loss of power may have cut it off.
  if [ ! -e "$file" ] || [ "$(file_sum "$file")" != "$2" ]; then
    [ ! -e "$file" ] || rm -f "$file"
    make_directory "$CACHE"
    patiently download_patience download_failed "$ARTIFACT_BASE/$1" fetch_url "$ARTIFACT_BASE/$1" "$file.part"
    sum=$(file_sum "$file.part")
    if [ "$sum" != "$2" ]; then
      rm -f "$file.part"
      die "$ARTIFACT_BASE/$1 has sha256 $sum, pinned is $2" "the file was changed, or a proxy answered in its place" \
        "don't use it; compare with the publisher's checksum"
    fi
    mv -f "$file.part" "$file"
  fi
  echo "$file"
}

# fetch_url URL FILE: downloads a file, or leaves nothing of it. A transfer that stalls for 30 s counts as cut off.
fetch_url() {
  local code=0
  outbound curl -fsSL --connect-timeout 10 --speed-limit 100 --speed-time 30 -o "$2" "$1" || code=$?
  [ "$code" -eq 0 ] || rm -f "$2"
  return "$code"
}

# patiently PATIENCE FAILED WHAT COMMAND...: repeats a command that fetches WHAT as long as that can help. PATIENCE CODE WORDS prints the
# seconds for that; FAILED WHAT CODE WORDS then ends with an error.
patiently() {
  local from=$SECONDS pause=1 code words
  until words=$("${@:4}" 2>&1 >/dev/null); do
    code=$?
    [ $((SECONDS - from)) -lt "$("$1" "$code" "$words")" ] || "$2" "$3" "$code" "$words"
    sleep "$pause"
    [ "$pause" -ge 8 ] || pause=$((pause * 2))
  done
}

# download_patience CODE WORDS: prints for how many seconds a download is repeated, from curl's exit code and output. The codes are those of
# https://curl.se/libcurl/c/libcurl-errors.html.
download_patience() {
  if server_falters "$@"; then
    echo 120
  elif [[ $1 =~ ^(5|6|7|28|35|52|56)$ ]]; then
    echo 15
  else
    echo 0
  fi
}

# server_falters CODE WORDS: true if the server is there, but turns the request away for now, or breaks its answer off.
server_falters() {
  local status='(408|429|50[0234])'
  [[ $1 =~ ^(18|92)$ || $2 =~ (error:|response|code)\ $status|[:\ ]$status\ [A-Z]|too\ slow|unexpected\ EOF|reset\ by\ peer ]]
}

# download_failed URL CODE WORDS: ends with an error, from curl's exit code and output.
download_failed() {
  local words cause next="on the host: curl -fI $1"
  # curl repeats a malformed proxy address with its login.
  words=$(sed -nE 's|[^/ ]*@||; s/^curl: \([0-9]+\) //p' <<<"$3" | tail -n 1 | cut -c1-200)
  cause="this host can't reach that address, or artifacts.baseUrl is wrong$(outbound_note)"
  [ ! -e "$PROXY_FILE" ] || next="on the host: set -a; . $PROXY_FILE; curl -fI $1"
  ! server_falters "$2" "$3" || cause="the server or a proxy is overloaded, or limits this site's requests" next="pulumi up again, later"
  [ "$2" -ne 23 ] || cause="the disk is full" next="make room there (df -h $CACHE), then pulumi up again"
  [[ $words != *" 404"* ]] || cause="there is no such version, or the mirror lacks it" next="check the version in the config; $next"
  [ "$2" -ne 60 ] || cause="the CA of the server, or of a proxy that opens TLS, is not in trustedCas"
  die "$1 can't be fetched (curl exit code $2)${words:+: $words}" "$cause" "$next"
}

# artifact NAME: sets artifact_path, artifact_sum and artifact_members, which the functions below read.
artifact() {
  local name
  [ -n "${artifact_lines:-}" ] || artifact_lines=$(embedded artifacts)
  while read -r name artifact_path artifact_sum artifact_members; do
    [ "$name" = "$1" ] || continue
    [ "$artifact_sum" != - ] || sum_from_manifest
    return 0
  done <<<"$artifact_lines"
  die "no artifact is called $1" "a bug in ha-kubernetes" "report it"
}

# sum_from_manifest: sets artifact_sum to the sum that the bundle has for artifact_path.
sum_from_manifest() {
  local path=""
  while read -r artifact_sum path _ || [ -n "$path" ]; do
    [ "$path" != "$artifact_path" ] || return 0
  done <"$CACHE/$MANIFEST_SHA256" || true
  die "the bundle has no $artifact_path" "a bundle made for other versions, or a version that does not exist" \
    "check the version in the config; make the bundle again and set artifacts.manifestSha256"
}

# fetch_artifact NAME: downloads an artifact that is not installed yet, so that its installation is short later.
fetch_artifact() {
  artifact "$1"
  installed "$1" || download "$artifact_path" "$artifact_sum" >/dev/null
}

# install_binary NAME TARGET: installs an artifact that is one program.
install_binary() {
  artifact "$1"
  installed "$1" && return
  local file
  file=$(download "$artifact_path" "$artifact_sum")
  note_installing "$1"
  place "$file" "$2"
  note_installed "$1" "$2"
}

# install_tar NAME FOLDER: installs the listed members of a tar.gz, all directly in FOLDER.
install_tar() {
  artifact "$1"
  installed "$1" && return
  local file member temp
  file=$(download "$artifact_path" "$artifact_sum")
  temp=$(mktemp -d "$CACHE/unpack.XXXXXX")
  # shellcheck disable=SC2086
  tar -xzf "$file" -C "$temp" --no-same-owner $artifact_members
  note_installing "$1"
  for member in $artifact_members; do
    place "$temp/$member" "$2/${member##*/}"
  done
  rm -rf "$temp" "$file"
  note_installed "$1" "$2/${member##*/}"
}

# place FILE TARGET: links or copies a program to TARGET. A killed run leaves no partial program there.
place() {
  # The cache's file may be the program itself already, from a run that was killed before its note.
  [ ! "$1" -ef "$2" ] || return 0
  keep_original "$2"
  ! defined keep_before || keep_before "$2"
  make_directory "${2%/*}"
  cp -lf "$1" "$2.new" 2>/dev/null || cp -f "$1" "$2.new"
  chmod 0755 "$2.new"
  mv -f "$2.new" "$2"
}

# installed NAME: true if the program is installed in its pinned version. Call `artifact NAME` before.
installed() {
  local noted
  read_note noted "installed/$1" || return 1
  [ "${noted% *}" = "$artifact_sum" ] && [ -x "${noted#* }" ]
}

# note_installing NAME: lets `installed` fail for the earlier version too, of which a killed run may leave only some programs.
note_installing() {
  local noted
  read_note noted "installed/$1" || return 0
  echo "${noted% *} -" | put_file "$STATE_DIR/installed/$1" 0644
}

# note_installed NAME PROGRAM: notes the pinned sum for `installed`.
note_installed() {
  local before
  # The program that this one replaces would stay in the cache for ever.
  read_note before "installed/$1" || true
  [ -z "$before" ] || [ "${before%% *}" = "$artifact_sum" ] || rm -f "$CACHE/${before%% *}"
  echo "$artifact_sum $2" | put_file "$STATE_DIR/installed/$1" 0644
}

# first_artifact_url: prints an address that the host has to reach for its downloads anyway.
first_artifact_url() {
  echo "$ARTIFACT_BASE/$(embedded artifacts | awk 'NR == 1 { print $2 }')"
}
