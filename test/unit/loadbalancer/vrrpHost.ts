import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  haproxyConfig,
  LB_PATHS,
  type HaproxyArgs,
} from "../../../components/resources/loadbalancer/haproxy";
import { keepalivedConfig, KEEPALIVED_PATHS } from "../../../components/resources/loadbalancer/keepalived";
import { INTERFACE_DROP_IN } from "../../../components/resources/loadbalancer/units";
import { serverCertificate, testCa } from "./certificates";
import { CLUSTER } from "./cluster";

const { address: VIP, dnsName, port: PORT } = CLUSTER.endpoint;
const [MASTER] = CLUSTER.hosts.masters;
const script = (name: string) =>
  readFileSync(join(__dirname, "../../../components/resources/loadbalancer/scripts", name), "utf8");

/** Answer of a ready API server to /readyz. */
const READY = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

/** A process in new namespaces, which end with it. */
class Namespace {
  private constructor(
    private readonly process: ChildProcess,
    readonly pid: string,
  ) {}

  static async create(...kinds: string[]): Promise<Namespace> {
    const options = ["--pid", "--fork", "--kill-child", ...kinds];
    const process = spawn("unshare", [...options, "sleep", "infinity"], { stdio: "ignore" });
    for (;;) {
      const child = readFileSync(`/proc/${process.pid}/task/${process.pid}/children`, "utf8").trim();
      if (child !== "") return new Namespace(process, child);
      await sleep(10);
    }
  }

  /** Starts a program inside. */
  spawn(...command: readonly string[]): ChildProcess {
    return spawn("nsenter", ["--target", this.pid, "--all", ...command], { stdio: "ignore" });
  }

  /** Runs a shell command inside, with this standard input; by default in all of the namespaces. */
  run(command: string, input = "", namespaces = "--all"): string {
    const args = ["--target", this.pid, namespaces, "sh", "-ec", command];
    return execFileSync("nsenter", args, { input, encoding: "utf8" });
  }

  end(): void {
    this.process.kill("SIGKILL");
  }
}

/** Starts an API server. While the file /run/no-quorum exists it takes connections, but answers nothing. */
function serveApi(namespace: Namespace, address: string, pem: string): void {
  namespace.run("cat >/run/server.pem", pem);
  namespace.run("cat >/run/ready", READY);
  namespace.run(`socat OPENSSL-LISTEN:6443,bind=${address},fork,reuseaddr,cert=/run/server.pem,verify=0 \
    SYSTEM:'read -r _; test -e /run/no-quorum && exec sleep 5; cat /run/ready' >/run/api.log 2>&1 &`);
}

/** A layer-2 network without connection to this machine's, with an API server. */
export class VrrpNetwork {
  private readonly hosts: VrrpHost[] = [];

  private constructor(
    private readonly bridge: Namespace,
    private readonly caPem: string,
    private readonly serverPem: string,
  ) {}

  static async create(): Promise<VrrpNetwork> {
    const bridge = await Namespace.create("--net", "--mount");
    const ca = testCa();
    const { certPem, keyPem } = serverCertificate(ca, dnsName);
    // Without a MAC address of its own the bridge takes that of a host, and another one when a host joins. Hosts that still know the old one can't reach
    // the API server for up to half a minute.
    bridge.run(
      `
      ip link set lo up
      ip link add bridge address 02:00:00:00:00:01 type bridge
      ip address add ${MASTER!.address}/24 dev bridge
      ip link set bridge up
      # As a router does, the client keeps the MAC address of the VIP until it hears of another one.
      echo 3600 >/proc/sys/net/ipv4/neigh/bridge/delay_first_probe_time
      mount -t tmpfs none /run`,
    );
    serveApi(bridge, MASTER!.address, certPem + keyPem);
    return new VrrpNetwork(bridge, ca.certPem, certPem + keyPem);
  }

  /** Starts a client that waits for data from the VIP, as a watch does, and ends with its connection. */
  watch(): ChildProcess {
    return this.bridge.spawn("socat", "-u", `TCP:${VIP}:${PORT}`, "-");
  }

  /** Whether a client gets an answer at the VIP. */
  answers(): boolean {
    const curl = `curl -sk --noproxy '*' --max-time 2 https://${VIP}:${PORT}/readyz || true`;
    return this.bridge.run(curl) === "ok";
  }

  /** Adds hosts that each have a load balancer and an API server. */
  async compact(addresses: readonly string[]): Promise<VrrpHost[]> {
    const masters = addresses.map((address, i) => ({ name: `m${i + 1}`, address }));
    const made: VrrpHost[] = [];
    for (const { name, address } of masters) made.push(await this.host(name, address, masters));
    for (const { namespace, address } of made) serveApi(namespace, address, this.serverPem);
    return made;
  }

