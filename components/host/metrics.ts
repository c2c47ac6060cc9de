import { join } from "node:path";
import type { ScrapeTarget } from "../spec/scrapeTarget";
import type { ClusterSpec, HostSpec, Role } from "../spec/types";
import { shellFile } from "./script";
import { NODE_EXPORTER, NODE_EXPORTER_PORT, TEXTFILE_FOLDER } from "../spec/wellKnown";

/** Address and port of each host, by name, as a scrape target. */
export function hostTargets(
  hosts: readonly Pick<HostSpec, "name" | "address">[],
  port: number,
): { hosts: Record<string, string> } {
  return { hosts: Object.fromEntries(hosts.map(({ name, address }) => [name, `${address}:${port}`])) };
}

/** Scrape targets for node-exporter on etcd and load-balancer hosts; empty without monitoring. */
export function hostExporters(
  { monitoring }: Pick<ClusterSpec, "monitoring">,
  hosts: readonly Pick<HostSpec, "name" | "address">[],
): ScrapeTarget[] {
  return monitoring.enabled && hosts.length > 0
    ? [{ job: NODE_EXPORTER, at: hostTargets(hosts, NODE_EXPORTER_PORT) }]
    : [];
}

/** Certificates whose expiry a host reports, by role. Workers have none to report: the kubelet exports the expiry of its own. */
const CERTIFICATES: Record<Exclude<Role, "worker">, readonly string[]> = {
  etcd: ["/etc/etcd/pki/*.crt"],
  master: ["/etc/kubernetes/pki/*.crt", "/etc/kubernetes/pki/etcd/*.crt", "/etc/kubernetes/*.conf"],
  loadbalancer: ["/etc/haproxy/ha-kubernetes-ca.crt"],
};

/** Embedded files that export a host's metrics: expiry of its certificates, settings of node-exporter; none without monitoring. */
export function metricsFiles({ monitoring }: ClusterSpec, role: Role): Record<string, string> {
  if (!monitoring.enabled || role === "worker") return {};
  return {
    "certificate-expiry.sh": shellFile(join(__dirname, "scripts/certificate-expiry.sh")),
    "certificates.service": certificatesUnit(CERTIFICATES[role]),
    "certificates.timer": CERTIFICATES_TIMER,
    // On nodes node-exporter runs as a pod.
    ...(role !== "master" && { "exporter.conf": EXPORTER_DROP_IN, "exporter-boot.conf": EXPORTER_AT_BOOT }),
  };
}

/** Drop-in of the distribution's prometheus-node-exporter.service; "@address@" is filled in on the host. */
const EXPORTER_DROP_IN = `[Service]
ExecStart=
ExecStart=/usr/bin/prometheus-node-exporter --web.listen-address=@address@:${NODE_EXPORTER_PORT} --collector.textfile.directory=${TEXTFILE_FOLDER}
`;

/** The exporter listens on the host's address, which may come seconds after the boot. The distribution's unit gives up within a second. */
const EXPORTER_AT_BOOT = `[Unit]
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
Restart=always
RestartSec=2
`;

function certificatesUnit(paths: readonly string[]): string {
  return `[Unit]
Description=Notes when this host's certificates end

[Service]
Type=oneshot
ExecStart=/usr/local/sbin/ha-kubernetes-certificates ${TEXTFILE_FOLDER}/certificates.prom ${paths.map((path) => `"${path}"`).join(" ")}
`;
}

/** Hourly: one run takes milliseconds, and a renewed certificate soon ends its alert. */
const CERTIFICATES_TIMER = `[Unit]
Description=Notes when this host's certificates end, hourly

[Timer]
OnBootSec=1min
OnUnitActiveSec=1h

[Install]
WantedBy=timers.target
`;
