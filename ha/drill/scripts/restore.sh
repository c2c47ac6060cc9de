#!/usr/bin/env bash
set -euo pipefail

# The drill "restore". It needs drill.sh. Everything that it writes is in $WORK.

readonly WORK=/var/lib/ha-kubernetes/drill
# Makes the next boot delete it, if the host loses power meanwhile.
readonly AT_BOOT=/etc/tmpfiles.d/ha-kubernetes-drill.conf
# backup-local.sh has the same path.
readonly SNAPSHOTS=/var/lib/ha-kubernetes/etcd-backups
readonly PKI=/etc/kubernetes/pki

# workspace SECONDS MIB: keeps an empty directory, if the disk has that much room beside the tenth below which a kubelet evicts pods.
workspace() {
  local room
  rm -rf "$WORK"
  room=$(($(stat -f -c '(%a - %b / 10) * %S / 1048576' "${WORK%/*}")))
  if [ "$room" -lt "$2" ]; then
    echo "the restore needs $2 MiB in ${WORK%/*}, which has $room to spare. Next: docs/operations/recovery/full-disk.md" >&2
    exit 70
  fi
  trap 'rm -rf "$WORK" "$AT_BOOT"' EXIT
  printf 'R! %s\n' "$WORK" "$AT_BOOT" >"$AT_BOOT"
  mkdir -m 0700 "$WORK"
  held "$1"
}

# gather PROGRAM NAME: puts a snapshot and etcd's programs into the directory, and prints where the snapshot came from.
gather() {
  if [ -e "$SNAPSHOTS/$2.json" ]; then
    cp "$SNAPSHOTS/$2.db" "$WORK/snapshot.db"
    echo disk
  else
    "$1" fetch "$2" >/dev/null
    rm "$SNAPSHOTS/$2.json"
    mv "$SNAPSHOTS/$2.db" "$WORK/snapshot.db"
    echo store
  fi
  ln -s "$(command -v etcd)" "$(command -v etcdutl)" "$WORK"
}

pack() { tar -C "$WORK" --dereference -cf - .; }

unpack() { tar -C "$WORK" -xf -; }

# read_back SECONDS: restores the snapshot, and prints the number of its objects by kind. The servers have a network of their own, so that they
# reach nothing of the running cluster. They get the CPU and the disk last, and end with their namespace of processes.
read_back() {
  local server
  # The running API server's own program has the right version, and needs no container.
  server=$(pgrep -ox kube-apiserver)
  exec 7<"/proc/$server/exe"
  range=$(tr '\0' '\n' <"/proc/$server/cmdline" | grep '^--service-cluster-ip-range=')
  export WORK PKI range
  export -f serve ask
  timeout --signal KILL "$1" nice -n 10 ionice -c best-effort -n 7 choom -n 1000 -- \
    unshare --net --pid --fork --kill-child bash -euo pipefail -c serve || {
    [ "$?" -ne 137 ] || echo "it took more than $1 s, or the host ran out of memory" >&2
    exit 1
  }
}

serve() {
  local kind count
  cd "$WORK"
  ip link set lo up
  ./etcdutl snapshot restore snapshot.db --data-dir data &>log || { tail -n 1 log >&2 && exit 1; }
  ./etcd --data-dir data --quota-backend-bytes $((1 << 36)) --unsafe-no-fsync --log-level error &>log &
  exec -a kube-apiserver /proc/self/fd/7 --etcd-servers http://127.0.0.1:2379 --advertise-address 192.0.2.1 \
    --endpoint-reconciler-type none "$range" \
    --tls-cert-file "$PKI/apiserver.crt" --tls-private-key-file "$PKI/apiserver.key" --client-ca-file "$PKI/ca.crt" \
    --service-account-issuer drill --service-account-key-file "$PKI/sa.pub" --service-account-signing-key-file "$PKI/sa.key" \
    --encryption-provider-config /etc/kubernetes/ha/encryption.yaml --authorization-mode RBAC --watch-cache=false &>>log &
  until ask --raw /api/v1/namespaces/kube-system &>/dev/null; do
    # The directory is gone if `ha` has ended.
    if [ ! -e log ] || [ "$(jobs -r | wc -l)" -lt 2 ]; then
      echo "no API server starts from the snapshot: $(tail -n 1 log)" >&2
      exit 1
    fi
    sleep 1
  done
  # To list Secrets, the server has to decrypt each.
  for kind in nodes namespaces deployments secrets; do
    count=$(ask "$kind" --all-namespaces --no-headers 2>error | wc -l) || { echo "its $kind can't be read: $(tail -n 1 error)" >&2 && exit 1; }
    echo "$count $kind"
  done
}

ask() {
  kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --cache-dir "$WORK/cache" get "$@"
}
