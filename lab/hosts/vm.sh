# Sourced by host.sh: a host that is a virtual machine of QEMU, with Debian's own kernel. Its directory has the file `vm`, with Debian's suite
# in the first line, the number of CPUs in the second, and a rule of ufw in each further one.
# shellcheck shell=bash disable=SC2154

is_vm() { [[ -e $dir/vm ]]; }

# make_vm SUITE CPUS RULE...: takes effect with the host's first start.
make_vm() {
  [[ ! -e $dir/address ]] || is_vm || die "$name is a container: npm run lab -- down, then up again"
  mkdir -p "$dir"
  printf '%s\n' "$@" >"$dir/vm"
}

# make_disk ROOT: writes the personalized root into a disk image.
make_disk() {
  local root="$1" rule
  mkdir -p "$LAB_DIR/mirror"
  cp -rT "$(<"$dir/base")/var/cache/lab-mirror" "$LAB_DIR/mirror/$name"
  rm -rf "$root/var/cache/lab-mirror"
  printf 'deb [trusted=yes] http://%s:8002/%s ./\n' "${gateway%/*}" "$name" >"$root/etc/apt/sources.list"
  printf '%s\n' '[Match]' 'Name=eth0' '[Network]' "Address=$(<"$dir/address")/${gateway#*/}" "Gateway=${gateway%/*}" \
    >"$root/etc/systemd/network/10-lab.network"
  # ufw tries its rules out in the kernel, so it gets a network namespace of its own.
  tail -n +3 "$dir/vm" | while read -ra rule; do
    # shellcheck disable=SC2016 # for the inner shell
    unshare --net --mount sh -ec 'mount -t proc proc "$1/proc"; exec chroot "$@"' sh "$root" ufw "${rule[@]}"
  done
  sed -i 's/^ENABLED=no/ENABLED=yes/' "$root/etc/ufw/ufw.conf"
  tune_scheduler "$root"
  truncate -s 64M "$dir/swap.img"
  mkswap --quiet "$dir/swap.img"
  mke2fs -q -F -t ext4 -E lazy_itable_init=0,lazy_journal_init=1 -d "$root" "$dir/disk.part" 40G
  mv "$dir/disk.part" "$dir/disk.img"
}

# tune_scheduler ROOT: adapts the guest's CPU scheduling to emulation.
tune_scheduler() {
  local root="$1"
  # With equal shares, checks and scripts that poll leave an emulated API server too little CPU time to start within its own deadlines.
  # containerd has deadlines too, when it stops a pod.
  printf '%s\n' '[Slice]' 'CPUWeight=40' | install -D -m 0644 /dev/stdin "$root/usr/lib/systemd/system/system.slice.d/lab.conf"
  printf '%s\n' '[Service]' 'CPUWeight=500' | install -D -m 0644 /dev/stdin "$root/usr/lib/systemd/system/containerd.service.d/lab.conf"
  # Longer time slices, for the same reason: each switch between processes costs the emulator much.
  printf 'w /sys/kernel/debug/sched/%s - - - - %s\n' features NO_WAKEUP_PREEMPTION base_slice_ns 20000000 >"$root/etc/tmpfiles.d/lab.conf"
}

# boot_vm BASE: runs until the machine is powered off.
boot_vm() {
  local address accelerator=(-accel kvm -cpu host) tuning=''
  if [[ ! $LAB_KVM ]]; then
    # All of this saves the emulator work: a CPU without AVX and five levels of page tables, programs at the same addresses at each start, so
    # that their code is translated once, a clock that is no device, and no guards against faults of real CPUs.
    accelerator=(-accel 'tcg,thread=multi' -cpu Westmere)
    tuning="norandmaps nokaslr mitigations=off tsc=reliable tsc_early_khz=$(awk '/^cpu MHz/ { printf "%d", $4 * 1000; exit }' /proc/cpuinfo)"
    # After each switch between processes the emulator looks their code up anew, so timers are coarse. Memory is cleared and collected less often.
    tuning+=' highres=off preempt=none init_on_alloc=0 systemd.setenv=GOGC=400'
  fi
  address="$(<"$dir/address")"
  [[ -e $dir/disk.img ]] || make_disk "$dir/root"
  ip tuntap add "vb-$name" mode tap
  ip link set "vb-$name" master "$bridge" up
  exec qemu-system-x86_64 -name "$dir" -machine q35 "${accelerator[@]}" -smp "$(sed -n 2p "$dir/vm")" -m 4096 \
    -nodefaults -nographic -serial stdio \
    -kernel "$1"/boot/vmlinuz-* -initrd "$1"/boot/initrd.img-* \
    -append "root=/dev/vda rw console=ttyS0 net.ifnames=0 quiet $tuning" \
    -drive "file=$dir/disk.img,format=raw,if=virtio,cache=unsafe" -drive "file=$dir/swap.img,format=raw,if=virtio,cache=unsafe" \
    -netdev "tap,id=lab,ifname=vb-$name,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=lab,mac=$(printf '02:00:00:00:02:%02x' "${address##*.}")" -device virtio-rng-pci
}

# in_vm COMMAND...: runs it as root, by ssh.
in_vm() {
  printf '%s %s\n' "$name" "$(<"$LAB_DIR/ssh/host_${name}_ed25519.pub")" >"$dir/known_hosts"
  in_net ssh -i "$LAB_DIR/ssh/id_ed25519" -o "UserKnownHostsFile=$dir/known_hosts" -o "HostKeyAlias=$name" -o BatchMode=yes \
    "root@$(<"$dir/address")" "cd /; $(printf '%q ' "$@")"
}
