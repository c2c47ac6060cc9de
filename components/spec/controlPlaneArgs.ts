import type { z } from "zod";
import type { ValueError } from "./problems";
import { about } from "./schemaHelpers";
import { textMap } from "./textMap";

/** Flags that the package must own: a pattern for their whole names, and why, or what to use instead. */
type Owned = readonly (readonly [names: string, reason: string])[];

const CERTIFICATES = "the package issues and renews the certificates and keys";

const OF_ALL: Owned = [
  ["bind-address|secure-port", "load balancers, probes and Prometheus connect there"],
  ["tls-cert-file|tls-private-key-file|cert-dir|client-ca-file|requestheader-.*", CERTIFICATES],
  ["help|version|write-config-to", "the process would exit at once"],
];

const OF_CLIENTS: Owned = [
  ["master|(authentication-|authorization-)?kubeconfig", "kubeadm connects it to the API server"],
  ["leader-elect|leader-elect-resource-.*", "only one of the control plane nodes may lead"],
];

const SERVICE_NETWORK: Owned = [["service-cluster-ip-range", "use network.serviceCidr"]];

const OWNED = {
  "kube-apiserver": [
    ...OF_ALL,
    ...SERVICE_NETWORK,
    ["advertise-address", "use the host's address"],
    ["etcd-(servers|servers-overrides|cafile|certfile|keyfile|prefix)", "backups and restores rely on it"],
    ["oidc-.*", "use controlPlane.oidc"],
    [
      "authentication-config|anonymous-auth",
      "health checks and controlPlane.oidc rely on the package's file",
    ],
    ["authorization-(mode|config)|enable-bootstrap-token-auth", "nodes join and work by it"],
    [
      "(admission-control-config|audit-policy)-file|encryption-provider-config",
      "the package writes that file",
    ],
    [
      "kubelet-(certificate-authority|client-.*)|proxy-client-.*|service-account-(signing-)?key-file",
      CERTIFICATES,
    ],
    [
      "shutdown-(delay-duration|watch-termination-grace-period)",
      "restarts without failed requests rely on it",
    ],
  ],
  "kube-controller-manager": [
    ...OF_ALL,
    ...OF_CLIENTS,
    ...SERVICE_NETWORK,
    ["cluster-cidr|allocate-node-cidrs|node-cidr-mask-size.*", "use network.podCidr and the profile"],
    ["cluster-signing-.*-file|root-ca-file|service-account-private-key-file", CERTIFICATES],
  ],
  "kube-scheduler": [...OF_ALL, ...OF_CLIENTS],
} satisfies Record<string, Owned>;

/** Admission plugins on which the package's guarantees rest. */
const NEEDED_PLUGINS = ["NodeRestriction", "PodSecurity", "ValidatingAdmissionPolicy"];

/** A key with further flags of a program of the control plane. */
export function flagsOf(program: keyof typeof OWNED): z.ZodOptional<z.ZodType<Record<string, string>>> {
  return textMap((name, value) => checkName(OWNED[program], name) ?? checkValue(name, value))
    .optional()
    .meta(about(`[Further flags](node-settings.md#flags-of-the-control-plane) of ${program}.`));
}

function checkName(owned: Owned, name: string): ValueError | undefined {
  // The programs read "_" as "-", which would get past the list.
  if (!/^[a-z][-a-z0-9]*$/.test(name)) {
    const plain = name.replace(/^-+|=.*/g, "").replaceAll("_", "-");
    const example = /^[a-z][-a-z0-9]*$/.test(plain) ? plain : "event-ttl";
    return { message: "is not under the plain name of a flag", cure: `write ${example}: VALUE` };
  }
  const [, reason] = owned.find(([names]) => new RegExp(`^(${names})$`).test(name)) ?? [];
  return reason === undefined
    ? undefined
    : { message: `sets --${name}, which the package owns`, cure: `delete it; ${reason}` };
}

function checkValue(name: string, value: string): ValueError | undefined {
  // Hosts replace @host@ and the like in kubeadm's config, and the kubelet $(NAME) in a pod's command.
  if (/\p{Cc}|@\w+@|\$[($]/u.test(value))
    return {
      message: "has a line break, @NAME@, $( or $$, which would not reach the process as written",
      cure: "write one line without them",
    };
  const plugins = name === "disable-admission-plugins" ? value.split(",").map((one) => one.trim()) : [];
  const needed = NEEDED_PLUGINS.find((plugin) => plugins.includes(plugin));
  return needed === undefined
    ? undefined
    : { message: `disables ${needed}, which the package relies on`, cure: `take ${needed} out` };
}
