import { showValue } from "../../../components/spec/problems";
import type { Setting } from "../site";

/** Collects what is taken from another tool's file, and what is not. */
export class Carried {
  readonly settings: Setting[] = [];
  readonly leftOut: string[] = [];

  /** Takes a value, if there is one. @param path the key of the config; as a list if a part has a dot */
  take(from: string, path: string | readonly string[], value: unknown): void {
    if (value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0)) return;
    this.settings.push({ from, path: typeof path === "string" ? path.split(".") : path, value });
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
    this.leftOut.push(`${from}: ${reason}`);
  }

  /** Lists keys that have no counterpart in the config. */
  leaveAll(owner: string, names: Iterable<string>): void {
    const sorted = [...new Set(names)].sort();
    if (sorted.length > 0) this.leave(`${owner} without a counterpart`, sorted.join(", "));
  }

  /** Takes the pod network. Any other than kube-router becomes Calico. */
  takeCni(from: string, name: string | undefined): void {
    if (name === undefined || name === "calico") return;
    if (/^kube-?router$/.test(name)) this.take(from, "network.cni", "kube-router");
    else this.leave(from, `${name} becomes Calico; to install your own pod network, write network.cni: none`);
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
