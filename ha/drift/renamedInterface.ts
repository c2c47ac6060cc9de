import type { Remote } from "../../components/host/remote";
import { shellQuote } from "../../components/host/quote";

/** The package's copy of Keepalived's config: see drift.sh. */
const COPY = "/var/lib/ha-kubernetes*/copies/%etc%keepalived%keepalived.conf";

/**
 * Why the files of a load balancer must not be written again; undefined if they may. Earlier releases wrote the name of the network interface
 * into Keepalived's config. After a rename that file is wrong although nobody has edited it, and an edit is the repair.
 */
export async function renamedInterface(remote: Pick<Remote, "host" | "run">): Promise<string | undefined> {
  const { name, address } = remote.host;
  const said = await remote.run(
    `grep -hs '^  interface ' ${COPY}; ip -o -4 address show to ${shellQuote(address)}`,
  );
  const written = /^ {2}interface ([^$\s]\S*)/m.exec(said)?.[1];
  const actual = /^\d+: ([^@\s]+)/m.exec(said)?.[1];
  if (written === undefined || actual === undefined || written === actual) return undefined;
  return (
    `${name}: the package's config of Keepalived names the interface ${written}, but ${address} is on ${actual}. ` +
    "Likely cause: an upgrade of the distribution has renamed it. Next: pulumi up, after which Keepalived finds the interface by itself"
  );
}
