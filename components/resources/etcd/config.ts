import { join } from "node:path";
import { toYaml } from "../../spec/yaml";
import type { ClusterSpec } from "../../spec/types";
import { ETCD_METRICS_PORT } from "../../spec/wellKnown";

/** Folder of the certificates on hosts with external etcd. */
export const ETCD_PKI = "/etc/etcd/pki";

/** Shell files for hosts with a member of etcd, which restore it from a snapshot or copy its data from its peers. */
export const MEMBER_SCRIPTS = ["snapshot", "restore", "members", "join", "way-back"].map((name) =>
  join(__dirname, `scripts/${name}.sh`),
);

/** Shell file that tells whether data of etcd is this cluster's. */
export const IDENTITY_SCRIPT = join(__dirname, "scripts/identity.sh");

/** Client addresses of the members of external etcd. */
export function etcdEndpoints({ hosts }: Pick<ClusterSpec, "hosts">): string[] {
  return hosts.etcd.map(({ address }) => `https://${address}:2379`);
}

/** etcd's configuration file; "@host@", "@address@" and "@initial_cluster@" are filled in on the host. */
export function etcdConfig(cluster: ClusterSpec): string {
  const { etcd } = cluster;
  return toYaml({
    name: "@host@",
    "data-dir": "/var/lib/etcd",
    "listen-client-urls": "https://@address@:2379,https://127.0.0.1:2379",
    "advertise-client-urls": "https://@address@:2379",
    "listen-peer-urls": "https://@address@:2380",
    "initial-advertise-peer-urls": "https://@address@:2380",
    "listen-metrics-urls": `http://@address@:${ETCD_METRICS_PORT}`,
    "initial-cluster": "@initial_cluster@",
    "initial-cluster-token": cluster.name,
    "initial-cluster-state": "new",
    "heartbeat-interval": etcd.heartbeatMs,
    "election-timeout": etcd.electionMs,
    "snapshot-count": etcd.snapshotCount,
    "quota-backend-bytes": etcd.quotaBytes,
    // A member whose data differs from its peers' does not start. With etcd 3.5.0 to 3.5.2 members could lose writes without notice.
    "feature-gates": "InitialCorruptCheck=true",
    "tls-min-version": "TLS1.2",
    "client-transport-security": transport("server"),
    "peer-transport-security": transport("peer"),
  });
}

function transport(kind: "server" | "peer") {
  return {
    "cert-file": `${ETCD_PKI}/${kind}.crt`,
    "key-file": `${ETCD_PKI}/${kind}.key`,
    "trusted-ca-file": `${ETCD_PKI}/ca.crt`,
    "client-cert-auth": true,
  };
}

/** systemd's unit of a member. */
export const ETCD_UNIT = `[Unit]
Description=etcd, the store of Kubernetes
Documentation=https://etcd.io/docs/
Wants=network-online.target
After=network-online.target
# Without its disk a member would start with empty data.
RequiresMountsFor=/var/lib/etcd
# After a boot the host may get its address late. By default systemd gives up after five starts.
StartLimitIntervalSec=0

[Service]
Type=notify
User=etcd
# Members that all lost their data would begin an empty cluster, and the kubelets would end all pods.
ExecStartPre=/bin/sh -c '[ -e /var/lib/etcd/member/wal ] || [ ! -e /var/lib/ha-kubernetes/etcd-served ] || { echo "failed: the data of this member is gone. Next: ha etcd status; if most members lost theirs: ha restore"; exit 1; }'
ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.yaml
Restart=always
RestartSec=1
# A member that was removed from the cluster ends with code 0. Started again and again, it would keep its former peers busy until it is wiped.
RestartPreventExitStatus=0
# Waits for the other members of a new cluster.
TimeoutStartSec=120
NoNewPrivileges=true
ProtectSystem=strict
ReadWritePaths=/var/lib/etcd
ProtectHome=true

[Install]
WantedBy=multi-user.target
`;

/** Environment with which etcdctl reaches the local member of external etcd. */
export const ETCDCTL_ENV = etcdctlEnvironment(ETCD_PKI, "admin");

/** Environment with which etcdctl reaches the local member of stacked etcd; kubeadm makes the certificate. */
export const STACKED_ETCDCTL_ENV = etcdctlEnvironment("/etc/kubernetes/pki/etcd", "healthcheck-client");

function etcdctlEnvironment(folder: string, client: string): string {
  return `ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
ETCDCTL_CACERT=${folder}/ca.crt
ETCDCTL_CERT=${folder}/${client}.crt
ETCDCTL_KEY=${folder}/${client}.key
`;
}