  /** Adds a load balancer, on which nothing runs yet. @param masters its API servers, if it has one itself */
  async host(name: string, address: string, masters?: HaproxyArgs["masters"]): Promise<VrrpHost> {
    const namespace = await Namespace.create("--net", "--mount");
    // Another namespace of processes would not know the host's process.
    this.bridge.run(
      `ip link add ${name} type veth peer name eth0 netns ${namespace.pid}; ip link set ${name} master bridge up`,
      "",
      "--net",
    );
    const host = new VrrpHost(name, address, namespace, this.caPem, masters);
    this.hosts.push(host);
    return host;
  }

  /** Names of the hosts that have the VIP. */
  owners(): string[] {
    return this.hosts.filter((host) => host.hasVip()).map(({ name }) => name);
  }

  end(): void {
    for (const { namespace } of [...this.hosts, { namespace: this.bridge }]) namespace.end();
  }
}

/** A load balancer with the real Keepalived, HAProxy and scripts. */
export class VrrpHost {
  constructor(
    readonly name: string,
    readonly address: string,
    readonly namespace: Namespace,
    caPem: string,
    masters?: HaproxyArgs["masters"],
  ) {
    namespace.run(`
      ip link set lo up
      ip address add ${address}/24 dev eth0
      ip link set eth0 up
      mount -t proc none /proc
      mount -t tmpfs none /run
      mount -t tmpfs none /etc/haproxy
      mount -t tmpfs none /etc/keepalived
      mkdir /run/ha-kubernetes
      echo 0 >${LB_PATHS.stopped}
      echo 1 >${LB_PATHS.servers}`);
    this.write(KEEPALIVED_PATHS.live, script("live.sh"), "0755");
    this.write(KEEPALIVED_PATHS.notify, script("notify.sh"), "0755");
    this.write(KEEPALIVED_PATHS.findInterface, script("interface.sh").replace("@address@", address), "0755");
    // No systemd runs here.
    this.write("/run/ha-kubernetes/systemctl", "#!/bin/sh\nkill -HUP $(cat /run/keepalived.pid)\n", "0755");
    this.write(LB_PATHS.ca, caPem);
    const config = haproxyConfig({
      masters: masters ?? [MASTER!],
      vipOnly: masters !== undefined,
      dnsName,
      vip: VIP,
      port: PORT,
    })
      .replaceAll("@address@", address)
      .replace("@stats_hash@", "x")
      .replaceAll(/^ {2}(chroot|user|group) .*\n/gm, "");
    this.write(LB_PATHS.config, config);
    namespace.run(`haproxy -W -q -f ${LB_PATHS.config} >/run/haproxy.log 2>&1 &`);
  }

  private write(file: string, text: string, mode = "0644"): void {
    this.namespace.run(`cat >${file}; chmod ${mode} ${file}`, text);
  }

  /** Writes Keepalived's config, and starts or reloads Keepalived, as loadbalancer.sh and systemd do. */
  configure(priority: number, peers: readonly VrrpHost[]): void {
    const values: Record<string, string> = {
      host: this.name,
      priority: String(priority),
      rise: "2",
      unicast: `unicast_src_ip ${this.address}\ncheck_unicast_src\nunicast_peer {\n${peers.map(({ address }) => address).join("\n")}\n}`,
    };
    const text = keepalivedConfig({ vip: VIP, loadBalancer: CLUSTER.loadBalancer });
    this.write(
      KEEPALIVED_PATHS.config,
      text.replaceAll(/@(\w+)@/g, (_, key: string) => values[key] ?? ""),
    );
    this.namespace.run("[ ! -e /run/keepalived.pid ] || kill -HUP $(cat /run/keepalived.pid)");
    this.start();
  }

  /** Starts Keepalived, unless it runs. */
  start(): void {
    this.namespace.run(`[ -e /run/keepalived.pid ] || {
      touch ${LB_PATHS.started}
      ${/^ExecStartPre=(.*)/m.exec(INTERFACE_DROP_IN)?.[1]}
      PATH=/run/ha-kubernetes:$PATH HA_KUBERNETES_TEXTFILE=/run/textfile keepalived --dont-fork --log-console >/run/log 2>&1 &
    }`);
  }

  /** Stops Keepalived. */
  stop(): void {
    this.namespace.run(
      "kill $(cat /run/keepalived.pid); while [ -e /run/keepalived.pid ]; do sleep 0.1; done",
    );
  }

  /** Gives the network interface another name. */
  rename(from: string, to: string): void {
    this.namespace.run(`ip link set ${from} down; ip link set ${from} name ${to}; ip link set ${to} up`);
  }

  hasVip(): boolean {
    return this.namespace.run(`ip -o address show to ${VIP}`) !== "";
  }
}
