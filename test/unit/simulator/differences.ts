import { isNode, namesIn } from "../../../components/plan/wanted";
import type { Site } from "./site";
import { active } from "./world";

/** How the cluster differs from the config; empty if it does not. */
export function differences(site: Site) {
  const { world, stack } = site;
  const { noted, published, addOns, upgrading } = world.objects;
  const hosts = active(stack.config);
  const { kubernetes } = stack.config.settings;
  // A node that another state has joined, but not yet noted, counts as somebody else's.
  // So does one that a snapshot has from before its note.
  const nodes = world.objects.nodes.filter(
    (node) => (!site.forked && world.isReady(node)) || noted.includes(node.name) || site.entry(node.name),
  );
  const found: string[] = [];
  const compare = (what: string, seen: readonly unknown[], wanted: readonly unknown[]) => {
    const [is, should] = [seen, wanted].map((list) => list.map(String).toSorted().join());
    if (is !== should) found.push(`${what}: ${is}, not ${should}`);
  };
  const wantedNodes = namesIn(hosts.filter(isNode));
  const masters = namesIn(hosts.filter(({ role }) => role === "master"));
  const members = namesIn(hosts.filter(({ role }) => role === world.etcdRole));
  compare("nodes", namesIn(nodes), wantedNodes);
  compare("noted nodes", noted, wantedNodes);
  const inService = nodes.filter((node) => world.isReady(node) && !node.cordoned && !node.outOfService);
  compare("nodes in service", namesIn(inService.filter(({ name }) => !world.isBarred(name))), wantedNodes);
  compare("control plane nodes", namesIn(nodes.filter(({ controlPlane }) => controlPlane)), masters);
  compare(
    "members",
    world.members.map((one) => (world.isHealthy(one) ? one.name : `${one.name} down`)),
    members,
  );
  compare(
    "published version, add-ons",
    [published.kubernetes, addOns, upgrading],
    [kubernetes, kubernetes, false],
  );
  return [
    ...found,
    ...hosts.flatMap((host) => site.oldParts(host).map((part) => `${part} of ${host.name} is old`)),
  ];
}
