# Sourced by base.sh: what the root of a container host has.
# shellcheck shell=bash disable=SC2034,SC2154
packages=(
  systemd systemd-sysv dbus openssh-server sudo
  iproute2 iputils-ping iptables nftables ipset conntrack ebtables ethtool socat
  haproxy keepalived prometheus-node-exporter
  ca-certificates curl jq kmod openssl procps util-linux gzip tar xz-utils zstd restic
)
machine_packages=(mmdebstrap systemd-container debian-archive-keyring iproute2 openssh-client procps util-linux)
# Nobody sits at these hosts, nothing in them is updated, and the clock is the machine's.
masked=(
  getty.target console-getty.service systemd-firstboot.service ldconfig.service
  apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service
  fstrim.timer logrotate.timer systemd-tmpfiles-clean.timer
  systemd-networkd.service systemd-resolved.service systemd-timesyncd.service
  systemd-binfmt.service systemd-pstore.service systemd-modules-load.service systemd-update-utmp.service
  dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount
  sys-kernel-config.mount sys-fs-fuse-connections.mount
)

customize() {
  local root="$1" file
  cp -rT --no-preserve=mode,ownership "$here/container-root" "$root"

  # The project installs their configuration and starts them.
  systemctl --root="$root" --quiet disable haproxy.service keepalived.service prometheus-node-exporter.service
  systemctl --root="$root" --quiet mask "${masked[@]}"
  systemctl --root="$root" --quiet enable lab-host.service lab-network.service ssh.service
  systemctl --root="$root" --quiet set-default multi-user.target

  # Debian's defaults would change the one machine's kernel; what the project writes still counts.
  for file in "$root"/usr/lib/sysctl.d/*.conf "$root/etc/sysctl.conf"; do
    mkdir -p "$root/etc/sysctl.d"
    ln -sf /dev/null "$root/etc/sysctl.d/${file##*/}"
  done
}
