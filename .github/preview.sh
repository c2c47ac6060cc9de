#!/usr/bin/env bash
# Previews every committed stack, also if its hosts are not reachable, and writes the results into a Markdown file.
# usage: preview.sh FILE
#   PULUMI_BACKEND_URL: backend with the state of the stacks, which needs PULUMI_CONFIG_PASSPHRASE too. Stacks that it lacks are compared with an
#   empty state; without a backend all are.
#   POLICY_PACK: the policy pack that checks each preview; default: the folder policies.
# Fails at once if the backend's stacks can't be listed. If a preview fails or breaks a mandatory policy, it fails after the other previews.
set -euo pipefail
shopt -s nullglob
report=$(realpath "${1:?usage: preview.sh FILE}")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
pack=${POLICY_PACK:-policies}
backend=${PULUMI_BACKEND_URL:-} passphrase=${PULUMI_CONFIG_PASSPHRASE:-}
work=$(mktemp -d)
trap 'rm -rf "$work" Pulumi.preview-*.yaml' EXIT
export PULUMI_SKIP_UPDATE_CHECK=true
failed=0

main() {
  local file name stacks=""
  [ -z "$backend" ] || stacks=$(list_stacks)
  mkdir "$work/state"
  echo "## Preview of all stacks" >"$report"
  for file in Pulumi.*.yaml examples/stacks/Pulumi.*.yaml; do
    name=${file##*/Pulumi.} name=${name#Pulumi.} name=${name%.yaml}
    case $name in preview-*) continue ;; esac
    if [[ $file != examples/* && $'\n'$stacks$'\n' == *$'\n'"$name"$'\n'* ]]; then
      export PULUMI_BACKEND_URL=$backend PULUMI_CONFIG_PASSPHRASE=$passphrase
      preview "$file" "the state after its last pulumi up" --stack "$name"
    else
      empty "$file" "$name"
      preview "$file" "an empty state" --stack "preview-$name" --config-file "Pulumi.preview-$name.yaml"
    fi
  done
  cat "$report"
  [ "$failed" -eq 0 ]
}

# list_stacks: prints the names of the backend's stacks, one per line.
list_stacks() {
  local list
  list=$(pulumi stack ls --json) || {
    echo "the stacks of PULUMI_BACKEND_URL can't be listed. Likely cause: its keys are missing or wrong, or it can't be reached from here. Next: pulumi stack ls, with the same variables" >&2
    return 1
  }
  node -p 'JSON.parse(require("fs").readFileSync(0, "utf8")).map(({ name }) => name.split("/").pop()).join("\n")' <<<"$list"
}

# empty FILE NAME: makes an empty stack with the file's config, without its secrets, which can't be read without their passphrase.
empty() {
  export PULUMI_BACKEND_URL=file://$work/state PULUMI_CONFIG_PASSPHRASE=preview
  node -e '
    const { parse, stringify } = require("yaml");
    const { config } = parse(require("fs").readFileSync(process.argv[1], "utf8"));
    const plain = Object.entries(config).filter(([, value]) => value?.secure === undefined);
    process.stdout.write(stringify({ config: Object.fromEntries(plain) }));' "$1" >"Pulumi.preview-$2.yaml"
  pulumi stack init "preview-$2" >/dev/null
}

# preview FILE STATE OPTION...: adds the preview to the report. STATE says which state the file is compared with.
preview() {
  local file=$1 compared=$2 sign=✅
  shift 2
  echo "== $file, compared with $compared"
  pulumi preview --non-interactive --diff --policy-pack "$pack" "$@" >"$work/out" 2>&1 || sign=❌ failed=1
  {
    printf '\n<details><summary>%s <code>%s</code>, compared with <b>%s</b>: %s</summary>\n\n```diff\n' "$sign" "$file" "$compared" "$(counts)"
    # A comment has room for 65536 characters, and the end of a preview has its summary and errors.
    tail -c 12000 "$work/out"
    printf '\n```\n\n</details>\n'
  } >>"$report"
}

# counts: the summary of the last preview on one line.
counts() {
  sed -n '/^Resources:/,/^$/p' "$work/out" | sed 1d | xargs | grep . || echo "failed"
}

main
