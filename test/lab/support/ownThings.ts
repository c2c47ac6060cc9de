/** A Keepalived config of a host's owner. */
export const OWN_VRRP = `vrrp_instance shop {
  interface host0
  virtual_router_id 7
  virtual_ipaddress {
    192.168.10.99
  }
}`;

/** Shell that starts the unit `squatter`, which listens on a port. */
export const listen = (port: number): string =>
  `systemd-run --collect --unit=squatter socat TCP-LISTEN:${port},fork,reuseaddr EXEC:true`;

/** Shell by which hosts get files and services of their own that the build may change. */
export const OWN_THINGS = {
  // As the distribution's packages leave it.
  lb2: "systemctl enable --now haproxy; systemctl enable keepalived",
  m1: "echo theirs >/usr/local/bin/kubectl; mkdir -p /etc/containerd /opt/cni/bin; echo '# theirs' | tee /etc/containerd/config.toml /opt/cni/bin/theirs",
  w2: "printf '/dev/sdz2 none swap sw,noauto 0 0\\n# data\\n' >>/etc/fstab; ln -s /bin/true /usr/local/sbin/runc",
  e1: listen(9100),
  e2: "echo theirs >/usr/local/bin/etcdctl; mkdir /etc/etcd; echo theirs >/etc/etcd/notes",
};
