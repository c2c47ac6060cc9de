import { MASTERS } from "./cluster";
import { runOn } from "./lab";

/** Configuration of the site's load balancer, on a host that is not part of the stack. */
const BALANCER = `defaults
  mode tcp
  timeout connect 2s
  timeout client 1h
  timeout server 1h
listen api
  bind :6443
  option httpchk GET /readyz
  default-server check check-ssl verify none inter 1s fall 5 rise 1
  timeout check 10s
${MASTERS.map((name, i) => `  server ${name} 192.168.10.${101 + i}:6443`).join("\n")}
`;

/** Starts a site's own load balancer, without giving it the endpoint's address. */
export async function startOwnBalancer(host: string): Promise<void> {
  await runOn(host, `cat >/root/balancer.cfg <<'END'\n${BALANCER}END\n`);
  await runOn(host, "systemd-run --collect --unit=balancer haproxy -W -f /root/balancer.cfg");
}
