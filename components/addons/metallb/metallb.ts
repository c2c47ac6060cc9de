import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { daemonSet } from "../../objects/daemonSet";
import { configAnnotation } from "../../objects/fingerprint";
import type { ObjectMetadata } from "../../objects/metadata";
import { privilegedNamespace } from "../../objects/namespace";
import { allowOnlyMetrics } from "../../objects/networkPolicy";
import { objectOptions } from "../../objects/objectOptions";
import { policyExceptions } from "../../objects/policyExceptions";
import { asRange, type MetallbSpec } from "../../spec/metallb";
import type { ScrapeTarget } from "../../spec/scrapeTarget";
import {
  METALLB_CONTROLLER,
  METALLB_NAMESPACE as namespace,
  METALLB_PORTS,
  METALLB_SPEAKER,
} from "../../spec/wellKnown";
import { defineKinds, GROUP } from "./kinds";
import { controllerPod, METRICS, SPEAKER_CONFIG, SPEAKER_FILES, speakerPod } from "./pods";
import { account, CONTROLLER_RIGHTS, SPEAKER_RIGHTS } from "./rights";

/** Name of the pool of addresses, and of its advertisement. */
const POOL = "default";

/** Arguments of {@link Metallb}. */
export interface MetallbArgs {
  /** Section `metallb` of the config. */
  metallb: MetallbSpec;
  /** Whether control plane nodes with the label `node-role.kubernetes.io/worker` count as workers. */
  controlPlaneWorks: boolean;
  /** Resources to wait for: nodes and the pod network. */
  after: pulumi.Resource[];
}

/** MetalLB in namespace `metallb-system`: addresses for Services of type LoadBalancer, announced by ARP (give the provider in the options). */
export class Metallb extends pulumi.ComponentResource {
  /** Resources to depend on for Services that get an address. */
  readonly ready: pulumi.Resource[];
  /** Scrape targets of the controller and the speakers. */
  readonly scrapeTargets: ScrapeTarget[] = [METALLB_CONTROLLER, METALLB_SPEAKER].map((pods) => ({
    job: pods,
    at: { pods, namespace, portName: METRICS, selfSigned: true },
  }));

  constructor(name: string, args: MetallbArgs, opts?: pulumi.ComponentResourceOptions) {
    super("ha-kubernetes:index:Metallb", name, {}, opts);
    const child = objectOptions(this, opts);
    // First, as the API refuses them where MetalLB was installed by other means. The stack then takes over none of that one's objects.
    const kinds = defineKinds(name, child);
    const own = privilegedNamespace(`${name}-namespace`, namespace, "the speakers use their nodes' network", {
      ...child,
      dependsOn: kinds,
    });
    const inNamespace = { ...child, dependsOn: [own] };
    allowOnlyMetrics(name, namespace, METALLB_PORTS.metrics, inNamespace);
    const object = (kind: string, spec: object): pulumi.Resource =>
      new kubernetes.apiextensions.CustomResource(
        name,
        { apiVersion: `${GROUP}/v1beta1`, kind, metadata: { name: POOL, namespace }, spec },
        inNamespace,
      );
    const addresses = [
      // "Buggy" are those that end in .0 or .255: in a /24 they are no host's.
      object("IPAddressPool", { addresses: args.metallb.addresses.map(asRange), avoidBuggyIPs: true }),
      object("L2Advertisement", { ipAddressPools: [POOL] }),
    ];
    // The speakers need the key that the controller makes.
    const allocator = controller(`${name}-controller`, args, addresses, inNamespace);
    this.ready = [allocator, speakers(`${name}-speaker`, args, [allocator], inNamespace)];
    this.registerOutputs();
  }
}

function metadataOf(name: string): ObjectMetadata {
  return { name, namespace, labels: { "app.kubernetes.io/name": name } };
}

function controller(
  name: string,
  { metallb, after }: MetallbArgs,
  addresses: pulumi.Resource[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const metadata = metadataOf(METALLB_CONTROLLER);
  const annotations = policyExceptions({
    "more-than-one-replica":
      "the controller has no leader election, and Services keep their addresses without it",
  });
  return new kubernetes.apps.v1.Deployment(
    name,
    {
      metadata: { ...metadata, annotations },
      spec: {
        replicas: 1,
        // Two at once could give one address to two Services. Type Recreate would wait without end for a pod on a dead node.
        strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } },
        selector: { matchLabels: metadata.labels },
        template: { metadata: { labels: metadata.labels }, spec: controllerPod(metallb) },
      },
    },
    { ...opts, dependsOn: [...account(name, metadata, CONTROLLER_RIGHTS, opts), ...addresses, ...after] },
  );
}

function speakers(
  name: string,
  { metallb, controlPlaneWorks }: MetallbArgs,
  after: pulumi.Resource[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const metadata = metadataOf(METALLB_SPEAKER);
  const files = new kubernetes.core.v1.ConfigMap(
    name,
    { metadata: { ...metadata, name: SPEAKER_CONFIG }, data: SPEAKER_FILES },
    opts,
  );
  return daemonSet(
    name,
    {
      metadata,
      exceptions: {
        "no-host-namespace": "a speaker answers ARP on its node's interfaces",
        "run-as-non-root": "only root gets the capability NET_RAW, which ARP needs",
      },
      podAnnotations: configAnnotation(SPEAKER_FILES),
      pod: speakerPod(metallb, controlPlaneWorks),
    },
    { ...opts, dependsOn: [...account(name, metadata, SPEAKER_RIGHTS, opts), files, ...after] },
  );
}
