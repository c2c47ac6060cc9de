#!/usr/bin/env bash
set -euo pipefail

# The program runs the checks in the hooks before these two phases (checkPhase.ts).
phase_network() { :; }

# A hook has no output, so it leaves the findings in a file, and after them a line "passed", or the arguments of `die`.
phase_check() {
  local lines seen next file=/run/ha-kubernetes-findings
  [ -s "$file" ] || die "the checks have left no findings" "this host has restarted, or another pulumi up runs" "pulumi up"
  mapfile -t lines <"$file"
  rm "$file"
  IFS=$'\t' read -r seen next <<<"${lines[-1]}"
  unset 'lines[-1]'
  printf '%s\n' "${lines[@]}"
  printf '%s\n' "${lines[@]}" >&3
  [ "$seen" = passed ] || die "$seen" "see the findings above it" "$next"
}
