import { showValue } from "../../../components/spec/problems";
import { minorOf } from "../../../components/spec/versionNumbers";
import { DEFAULT_KUBERNETES_VERSION, PINNED_VERSIONS } from "../../../components/spec/versions";
import { API_SERVER_PORT } from "../../../components/spec/wellKnown";
import type { Setting, Site } from "../site";

/** The words of k0s and Kubespray for a pod network that the site brings itself. */
const OWN_NETWORK = /^(custom|custom_cni|cni|none)$/;

/** Collects what is taken from another tool's file, and what is not. */
export class Carried {
  readonly settings: Setting[] = [];
  private readonly lost = new Set<string>();
  private readonly loginNotes = new Set<string>();
  private readonly leftOut = new Set<string>();

  /** All that was collected, each line once. */
  result(): Pick<Site, "settings" | "lost" | "loginNotes" | "leftOut"> {
    const { settings, lost, loginNotes, leftOut } = this;
    return { settings, lost: [...lost], loginNotes: [...loginNotes], leftOut: [...leftOut] };
  }

  /** Takes a value, if there is one. @param path the key of the config; as a list if a part has a dot */
  take(from: string, path: string | readonly string[], value: unknown): void {
    if (value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0)) return;
    this.settings.push({ from, path: typeof path === "string" ? path.split(".") : path, value });
  }

  /** Takes what the other tool uses where its file is silent. */
  takeDefault(from: string, path: string, value: string): void {
    this.settings.push({ from, path: path.split("."), value, byDefault: true });
  }

  /** Takes a list item by item, so that one which the config refuses does not cost the others. */
  takeItems(from: string, path: string, items: readonly unknown[]): void {
    for (const value of items)
      this.settings.push({
        from: `${showValue(value)} in ${from}`,
        path: path.split("."),
        value,
        item: true,
      });
  }

  leave(from: string, reason: string): void {
    this.leftOut.add(`${from}: ${reason}`);
  }

  /** Notes a feature that the new cluster lacks. @param what in words */
  lose(what: string, from: string): void {
    this.lost.add(`${what} (${from})`);
  }

  /** Notes a setting without which a login may fail. */
  noteLogin(from: string, reason: string): void {
    this.loginNotes.add(`${from}: ${reason}`);
  }

  /** Notes a key or password of the other tool's logins. */
  noteCredential(from: string): void {
    this.noteLogin(
      from,
      "ha init logs in by the ssh agent or --identity, as root or with sudo and no password",
    );
  }

  /** Lists keys that have no counterpart in the config. */
  leaveAll(owner: string, names: Iterable<string>): void {
    const sorted = [...new Set(names)].sort();
    if (sorted.length > 0) this.leave(`${owner} without a counterpart`, sorted.join(", "));
  }

  /**
   * Takes the pod network of a site without kube-proxy. One that the site installs itself stays its own. One that the other tool installs is
   * taken as with kube-proxy, so that the config builds a cluster.
   */
  takeCniWithoutProxy(from: string, name: string, proxyFrom: string): void {
    if (!OWN_NETWORK.test(name)) {
      this.takeCni(from, name);
      const keys = "network.cni: none and network.proxyMode: none";
      this.leave(
        proxyFrom,
        `the site has no kube-proxy, but the new cluster runs it; for a pod network of your own that replaces it, write ${keys}`,
      );
      return;
    }
    this.take(from, "network.cni", "none");
    this.take(proxyFrom, "network.proxyMode", "none");
    this.lose(
      "a pod network, until your program installs one that replaces kube-proxy (docs/networks.md)",
      from,
    );
  }

  /** Takes the pod network. Any other than kube-router or the site's own becomes Calico. */
  takeCni(from: string, name: string | undefined): void {
    if (name === undefined || name === "calico") return;
    if (/^kube-?router$/.test(name)) this.take(from, "network.cni", "kube-router");
    else if (OWN_NETWORK.test(name)) {
      this.take(from, "network.cni", "none");
      this.lose("a pod network, until your program installs one (docs/networks.md)", from);
    } else
      this.leave(from, `${name} becomes Calico; to install your own pod network, write network.cni: none`);
  }

  /** Takes Calico's tunnel. @param mode when it is used, in Calico's words */
  takeTunnel(from: string, tunnel: "VXLAN" | "IPIP", mode: string): void {
    const names: Partial<Record<string, string>> = {
      always: tunnel,
      crosssubnet: `${tunnel}CrossSubnet`,
      never: "None",
    };
    this.take(from, "network.encapsulation", names[mode.toLowerCase()] ?? mode);
  }

  /** Takes the version of Kubernetes; for one that this release can't install, the newest of its minor version, or else the default. */
  takeVersion(from: string, written: string | undefined): void {
    const version = written?.replace(/^v|[+-]k0s.*$/gi, "");
    const taken =
      PINNED_VERSIONS.find((one) => one === version) ??
      PINNED_VERSIONS.find((one) => minorOf(one) === minorOf(version ?? "")) ??
      DEFAULT_KUBERNETES_VERSION;
    this.take(from, "kubernetesVersion", taken);
    if (version === undefined) this.leave(from, `is not given, so the cluster gets Kubernetes ${taken}`);
    else if (version !== taken)
      this.leave(
        from,
        `${version} becomes ${taken}, as this release can't install it (docs/operations/versions.md)`,
      );
  }

  /** Takes the port at which clients reach the API. @param servers that of the API servers themselves */
  takeApiPort(from: string, servers: number | undefined, clients = servers): void {
    if (clients !== API_SERVER_PORT) this.take(from, "endpoint.port", clients);
    if (servers !== undefined && servers !== API_SERVER_PORT)
      this.leave(
        from,
        `behind the load balancer, the API servers listen on ${API_SERVER_PORT} instead of ${servers}`,
      );
  }

  /** Takes kube-proxy's mode, unless it is on its way out of Kubernetes. */
  takeProxyMode(from: string, mode: string | undefined): void {
    if (mode === "ipvs") this.leave(from, "ipvs is deprecated in Kubernetes; the cluster uses iptables");
    else this.take(from, "network.proxyMode", mode);
  }

  /** Takes a program's arguments one by one, as the config refuses those that the package sets itself. */
  takeArguments(from: string, key: string, args: unknown): void {
    for (const [name, value] of Object.entries(args ?? {}))
      this.take(`${from}.${name}`, ["controlPlane", key, name.replace(/^--/, "")], value);
  }
}

/** A number for the config; other text stays as it is, so that the config's rules name it. */
export function numberOf(text: string | undefined): number | string | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : text;
}
