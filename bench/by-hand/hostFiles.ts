import { stringify } from "yaml";
import type { Role } from "../../components";

/** Settings of the kubelet for lab hosts, which have cgroup v1 and an overlay as their root; the package detects both on each host. */
export const LAB_KUBELET_CONFIG = stringify({
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  failCgroupV1: false,
  imageGCHighThresholdPercent: 100,
  evictionHard: {
    "memory.available": "100Mi",
    "nodefs.available": "1Gi",
    "nodefs.inodesFree": "1%",
    "imagefs.available": "1Gi",
  },
});

/** Paths of each role's files on its hosts, as the package's scripts install them. */
export const HOST_FILES: Record<"node" | Role, Record<string, string>> = {
  node: {
    "sysctl.conf": "etc/sysctl.d/90-ha-kubernetes.conf",
    "containerd.toml": "etc/containerd/config.toml",
    "containerd.service": "etc/systemd/system/containerd.service",
    "kubelet.service": "etc/systemd/system/kubelet.service",
    "10-kubeadm.conf": "etc/systemd/system/kubelet.service.d/10-kubeadm.conf",
  },
  master: {
    "audit-policy.yaml": "etc/kubernetes/ha/audit-policy.yaml",
    "authentication.yaml": "etc/kubernetes/ha/authentication.yaml",
    "admission.yaml": "etc/kubernetes/ha/admission.yaml",
    reserved: "etc/kubernetes/ha/reserved",
    "kubeadm-init.yaml": "etc/kubernetes/ha/init.yaml",
    "kubeadm-join.yaml": "etc/kubernetes/ha/join.yaml",
    "approver.sh": "usr/local/sbin/kubelet-serving-approver",
    "approver.service": "etc/systemd/system/kubelet-serving-approver.service",
    "bootstrap.yaml": "root/by-hand/bootstrap.yaml",
    "coredns.yaml": "root/by-hand/coredns.yaml",
  },
  worker: { "kubeadm-join.yaml": "run/ha-kubernetes-join/join.yaml" },
  etcd: {
    "etcd.yaml": "etc/etcd/etcd.yaml",
    "etcd.service": "etc/systemd/system/etcd.service",
    "etcdctl.env": "etc/etcd/etcdctl.env",
  },
  loadbalancer: {
    "haproxy.cfg": "etc/haproxy/ha-kubernetes.cfg",
    "haproxy.conf": "etc/systemd/system/haproxy.service.d/ha-kubernetes.conf",
    "keepalived.conf": "etc/keepalived/keepalived.conf",
    "keepalived.conf.d": "etc/systemd/system/keepalived.service.d/ha-kubernetes.conf",
    "firewall.nft": "etc/ha-kubernetes/firewall.nft",
    "firewall.service": "etc/systemd/system/ha-kubernetes-firewall.service",
    "tmpfiles.conf": "etc/tmpfiles.d/ha-kubernetes.conf",
    "interface.conf.d": "etc/systemd/system/keepalived.service.d/ha-kubernetes-interface.conf",
    "interface.sh": "etc/keepalived/api-interface",
    "live.sh": "etc/keepalived/api-live",
    "notify.sh": "etc/keepalived/api-notify",
  },
};

/** Mode of a file on a host: programs can be run by all users, a few files can be read by all, the others by root alone. */
export function modeOf(path: string): number {
  if (/\/(sbin\/|api-(interface|live|notify)$)/.test(path)) return 0o755;
  // Files that are read by etcd's user, systemd or Keepalived.
  return /^etc\/(etcd|systemd|sysctl.d|containerd|tmpfiles.d|keepalived\/keepalived.conf)/.test(path)
    ? 0o644
    : 0o600;
}
