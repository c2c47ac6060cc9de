import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Engine } from "../../../lab/engine";
import { inLabNetwork } from "../../../lab/lab";
import { run } from "../../../lab/run";
import { lab } from "./lab";

/** Names of the three CAs in the stack's config. */
export const CAS = ["clusterCa", "frontProxyCa", "etcdCa"] as const;

export type Ca = (typeof CAS)[number];

/** Creates CAs of the operator's own with openssl and writes them into the stack's config; returns their keys. */
export async function configureOwnCas(engine: Engine, cas: readonly Ca[] = CAS): Promise<Record<Ca, string>> {
  const keys: Partial<Record<Ca, string>> = {};
  for (const ca of cas) {
    await run("openssl", [
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "3650"],
      ...["-subj", `/O=Operator/CN=own ${ca}`, "-addext", "keyUsage=critical,keyCertSign,cRLSign"],
      ...["-keyout", caFile(ca, "key"), "-out", caFile(ca, "crt")],
    ]);
    keys[ca] = await readFile(caFile(ca, "key"), "utf8");
    const input = await readFile(caFile(ca, "crt"), "utf8");
    await engine.pulumi(["config", "set", `${ca}Cert`], { input });
    await engine.pulumi(["config", "set", "--secret", `${ca}Key`], { input: keys[ca] });
  }
  return keys as Record<Ca, string>;
}

/** Fails unless the server at this address has a certificate of the operator's CA. */
export async function assertIssued(ca: Ca, address: string): Promise<void> {
  const shown = `openssl s_client -connect ${address} </dev/null 2>/dev/null | openssl x509`;
  const verify = `openssl verify -CAfile ${caFile(ca, "crt")}`;
  await run("nsenter", inLabNetwork(lab, "bash", "-c", `${shown} | ${verify}`));
}

/** Path of the certificate or the key of an operator's CA. */
export function caFile(ca: Ca, kind: "crt" | "key"): string {
  return join(lab.dir, "ssh", `own-${ca}.${kind}`);
}
