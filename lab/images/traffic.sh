#!/usr/bin/env bash
# Makes what docs/traffic.md needs in a lab without internet, and prints its directory: the images of MetalLB and Traefik, for the lab's --images,
# and the Gateway API's definitions in gateway-api/. Traefik comes from conda-forge, by micromamba. No other lab needs any of this.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source-path=SCRIPTDIR source=pack.sh
source "$here/pack.sh"

# Those of examples/gateway.
traefik=3.7.1
gateway_api=sigs.k8s.io/gateway-api@v1.5.1
gateway_api_sum=h1:RqVRIlkhLhUO8wOHKTLnTJA6o/1un4po4/6M1nRzdd0=

metallb=$(tool metallb)
directory=$cache/images/traffic-$({ echo "${metallb##*/}" && cat "$here"/{traffic,pack}.sh; } | sha256sum | cut -c1-12)
mkdir -p "$cache/locks"
exec 9>"$cache/locks/${directory##*/}"
flock 9
if [[ -d $directory ]]; then
  echo "$directory"
  exit
fi
command -v micromamba >/dev/null || {
  echo "traffic.sh: micromamba is missing; next: install it, see https://mamba.readthedocs.io" >&2
  exit 1
}
out=$directory.part
rm -rf "$out"
mkdir -p "$out"

for name in controller speaker; do
  install -D "$metallb/$name" "$work/$name/$name"
  image "quay.io/metallb/$name:v$(version_of "$metallb")" "{\"Entrypoint\": [\"/$name\"]}" "$name"
done
archive metallb.tar

micromamba create --yes --quiet --prefix "$work/conda" --override-channels --channel conda-forge "traefik=$traefik" >&2
unpack "$work/traefik" libc6
rm -r "$work"/traefik/usr/share "$work"/traefik/usr/lib/*/gconv
strip -o "$work/traefik/traefik" "$work/conda/bin/traefik"
image "docker.io/library/traefik:v$traefik" '{"Entrypoint": ["/traefik"]}' traefik
archive traefik.tar

module=$(go mod download -json "$gateway_api")
[[ $(jq -r .Sum <<<"$module") == "$gateway_api_sum" ]] || {
  echo "traffic.sh: $gateway_api has another checksum than $gateway_api_sum" >&2
  exit 1
}
cp -r --no-preserve=mode "$(jq -r .Dir <<<"$module")/config/crd/standard" "$out/gateway-api"

mv "$out" "$directory"
echo "$directory"
