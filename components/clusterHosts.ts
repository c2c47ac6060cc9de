import type * as pulumi from "@pulumi/pulumi";
import type { HaClusterArgs } from "./clusterArgs";
import { ControlPlane } from "./controlplane/controlPlane";
import { HostRemoval } from "./controlplane/hostRemoval";
import { EtcdCluster } from "./etcd/etcdCluster";
import { LoadBalancerPair } from "./loadbalancer/loadBalancerPair";
import { Pki } from "./pki/pki";
import { Workers } from "./workers/workers";

/**
 * Builds the parts of a cluster that run on its hosts, in the order in which they need each other: etcd, load balancers, masters, workers.
 * Dead nodes leave the cluster before new ones join, living ones afterwards.
 */
export function clusterHosts(name: string, args: HaClusterArgs, options: pulumi.ComponentResourceOptions) {
  const { cluster, privateKey, encryptionKeys, secrets } = args;
  const common = { cluster, privateKey };
  const pki = new Pki(`${name}-pki`, args, options);
  const etcd = new EtcdCluster(`${name}-etcd`, { ...common, pki, secrets }, options);
  const loadBalancers = new LoadBalancerPair(
    `${name}-lb`,
    {
      ...common,
      secrets,
      clusterId: pki.clusterId,
      caCertPem: pki.clusterCa.trusted,
      changeAfter: Promise.resolve().then((): pulumi.Resource[] => controlPlane.ready),
    },
    options,
  );
  const allHosts = (): pulumi.Resource[] => [
    ...loadBalancers.changed,
    ...controlPlane.ready,
    ...workers.ready,
  ];
  const removal = new HostRemoval(
    `${name}-removal`,
    { ...common, after: Promise.resolve().then(allHosts) },
    options,
  );
  const controlPlane = new ControlPlane(
    `${name}-master`,
    {
      ...common,
      pki,
      encryptionKeys,
      secrets,
      after: [...etcd.ready, ...loadBalancers.ready, ...removal.lostRemoved],
    },
    options,
  );
  const workers = new Workers(
    `${name}-worker`,
    { ...common, pki, secrets, joinAfter: controlPlane.api },
    options,
  );
  return { pki, etcd, loadBalancers, controlPlane, workers, removal };
}
