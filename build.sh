#!/usr/bin/env bash
# Makes dist/ for programs that use the package: components/, ha/, policies/ and provider/ as JavaScript with types, and the shell
# scripts, rules, tables and checksums that the code reads from beside itself.
# usage: build.sh [DIRECTORY]    default: dist
#        build.sh --prepare      for npm, which calls it when it packs the package, also for an install from git
#        build.sh --provider     for Pulumi, which runs `npm install` only in provider/ when it adds the package
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
readonly TSC=node_modules/typescript-native/bin/tsc

if [ "${1:-}" = --prepare ]; then
  shift
  # The checkout runs the TypeScript, so its own `npm ci` needs no build. That of a program which depends on the package does.
  if [ "${npm_command:-}" = ci ] && [ "${INIT_CWD:-}" -ef . ]; then exit; fi
elif [ "${1:-}" = --provider ]; then
  shift
  npm_config_include=dev bash npm-packages.sh
fi
if [ ! -e "$TSC" ]; then
  echo "ha-kubernetes can't be built: $TSC is not there. Likely cause: its development dependencies are not installed. Next: in $PWD: npm ci --include=dev" >&2
  exit 1
fi

out=${1:-dist}
part=$(mktemp -d .build.XXXXXX)
trap 'rm -rf "$part"' EXIT
"$TSC" -p tsconfig.build.json --outDir "$part" >&2
# By tar, as the cp of macOS has no --parents.
find components ha charts policies -type f \( -name '*.sh' -o -name charts.txt -o -path '*/rules/*.yaml' \
  -o -name SHA256SUMS -o -name PulumiPolicy.yaml \) | tar -cf - -T - | tar -xf - -C "$part"
node "$part/components/compat/oldPaths.js"
# Pulumi compiles no TypeScript below node_modules.
sed 's/"index\.ts"/"index.js"/' policies/package.json >"$part/policies/package.json"
chmod 0755 "$part" "$part/ha/main.js"
rm -rf "$out"
mv "$part" "$out"
