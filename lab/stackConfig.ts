import { readFile, writeFile } from "node:fs/promises";
import { existsSync } from "node:fs";
import { createHash } from "node:crypto";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { DATABASE_IMAGES } from "../components/spec/samples";
import { BUNDLE_SERVER, OBJECT_STORE, STACK, type Lab } from "./lab";
import { labVersions } from "./labVersions";
import { BUCKET } from "./objectStore";
import { chartsOf } from "./ownFiles";
import { hostsOf, profileOf, type Part, type Shape } from "./labHosts";

/** Debian 12's nginx, packed by images/build.sh. */
const LAB_NGINX_IMAGE = "docker.io/library/nginx:1.22.1";

/** Debian 12's MariaDB, packed by images/build.sh. */
const LAB_MARIADB_IMAGE = "docker.io/library/mariadb:10.11";

/** Name of the secret config key that holds the lab's private ssh key. */
export const SSH_KEY = "sshPrivateKey";

/** Names of the secret config keys that hold the keys of the lab's object store. */
export const STORE_KEYS = { accessKeySecret: "backupAccessKey", secretKeySecret: "backupSecretKey" };

/**
 * Writes the lab's stack config; secrets and the salt in the file stay.
 * It differs from an operator's config in the inventory, the artifact source, the versions that the lab compiles, a limit for etcd's disk and skipped preflight checks.
 */
export async function writeStackConfig(lab: Lab, shape: Shape, bundle: string, file: string): Promise<void> {
  const old = existsSync(file)
    ? (parse(await readFile(file, "utf8")) as { config?: Record<string, unknown> })
    : {};
  const manifest = await readFile(join(bundle, "manifest.txt"));
  const hosts = await Promise.all(
    hostsOf(shape).map(async ({ sshAddress, ...host }) => ({
      ...host,
      ssh: {
        ...(sshAddress !== undefined && { address: sshAddress }),
        hostKey: await hostKey(lab, host.name),
      },
    })),
  );
  const versions = {
    ...labVersions(manifest.toString()),
    ...(shape.calico !== undefined && { calico: shape.calico }),
  };
  const cluster = {
    name: "lab",
    profile: profileOf(shape),
    topology: shape.topology,
    ...(shape.kubernetes !== undefined && { kubernetesVersion: shape.kubernetes }),
    ...(Object.keys(versions).length > 0 && { versions }),
    endpoint: { address: "192.168.10.100", dnsName: "k8s-api.example.com" },
    ssh: { user: "root", privateKey: SSH_KEY },
    // Calico runs with the package's defaults. kube-router's default needs IP-in-IP, which the machine's kernel may lack.
    network:
      shape.cni === "calico"
        ? { cni: "calico" }
        : { cni: "kube-router", encapsulation: "None", proxyMode: "iptables" },
    ...(shape.source !== "upstream" && {
      artifacts: {
        source: "bundle",
        baseUrl: `http://${BUNDLE_SERVER.address}:${BUNDLE_SERVER.port}`,
        manifestSha256: createHash("sha256").update(manifest).digest("hex"),
      },
    }),
    ...addOnsOf(shape, manifest.toString().split(/\s+/)),
    // All hosts share the machine's disk, so syncs take longer than etcd wants.
    etcd: { fsyncP99Ms: 10_000 },
    // SystemVerification needs cgroup v2 and a kernel config, which systemd-nspawn hosts may not have. NumCPU needs two
    // processors, and the hosts share those of the machine.
    ignorePreflightErrors: ["SystemVerification", ...(availableParallelism() < 2 ? ["NumCPU"] : [])],
    // Emulation is slow.
    ...(shape.vm !== undefined && { timeoutFactor: 5 }),
    hosts,
  };
  const charts = shape.charts === undefined ? {} : { "ha-kubernetes:chartsDirectory": chartsOf(lab) };
  await writeFile(
    file,
    stringify({ ...old, config: { ...old.config, ...charts, "ha-kubernetes:cluster": cluster } }),
    {
      mode: 0o600,
    },
  );
}

/** The parts of the cluster's config that tests and benchmarks change. */
export interface Config {
  hosts: { name: string; address: string; role: string | string[]; ssh: Record<string, unknown> }[];
  [key: string]: unknown;
}

/** Changes the cluster's config in the stack's config file. */
export async function editConfig(lab: Lab, change: (cluster: Config) => void): Promise<void> {
  const file = join(lab.dir, `Pulumi.${STACK}.yaml`);
  const stack = parse(await readFile(file, "utf8")) as { config: Record<string, Config> };
  const cluster = stack.config["ha-kubernetes:cluster"];
  if (!cluster) throw new Error(`${file} has no cluster`);
  change(cluster);
  await writeFile(file, stringify(stack), { mode: 0o600 });
}

/** The services on the cluster: all whose images the lab can make. The sample mysql runs MySQL if `images` has it, else MariaDB. */
export function addOnsOf(
  { without = [], onlyWebApp = false, profile }: Shape,
  images: readonly string[],
): Record<string, unknown> {
  // With all samples, three hosts with 2 CPUs each would have no room for the requests of mysql.
  const allPages = !onlyWebApp && profile !== "compact";
  const on = (part: Part) => !without.includes(part);
  return {
    storage: { localPath: { enabled: on("storage") } },
    // The lab can't build Grafana's image.
    monitoring: { enabled: on("monitoring"), metricsServer: on("metrics"), grafana: false },
    // The lab can't build Loki's image.
    logs: { enabled: on("logs"), store: "victorialogs" },
    ...(on("backup") && {
      backup: {
        s3: { url: `http://${OBJECT_STORE.address}:${OBJECT_STORE.port}`, bucket: BUCKET, ...STORE_KEYS },
      },
    }),
    ...(on("samples") && {
      samples: {
        webApp: true,
        distributedApp: allPages,
        nginxHa: allPages && on("metrics"),
        nginxImage: LAB_NGINX_IMAGE,
        mysql: {
          enabled: !onlyWebApp && on("storage"),
          ...(!images.includes(DATABASE_IMAGES.mysql) && { engine: "mariadb", image: LAB_MARIADB_IMAGE }),
        },
      },
    }),
  };
}

/** Writes the hosts' pinned keys for the ssh client, by the hosts' names. */
export async function writeKnownHosts(lab: Lab, shape: Shape): Promise<void> {
  const lines = await Promise.all(
    hostsOf(shape).map(async ({ name }) => `${name} ${await hostKey(lab, name)}\n`),
  );
  await writeFile(join(lab.dir, "ssh", "known_hosts"), lines.join(""));
}

/** Public host key of a host, without its comment. */
async function hostKey(lab: Lab, name: string): Promise<string> {
  const text = await readFile(join(lab.dir, "ssh", `host_${name}_ed25519.pub`), "utf8");
  return text.trim().split(" ").slice(0, 2).join(" ");
}
