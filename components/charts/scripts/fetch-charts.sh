#!/usr/bin/env bash
set -euo pipefail

# Downloads upstream's charts into charts/ of the project, and pins them in charts/SHA256SUMS.
#
#   fetch-charts.sh [NAME[@VERSION]...] [BASE]
#
# NAME: a chart in charts.txt; default: all of them.
# VERSION: default: that of charts.txt, and those that the project has pinned but lacks.
# BASE: URL of a mirror with the same paths, for example https://mirror.example.com; default: upstream's servers.
# A file that the project or else the package has pinned must have that sha256.
# Any other file is pinned as it was downloaded: compare its sum with upstream's, and commit it.

table=$(dirname "${BASH_SOURCE[0]}")/../charts.txt
package_sums=$(dirname "${BASH_SOURCE[0]}")/../../../charts/SHA256SUMS
# Status of fetch_chart if the download itself fails.
readonly UNREACHABLE=2

main() {
  local base=https:/ names=() known word failed=0 name version wanted others one file address index
  local -A versions=()
  known=$(grep -v '^#' "$table")
  for word in "$@"; do
    if [[ $word == */* ]]; then
      base=${word%/}
    elif [[ $word == *@* && ! $word =~ ^[^@]*@v?[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
      echo "$word has no version of three numbers. Next: write it like tigera-operator@3.31.8" >&2
      exit 1
    elif [[ $'\n'$known == *$'\n'"${word%@*} "* ]]; then
      names+=("${word%@*}")
      [[ $word != *@* ]] || versions[${word%@*}]=${word#*@}
    else
      echo "$word is not a known chart. Next: use one or more of: $(cut -d' ' -f1 <<<"$known" | xargs)" >&2
      exit 1
    fi
  done
  mkdir -p charts
  touch charts/SHA256SUMS
  part=$(mktemp charts/.chart.XXXXXX)
  trap 'rm -f "$part"' EXIT
  while read -r name version file address index; do
    [[ ${#names[@]} -eq 0 || " ${names[*]} " == *" $name "* ]] || continue
    wanted=${versions[$name]:-$version} wanted=${wanted#v} others=""
    [ -n "${versions[$name]:-}" ] || others=$(missing_versions "$file" "$version")
    for one in "$wanted" $others; do
      fetch_chart "$base/${address//$version/$one}" "${file//$version/$one}" "$one" "https://$index" && continue
      # A pin can outlive its use, and its file on a mirror. `up` refuses if a chart that it needs is missing.
      if [[ $? -eq $UNREACHABLE && $one != "$wanted" ]]; then
        echo "Continuing without $name@$one. If no stack uses it, delete its line in charts/SHA256SUMS." >&2
      else
        failed=1
      fi
    done
  done <<<"$known"
  exit "$failed"
}

# missing_versions FILE VERSION: the other versions of this chart that the project has pinned, and whose files are not there.
missing_versions() {
  local file
  awk '{ print $2 }' charts/SHA256SUMS | while read -r file; do
    if [[ $file != "$1" && ! -e charts/$file && $file =~ ^"${1%"$2"*}"([0-9]+\.[0-9]+\.[0-9]+)\.tgz$ ]]; then
      echo "${BASH_REMATCH[1]}"
    fi
  done
}

# fetch_chart URL FILE VERSION INDEX
fetch_chart() {
  local url=$1 file=$2 sum sums pinned status=0
  echo "downloading $url"
  curl -fsSL --retry 3 --connect-timeout 10 -o "$part" "$url" || status=$?
  if [ "$status" -ne 0 ]; then
    echo "$url can't be fetched (curl exit code $status). Likely cause: no way there from this machine. Next: name your own server, or copy the file to charts/$file and run: (cd charts && sha256sum $file >>SHA256SUMS)" >&2
    return "$UNREACHABLE"
  fi
  sum=$(sha256sum "$part")
  sum=${sum%% *}
  for sums in charts/SHA256SUMS "$package_sums"; do
    pinned=$(awk -v file="$file" '$2 == file { print $1 }' "$sums") || return 1
    [ -z "$pinned" ] || break
  done
  if [ -n "$pinned" ] && [ "$pinned" != "$sum" ]; then
    echo "$url has sha256 $sum, $sums says $pinned. Likely cause: the file was changed, or a proxy answered in its place. Next: don't use it; compare with $4" >&2
    return 1
  fi
  chmod 0644 "$part" && mv -f "$part" "charts/$file" || return 1
  if [ -z "$pinned" ]; then
    echo "$sum  $file" >>charts/SHA256SUMS
    echo "charts/$file pinned: $sum"
    echo "Compare it with 'digest' of version $3 in $4, then commit charts/SHA256SUMS."
  else
    echo "charts/$file has the pinned sha256 $sum"
  fi
}

main "$@"
