import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "../lab";
import { startInNetns, waitForAnswer } from "../netnsServer";
import { outcomeOf, run } from "../run";
import { siteDirectory } from "./certificates";
import { INSIDE, needPrograms } from "./server";

/** A running BGP router; `peer` is for `network.bgp.peers`. */
export interface Router {
  readonly peer: { readonly address: string; readonly asn: number };
  /** The networks that it has learnt. */
  routes(): Promise<string[]>;
}

/** Starts Debian's BIRD on the lab's bridge, as a router that peers with every host of this AS; it ends with the lab's network namespace. */
export async function serveRouter(lab: Lab, nodesAsn: number): Promise<Router> {
  await needPrograms(lab, { bird: "bird2" });
  const peer = { address: INSIDE, asn: 65_000 };
  const directory = await siteDirectory(lab, "router");
  const [config, socket] = [join(directory, "bird.conf"), join(directory, "socket")];
  await writeFile(
    config,
    `router id ${INSIDE};
protocol device {}
protocol bgp nodes {
  local ${INSIDE} as ${peer.asn};
  neighbor range ${INSIDE.replace(/\d+$/, "0")}/24 as ${nodesAsn};
  ipv4 { import all; export none; };
}
`,
  );
  startInNetns(lab, "bird", ["-f", "-c", config, "-s", socket]);
  const show = ["-s", socket, "show", "route"];
  await waitForAnswer("the BGP router", async () => (await outcomeOf("birdc", show)).code === 0);
  return { peer, routes: async () => (await run("birdc", show)).match(/^[\d.]+\/\d+/gm) ?? [] };
}
