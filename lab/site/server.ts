import { join } from "node:path";
import { BUNDLE_SERVER, inLabNetwork, type Lab } from "../lab";
import { outcomeOf, run } from "../run";

/** A login to one of the site's servers. */
export interface Login {
  readonly user: string;
  readonly password: string;
}

/** Address of the site's servers that hosts reach directly. */
export const INSIDE = BUNDLE_SERVER.address;

/** Address that stands for the internet: after {@link addOutside} the lab's own servers reach it, such as the proxy, and hosts don't. */
export const OUTSIDE = "192.168.99.1";

/** Gives the lab's network namespace the address {@link OUTSIDE}. */
export async function addOutside(lab: Lab): Promise<void> {
  // The first rule delivers to local addresses, so it has to move behind the one that refuses the hosts.
  const script = `ip address replace ${OUTSIDE}/32 dev lo
    [ -z "$(ip rule show pref 10)" ] || exit 0
    ip rule add pref 20 lookup local
    ip rule add pref 5 to ${OUTSIDE} iif lo lookup local
    ip rule add pref 10 to ${OUTSIDE} prohibit
    ip rule delete pref 0`;
  await run("nsenter", inLabNetwork(lab, "bash", "-ec", script));
}

/** Installs the Debian packages of those programs that this machine lacks. */
export async function needPrograms(lab: Lab, packages: Readonly<Record<string, string>>): Promise<void> {
  const missing: string[] = [];
  for (const [program, name] of Object.entries(packages))
    if ((await outcomeOf("bash", ["-c", 'command -v "$0"', program])).code !== 0) missing.push(name);
  if (missing.length > 0) await run("bash", [join(lab.root, "lab/install-packages.sh"), ...missing]);
}
