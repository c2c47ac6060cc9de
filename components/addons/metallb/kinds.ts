import * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";

/** API group of MetalLB's objects. */
export const GROUP = "metallb.io";

/** The kinds that MetalLB watches, also those of BGP, without which it does not start: each with its plural and its versions, the stored one last. */
export const KINDS: readonly (readonly [kind: string, plural: string, ...versions: string[]])[] = [
  ["IPAddressPool", "ipaddresspools", "v1beta1"],
  ["L2Advertisement", "l2advertisements", "v1beta1"],
  ["ServiceL2Status", "servicel2statuses", "v1beta1"],
  ["ConfigurationState", "configurationstates", "v1beta1"],
  ["BFDProfile", "bfdprofiles", "v1beta1"],
  ["BGPAdvertisement", "bgpadvertisements", "v1beta1"],
  ["BGPPeer", "bgppeers", "v1beta1", "v1beta2"],
  ["Community", "communities", "v1beta1"],
  ["ServiceBGPStatus", "servicebgpstatuses", "v1beta1"],
];

/** What `kubectl get servicel2statuses` shows: which node announces which Service. */
const ANNOUNCEMENT_COLUMNS = Object.entries({
  Node: "node",
  Service: "serviceName",
  "Service namespace": "serviceNamespace",
}).map(([name, field]) => ({ name, type: "string", jsonPath: `.status.${field}` }));

/** Defines these kinds. They accept any fields, so that they suit every version of MetalLB; the config's rules check what the package writes. */
export function defineKinds(name: string, opts: pulumi.CustomResourceOptions): pulumi.Resource[] {
  return KINDS.map(
    ([kind, plural, ...versions]) =>
      new kubernetes.apiextensions.v1.CustomResourceDefinition(
        `${name}-${plural}`,
        {
          metadata: { name: `${plural}.${GROUP}` },
          spec: {
            group: GROUP,
            scope: "Namespaced",
            names: { kind, plural },
            versions: versions.map((version) => ({
              name: version,
              served: true,
              storage: version === versions.at(-1),
              schema: { openAPIV3Schema: { type: "object", x_kubernetes_preserve_unknown_fields: true } },
              subresources: { status: {} },
              ...(kind === "ServiceL2Status" && { additionalPrinterColumns: ANNOUNCEMENT_COLUMNS }),
            })),
          },
        },
        opts,
      ),
  );
}
