import { LB_PATHS } from "./haproxy";
import { KEEPALIVED_PATHS } from "./keepalived";

/**
 * Drop-in of the distribution's haproxy.service.
 *
 * Writes the file that makes Keepalived move the VIP: after a crash at once, and 0.5 s before a planned stop, so that clients lose
 * no new connection. Without StartLimitIntervalSec=0 systemd would give up after five starts in ten seconds.
 */
export const HAPROXY_DROP_IN = `[Unit]
StartLimitIntervalSec=0

[Service]
Environment=CONFIG=${LB_PATHS.config}
ExecStartPost=/bin/sh -c 'echo 0 >${LB_PATHS.stopped}'
ExecStop=/bin/sh -c 'echo 1 >${LB_PATHS.stopped}; sleep 0.5'
ExecStopPost=/bin/sh -c 'echo 1 >${LB_PATHS.stopped}'
Restart=always
`;

/**
 * Drop-in of the distribution's keepalived.service, which has no `Restart` itself. By `After` it stops before HAProxy at shutdown. The file that it
 * creates makes live.sh look for another owner of the VIP.
 */
export const KEEPALIVED_DROP_IN = `[Unit]
After=haproxy.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=/bin/touch ${LB_PATHS.started}
Restart=always
RestartSec=1
`;

/**
 * Drop-in that looks for the network interface before each start of Keepalived. While no interface has the host's address, systemd tries again
 * every second. A file of its own, as a change of the other one restarts Keepalived, which moves the VIP.
 */
export const INTERFACE_DROP_IN = `[Service]
ExecStartPre=${KEEPALIVED_PATHS.findInterface}
`;

/**
 * Entries for systemd-tmpfiles that create the folder of sockets and state files at boot, writable by root only, and a state of API servers that
 * has no server (only the format's version, 1): without the file HAProxy would warn.
 */
export const RUNTIME_FOLDER = `d /run/ha-kubernetes 0755 root root -
f ${LB_PATHS.servers} 0600 root root - 1\\n
`;
