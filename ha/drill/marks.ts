import { CONTROL_PLANE } from "../../components/spec/controlPlane";
import { MONITORING_DEFAULTS } from "../../components/spec/monitoring";
import type { ClusterRecord } from "../../components/spec/record/record";
import { TIMEOUT } from "./probes/answers";

/** The pass marks, in seconds. */
export type Marks = ReturnType<typeof marksOf>;

/** The marks for the settings of a cluster's profile; without a record those of the slowest profile. @param tolerance a factor on all */
export function marksOf(settings: ClusterRecord["settings"], tolerance: number) {
  const setting = (key: "nodeMonitorGraceSeconds" | "podEvictionSeconds"): number =>
    parseInt(settings[`controlPlane.${key}`] ?? String(CONTROL_PLANE.large[key]));
  // If the node ran the controller-manager, another one first waits for the lease.
  const notReady = setting("nodeMonitorGraceSeconds") + 30;
  return {
    /** After which a request to the Service has failed. */
    request: TIMEOUT * tolerance,
    // Three missed adverts take 0.4 s, and a client's TCP tries again after 0.2, 0.6, 1.4 and 3 s.
    vip: 4 * tolerance,
    // HAProxy's four checks take 5 s, and only then are the connections to the dead server closed.
    controlPlane: 10 * tolerance,
    // An API server sends its calls to all members of external etcd in turn, and gives a silent one up after 30 s + 10 s of keepalive.
    silentMember: 50 * tolerance,
    // The election timeout of 1 s is doubled at random, and a vote may be split.
    election: 5 * tolerance,
    // A lease lasts 15 s, and its candidates try every 2 s, with jitter.
    lease: 30 * tolerance,
    notReady: notReady * tolerance,
    replaced: (notReady + setting("podEvictionSeconds") + 20) * tolerance,
    recovery: 120 * tolerance,
    // etcd's largest advised database, 8 GiB, at 30 MB/s.
    restore: 300 * tolerance,
    /** Beyond the time for which an alert's condition must hold: a scrape, its timeout and an evaluation. */
    alert: (2 * MONITORING_DEFAULTS.large.scrapeIntervalSeconds + 30) * tolerance,
  };
}
