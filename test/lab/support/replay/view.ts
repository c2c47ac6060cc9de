/** What a replay compares of a real cluster and its model. */
import type { Observer } from "../../../../components/observe/observation";

/** A host, with the address that it has in the lab or in the model. */
interface Placed {
  readonly name: string;
  readonly address: string;
}

/**
 * An observation without what is left to chance: ids, addresses, orders, and which member leads.
 *
 * @param surveyed hosts that are asked how they differ from the config that they have staged
 */
export async function viewOf(observer: Observer, hosts: readonly Placed[], surveyed: readonly string[]) {
  const seen = await observer.observe(["members", "nodes", "notes", "apiServers"]);
  const hostAt = (address?: string): string | undefined =>
    hosts.find((host) => host.address === address)?.name;
  const byName = <T extends { readonly name?: string | undefined }>(list: readonly T[] = []): T[] =>
    list.toSorted((a, b) => (a.name ?? "").localeCompare(b.name ?? ""));
  const { notes } = seen;
  const view = {
    problem: seen.problem,
    members: byName(seen.members).map(({ name, address, learner, healthy }) => ({
      name,
      at: hostAt(address),
      learner,
      healthy,
    })),
    leaders: seen.members?.filter(({ leads }) => leads).length,
    nodes: byName(seen.nodes).map((node) => ({
      name: node.name,
      at: hostAt(node.address),
      state: node.state,
      kubelet: node.kubelet,
      controlPlane: node.controlPlane,
      cordoned: node.cordoned ?? false,
      outOfService: node.outOfService ?? false,
    })),
    notes: notes && { ...notes, nodes: notes.nodes?.toSorted(), barred: notes.barred.toSorted() },
    apiServers: byName(seen.apiServers),
    surveys: (await observer.survey(surveyed)).map(({ name, parts, unfinished, usesOwnApi, versions }) => ({
      name,
      parts,
      unfinished,
      usesOwnApi,
      api: versions.api,
      kubelet: versions.kubelet,
    })),
  };
  return { view, leader: seen.members?.find(({ leads }) => leads)?.name };
}

export type Look = Awaited<ReturnType<typeof viewOf>>;
