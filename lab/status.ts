import { memory, running } from "./hosts/hosts";
import { kubectlIn } from "./kubectl";
import type { Lab } from "./lab";
import { hostsOf } from "./labHosts";
import { readState } from "./up";

/** Prints the hosts with their memory, and the nodes as the API sees them. */
export async function status(lab: Lab): Promise<void> {
  const state = await readState(lab);
  if (!state) throw new Error("there is no lab in this checkout yet. Next: npm run lab");
  const [up, used] = await Promise.all([running(lab), memory(lab)]);
  const names = new Set(up.map((host) => host.name));
  for (const host of hostsOf(state.shape)) {
    const bytes = used[host.name] ?? 0;
    const mib = `${Math.round(bytes / 2 ** 20)} MiB`;
    console.log(
      [
        host.name.padEnd(6),
        String(host.role).padEnd(13),
        host.address.padEnd(16),
        names.has(host.name) ? "up  " : "down",
        mib.padStart(9),
      ].join(" "),
    );
  }
  console.log();
  console.log(await kubectlIn(lab, ["--request-timeout=5s", "get", "nodes"]));
}
