import { strict as assert } from "node:assert";
import type { Key } from "../../../components/spec/rotation";
import { health } from "./ha";
import { editConfig, runOn } from "./lab";

/** Sets counters of the section `rotation`, and keeps the others. */
export function setCounters(counters: Partial<Record<Key, number>>): Promise<void> {
  return editConfig((cluster) => {
    cluster["rotation"] = { ...(cluster["rotation"] as object | undefined), ...counters };
  });
}

/** What `ha health` says about rotations; empty if nothing. */
export async function rotationFinding(): Promise<string> {
  const all = (await health()).findings.flatMap((cause) => [cause, ...cause.followers]);
  return all.find(({ check }) => check === "rotation")?.seen ?? "";
}

/** Directory on m1 with copies of credentials from before a rotation. */
export const OLD = "/root/old";

/** Copies m1's keys and kubeconfigs to {@link OLD}. */
export async function keepOldCredentials(): Promise<void> {
  await runOn("m1", `mkdir -p ${OLD} && cp -r /etc/kubernetes/pki /etc/kubernetes/admin.conf ${OLD}`);
}

/** The HTTP status that m1 gets from a server of the lab; "000" if the handshake is refused. @param options of curl, with the credential */
export async function statusOf(url: string, options: string): Promise<string> {
  return (
    await runOn("m1", `curl -sk -m 20 -o /dev/null -w '%{http_code}' ${options} ${url} || true`)
  ).trim();
}

/** Options of curl for a client certificate on m1. @param path without its extension */
export function certificate(path: string): string {
  return `--cert ${path}.crt --key ${path}.key`;
}

/** Fails unless the etcd members at these addresses accept m1's client certificate, and refuse its old one. */
export async function assertEtcdRefusesOldCa(addresses: readonly string[]): Promise<void> {
  for (const address of addresses) {
    const ask = (directory: string): Promise<string> =>
      statusOf(`https://${address}:2379/version`, certificate(`${directory}/pki/apiserver-etcd-client`));
    assert.deepEqual([await ask(OLD), await ask("/etc/kubernetes")], ["000", "200"], address);
  }
}
