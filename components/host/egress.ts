import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { proxyVariables } from "../spec/proxy";
import { givenSecret } from "../spec/secretNames";
import type { ClusterSpec } from "../spec/types";

/** Values of secret config keys, by the names of the keys. */
export type GivenSecrets = Readonly<Record<string, pulumi.Input<string>>>;

/** Shell file with `outbound`, which gives a program the proxy. */
export const OUTBOUND_SCRIPT = join(__dirname, "scripts/outbound.sh");

/** Files of a role's script for `host_egress`. The file `proxy` only says that there is one, and shows its changes in a preview. */
export function egressFiles(cluster: ClusterSpec): Record<string, string> {
  const { proxy, trustedCas = [] } = cluster;
  return {
    ...(proxy && { proxy: lines(proxyVariables(cluster, proxy, "SECRET")) }),
    ...(trustedCas.length > 0 && { "trusted-cas.pem": trustedCas.join("\n") }),
  };
}

/** The secret file with the proxy's variables, by its path on the hosts; none without a proxy. */
export function proxySecrets(
  cluster: ClusterSpec,
  secrets: GivenSecrets | undefined,
): Record<string, pulumi.Output<string>> {
  const { proxy } = cluster;
  if (proxy === undefined) return {};
  const { passwordSecret: name } = proxy;
  const password = name === undefined ? "" : givenSecret(secrets, name, "proxy.passwordSecret");
  return {
    "/etc/ha-kubernetes/proxy.env": pulumi
      .secret(password)
      .apply((word) => lines(proxyVariables(cluster, proxy, word))),
  };
}

function lines(variables: Record<string, string>): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}=${value}\n`)
    .join("");
}
