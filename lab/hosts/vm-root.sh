# Sourced by base.sh: what the root of a virtual machine has. It is a minimal Debian with what docs/hosts.md asks for, and ufw.
# shellcheck shell=bash disable=SC2034,SC2154
packages=(
  linux-image-cloud-amd64 initramfs-tools systemd systemd-sysv udev dbus openssh-server sudo
  curl openssl tar iproute2 ufw
)
machine_packages=(mmdebstrap debian-archive-keyring iproute2 openssh-client procps util-linux qemu-system-x86 e2fsprogs)
# What `pulumi up` installs by apt, and what a lab inside of such a host needs. The lab serves them, with their dependencies, from this directory of the root.
served=(conntrack iptables ipset socat jq haproxy keepalived nftables prometheus-node-exporter zstd restic openssh-client systemd-container)
mirror=var/cache/lab-mirror

customize() {
  local root="$1"
  mkdir -p "$root/$mirror/partial"
  root_apt -o "Dir::Cache::Archives=$root/$mirror" install --download-only --no-install-recommends -qqy "${served[@]}"
  rm -r "${root:?}/$mirror"/{partial,lock}
  "$here/../site/index-packages.sh" "$root/$mirror"

  systemctl --root="$root" --quiet enable systemd-networkd.service ssh.service
  # Nothing in these hosts is updated.
  systemctl --root="$root" --quiet mask apt-daily.timer apt-daily-upgrade.timer
  printf '%s\n' '/dev/vda / ext4 defaults 0 1' '/dev/vdb none swap sw 0 0' >"$root/etc/fstab"
}

# root_apt ARGUMENT...: the machine's apt, with the sources and packages of the root.
root_apt() { APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get -o APT::Sandbox::User=root "$@"; }
