import * as pulumi from "@pulumi/pulumi";
import type { HaClusterArgs } from "./clusterArgs";
import { ControlPlane } from "./resources/controlplane/controlPlane";
import { HostRemoval } from "./resources/change/hostRemoval";
import { EtcdCluster } from "./resources/etcd/etcdCluster";
import { LoadBalancerPair } from "./resources/loadbalancer/loadBalancerPair";
import { KeyRotation } from "./resources/pki/keyRotation";
import { Pki } from "./resources/pki/pki";
import { RollingChange, type StagedGroup } from "./resources/change/rollingChange";
import { Workers } from "./resources/workers/workers";

/**
 * Builds the parts of a cluster that run on its hosts, in the order in which they need each other: etcd, load balancers, masters, workers.
 * Dead nodes leave the cluster before new ones join. Then running hosts restart what has changed, and then running ones leave.
 */
export function clusterHosts(name: string, args: HaClusterArgs, child: pulumi.ComponentResourceOptions) {
  const { cluster, privateKey, encryptionKeys, secrets, announced } = args;
  const common = { cluster, privateKey };
  const role = { ...common, secrets, rolledByCaller: true };
  const pki = new Pki(`${name}-pki`, args, child);
  const later = Promise.resolve().then((): { groups: StagedGroup[]; after: pulumi.Resource[] } => ({
    groups,
    after: removal.ready,
  }));
  const rotation =
    cluster.rotation &&
    new KeyRotation(`${name}-rotation`, { ...common, pki, seen: args.rotationSeen, later }, child);
  // Hosts get the config's keys only when a rotation has put them into use.
  const options = rotation ? pulumi.mergeOptions(child, { dependsOn: [rotation.changed] }) : child;
  const etcd = new EtcdCluster(`${name}-etcd`, { ...role, pki }, options);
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
  const removal = new HostRemoval(
    `${name}-removal`,
    { ...common, announced, after: Promise.resolve().then((): pulumi.Resource[] => rolling.ready) },
    options,
  );
  const controlPlane = new ControlPlane(
    `${name}-master`,
    {
      ...role,
      pki,
      encryptionKeys,
      after: [...etcd.ready, ...loadBalancers.ready, ...removal.lostRemoved],
    },
    options,
  );
  const workers = new Workers(`${name}-worker`, { ...role, pki, joinAfter: controlPlane.api }, options);
  const groups = [etcd, controlPlane, workers].map(({ staged }) => staged);
  const rolling = new RollingChange(
    `${name}-rolling`,
    { ...common, announced, groups, after: loadBalancers.changed },
    options,
  );
  return {
    pki,
    etcd,
    loadBalancers,
    controlPlane,
    workers,
    rolling,
    removal,
    rotated: rotation ? [rotation.finished] : [],
  };
}
