# Sourced by host.sh: a second network, only for ssh, as sites have one for management. A host is in it if its folder has the file ssh-address.
# shellcheck shell=bash disable=SC2154

# route_ssh: lets the machine reach the host's sshd only at the second address, so that a connection to the node's address fails the test.
route_ssh() {
  local rule=(to "$(<"$dir/address")" ipproto tcp dport 22 prohibit) address
  in_net ip rule delete "${rule[@]}" 2>/dev/null || true
  [[ -e $dir/ssh-address ]] || return 0
  address="$(<"$dir/ssh-address")"
  in_net ip address replace "${address%.*}.1/24" dev "$bridge"
  in_net ip rule add "${rule[@]}"
}

# add_ssh_interface ROOT: gives the host the interface ssh0 at each boot. It shares the host's cable, so that `cut` cuts both networks.
add_ssh_interface() {
  [[ -e $dir/ssh-address ]] || return 0
  local address folder="$1/etc/systemd/system/lab-network.service.d"
  address="$(<"$dir/ssh-address")"
  mkdir -p "$folder"
  # A fixed MAC address, as the machine remembers it across the host's reboot.
  cat >"$folder/ssh.conf" <<UNIT
[Service]
ExecStart=-ip link add link host0 name ssh0 address $(printf '02:00:00:00:01:%02x' "${address##*.}") type macvlan
ExecStart=ip address replace $address/24 dev ssh0
ExecStart=ip link set ssh0 up
UNIT
}

# join_ssh_network ADDRESS: takes effect with the host's next start.
join_ssh_network() {
  [[ $(cat "$dir/ssh-address" 2>/dev/null) != "${1:?the address for ssh}" ]] || return 0
  ! alive || die "$name runs without the address $1: npm run lab -- down, then up again"
  mkdir -p "$dir"
  printf '%s\n' "$1" >"$dir/ssh-address"
}
