#!/usr/bin/env bash
# Starts Ceph, with one monitor and one OSD in memory, and NFS-Ganesha, in the caller's network namespace. Each daemon writes NAME.pid.
#   storageServers.sh DIRECTORY ADDRESS
set -euo pipefail

dir=$1 address=$2
fsid=$(</proc/sys/kernel/random/uuid)
mkdir -p "$dir"/{mon,mgr,osd,share,recovery}
cd "$dir"

export CEPH_CONF=$dir/ceph.conf
cat >ceph.conf <<CONFIG
[global]
fsid = $fsid
mon host = $address
public addr = $address
cluster addr = $address
keyring = $dir/keyring
run dir = $dir
crash dir = $dir
admin socket =
log file = $dir/\$type.log
mon cluster log file = $dir/cluster.log
mon data = $dir/mon
mon data avail crit = 1
mgr data = $dir/mgr
mgr initial modules =
osd data = $dir/osd
osd objectstore = memstore
osd pool default size = 1
osd pool default pg num = 8
osd pool default pg autoscale mode = off
CONFIG
ceph-authtool keyring --create-keyring --gen-key -n mon. --cap mon 'allow *'
for name in client.admin mgr.a osd.0; do
  ceph-authtool keyring --gen-key -n "$name" --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
done
monmaptool --create --fsid "$fsid" --addv a "[v2:$address:3300,v1:$address:6789]" monmap
ceph-mon -i a --mkfs --monmap monmap
ceph-mon -i a --pid-file "$dir/mon.pid"
ceph-mgr -i a --pid-file "$dir/mgr.pid"
ceph osd create "$fsid"
ceph-osd -i 0 --mkfs --osd-uuid "$fsid"
ceph-osd -i 0 --pid-file "$dir/osd.pid"

# As in docs/operations/storage.md.
ceph osd pool create kubernetes
rbd pool init kubernetes
ceph auth get-or-create client.kubernetes mon 'profile rbd' osd 'profile rbd pool=kubernetes' mgr 'profile rbd pool=kubernetes' >>keyring

cat >ganesha.conf <<CONFIG
NFS_CORE_PARAM { Bind_addr = $address; Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
NFSv4 { Graceless = true; Only_Numeric_Owners = true; RecoveryRoot = "$dir/recovery"; }
NFS_KRB5 { Active_krb5 = false; }
EXPORT {
  Export_Id = 1; Path = "$dir/share"; Pseudo = /share; Protocols = 4; SecType = sys;
  Access_Type = RW; Squash = No_Root_Squash;
  FSAL { Name = VFS; }
}
CONFIG
# Keeps it off the D-Bus of the machine.
DBUS_SYSTEM_BUS_ADDRESS=unix:path=$dir/none ganesha.nfsd -f "$dir/ganesha.conf" -L "$dir/nfs.log" -p "$dir/nfs.pid"
until grep -qs 'NFS SERVER INITIALIZED' nfs.log; do sleep 0.2; done
