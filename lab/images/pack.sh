#!/usr/bin/env bash
# Functions that write image archives as `docker save` would: the same input gives the same bytes. The caller sets "here", and "out" for the archives.
# shellcheck disable=SC2154 # the caller sets these variables

tool() { "$here/../tools/build.sh" "$@"; }
version_of() { sed -E 's|.*-([0-9.]+)-[0-9a-f]+$|\1|' <<<"$1"; }
cache=${HA_KUBERNETES_CACHE:-$HOME/.cache/ha-kubernetes}
arch=$(go env GOARCH)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# unpack FOLDER PACKAGE...: unpacks Debian packages into a folder; they are fetched once.
unpack() {
  local store package folder=$1
  local packages=("${@:2}")
  store=$cache/debs/$(printf '%s\n' "${packages[@]}" | sha256sum | cut -c1-12)
  if [[ ! -d $store ]]; then
    rm -rf "$store.part"
    mkdir -p "$store.part"
    (cd "$store.part" && { apt-get download -qq "${packages[@]}" || { apt-get update -qq && apt-get download -qq "${packages[@]}"; }; }) >&2
    mv "$store.part" "$store"
  fi
  for package in "$store"/*.deb; do
    dpkg-deb -x "$package" "$folder"
  done
}

# layer NAME: packs the folder NAME; zstd halves the time of an import against plain tar and gzip
layer() {
  tar -C "$work/$1" --format=gnu --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -c . |
    zstd -q -7 -o "$work/$1.tar.zst"
  zstd -qdc "$work/$1.tar.zst" | sha256sum | cut -d' ' -f1 >"$work/$1.sum"
}

# image REFERENCE CONFIG LAYER...: adds an image to the archive in the making
image() {
  local reference=$1 config=$2 name
  shift 2
  for name in "$@"; do
    [[ -e $work/$name.tar.zst ]] || layer "$name"
    echo "sha256:$(<"$work/$name.sum")"
  done | jq -Rn --arg arch "$arch" --argjson config "$config" '{
    created: "1970-01-01T00:00:00Z", architecture: $arch, os: "linux",
    config: ({Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"], WorkingDir: "/"} + $config),
    rootfs: {type: "layers", diff_ids: [inputs]}}' >"$work/config.json"
  name=$(sha256sum <"$work/config.json" | cut -d' ' -f1).json
  mv "$work/config.json" "$work/$name"
  jq -cn --arg config "$name" --arg reference "$reference" \
    '{Config: $config, RepoTags: [$reference], Layers: ($ARGS.positional | map(. + ".tar.zst"))}' --args "$@" >>"$work/images"
}

# archive FILE: writes the images added since the last one
archive() {
  local members
  jq -s . "$work/images" >"$work/manifest.json"
  rm "$work/images"
  mapfile -t members < <(jq -r '[.[] | .Config, .Layers[]] | unique[]' "$work/manifest.json")
  tar -C "$work" --format=gnu --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$out/$1" manifest.json "${members[@]}"
}
