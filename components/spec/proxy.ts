import { z } from "zod";
import { parseCidr } from "./cidr";
import { loginKeys, wholeLogin } from "./login";
import type { ValueError } from "./problems";
import type { Rule, RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import type { ClusterSpec } from "./types";
import { checkAddressOrName } from "./validators/addresses";

/** Section `proxy`. */
export const proxySchema = z
  .strictObject({
    url: text(checkProxyUrl)
      .transform(withPort)
      .meta(about("Address of the proxy, such as `http://proxy.example.com:3128`.")),
    noProxy: z
      .array(text(checkDestination).transform(destination))
      .default([])
      .meta(about("Domains, addresses and networks that are reached directly, besides the cluster's own.")),
    ...loginKeys("proxyPassword"),
  })
  .optional()
  .meta(about("HTTP proxy for downloads, apt, image pulls and backups.", "none"));

/** The HTTP proxy of a site; its password by the name of the config key that holds it. */
export type ProxySpec = DeepReadonly<NonNullable<z.output<typeof proxySchema>>>;

/** Rule of section `proxy`. */
export const proxyRule: Rule = ({ proxy }: ClusterConfig): Iterable<RuleProblem> =>
  proxy ? wholeLogin("proxy", proxy) : [];

/**
 * The variables by which programs find the proxy, in both cases: curl reads only `http_proxy`, some others only `HTTP_PROXY`. No value needs
 * quotes, in a shell or for systemd.
 *
 * The hosts' addresses are not exempt, or each new host would restart containerd on all others. Programs that talk to hosts get no proxy.
 */
export function proxyVariables(
  { endpoint, network }: Pick<ClusterSpec, "endpoint" | "network">,
  { url, user, noProxy }: ProxySpec,
  password = "",
): Record<string, string> {
  const login = user === undefined ? "" : `${percentEncoded(user)}:${percentEncoded(password)}@`;
  const address = url.replace("://", `://${login}`);
  const own = [endpoint.address, endpoint.dnsName, network.podCidr, network.serviceCidr];
  const direct = ["localhost", "127.0.0.1", ...own, ".svc", `.${network.dnsDomain}`, ...noProxy];
  const variables = { http_proxy: address, https_proxy: address, no_proxy: [...new Set(direct)].join(",") };
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => [
      [name, value],
      [name.toUpperCase(), value],
    ]),
  );
}

function percentEncoded(word: string): string {
  return encodeURIComponent(word).replaceAll(/[!'()*~]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
}

function checkProxyUrl(value: string): ValueError | undefined {
  if (value.includes("@")) {
    return {
      hidden: true,
      message: "holds a user or password, and this config is stored in clear",
      cure: "pulumi config set --secret proxyPassword, and write proxy.user and proxy.passwordSecret: proxyPassword",
    };
  }
  const url = URL.canParse(value) ? new URL(value) : undefined;
  return url && /^https?:\/\/[\w.-]+(:\d+)?\/$/.test(url.href)
    ? undefined
    : { message: "is not the address of an HTTP proxy", cure: "write it like http://proxy.example.com:3128" };
}

/** Without a port curl takes 1080, and Go's programs take that of the scheme. */
function withPort(address: string): string {
  const { protocol, hostname, port } = new URL(address);
  return `${protocol}//${hostname}:${port || (protocol === "https:" ? 443 : 80)}`;
}

/** curl and apt know no wildcards; a leading dot means the same. */
function destination(value: string): string {
  return value.trim().toLowerCase().replace(/^\*\./, ".");
}

function checkDestination(value: string): ValueError | undefined {
  const plain = destination(value);
  return parseCidr(plain) !== undefined || checkAddressOrName(plain.replace(/^\./, "")) === undefined
    ? undefined
    : {
        message: "is not one domain, IPv4 address or network",
        cure: "write a list such as [.example.com, 192.168.10.5, 10.0.0.0/8], without ports",
      };
}
