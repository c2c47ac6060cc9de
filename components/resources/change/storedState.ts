/** What a stack's state knows besides its outputs. */
import * as pulumi from "@pulumi/pulumi";
import type { Wanted } from "../../plan/wanted";

/** The full name of the running stack. */
export function ownStack(): string {
  return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** The nodes and members in the command line with which phase `remove` last succeeded. A program without a record has no other list. */
export function hostsOfRemoval(command: unknown): Wanted["known"] {
  if (typeof command !== "string") return [];
  const list = (parameter: string): string[] =>
    new RegExp(` ${parameter}=(\\S+)`).exec(command)?.[1]?.split(",") ?? [];
  return [...list("nodes").map((name) => ({ name })), ...list("members").map((address) => ({ address }))];
}

/** The hosts for which the state holds a wipe, also those that have joined in a failed `up`; none if the engine does not tell. */
export async function storedHosts(): Promise<Wanted["known"]> {
  return Object.values(await storedResources().catch((): Stored => ({}))).flatMap(
    ({ outputs: { delete: command } = {} }) => {
      const [, name, address] =
        / wipe host=(\S+) address=(\S+)$/.exec(typeof command === "string" ? command : "") ?? [];
      return name === undefined ? [] : [{ name, address }];
    },
  );
}

/** The namespaces that `HaCluster` has in the state, and so deletes when its config no longer needs them. */
export async function storedNamespaces(): Promise<string[]> {
  return Object.entries(await storedResources())
    .filter(([urn]) => /ha-kubernetes:index:HaCluster\$.*kubernetes:core\/v1:Namespace::/.test(urn))
    .flatMap(([, { outputs }]) => outputs?.metadata?.name ?? []);
}

type Stored = Record<string, { outputs?: { delete?: unknown; metadata?: { name?: string } } }>;

/** By URN. */
async function storedResources(): Promise<Stored> {
  // A function of the engine, for which the SDK has no wrapper.
  const state = pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", {
    stackName: ownStack(),
  }) as Promise<{ outputs: Stored }>;
  return (await state).outputs;
}
