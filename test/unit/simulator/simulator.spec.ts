import assert from "node:assert/strict";
import fc from "fast-check";
import type { Operation } from "../../../components/steps/cluster";
import { INTERRUPTIONS, type Event } from "./events";
import { REFUSALS } from "./operator";
import { sequences, shapes, simulate } from "./simulate";
import type { Shape } from "./site";

const SEED = Number(process.env["SIMULATOR_SEED"] ?? 1);
const SEQUENCES = Number(process.env["SIMULATOR_SEQUENCES"] ?? 2000);

/** By its type, a new kind of operation has to be added here. */
const OPERATIONS: Record<Exclude<Operation["do"], "act">, true> = {
  snapshot: true,
  bootstrap: true,
  admit: true,
  register: true,
  reopen: true,
  release: true,
  await: true,
  cordon: true,
  drain: true,
  deleteClaims: true,
  bar: true,
  moveLeader: true,
  removeMember: true,
  deleteNode: true,
  note: true,
  reach: true,
  publish: true,
};

const ACTIONS = ["change_etcd", "change_control_plane", "change_node", "change_whole_node", "reboot"];

/** A host is removed and added again, and then the snapshot from in between is restored. Few generated sequences get there. */
const BARRED_AGAIN: [Shape, Event[]] = [
  { layout: "stacked", members: 3, workers: 2, apps: [] },
  [{ is: "remove", pick: "w1" }, { is: "up" }, { is: "add again" }, { is: "up" }, { is: "restore", pick: 2 }],
];

/** Refusals that 2,000 sequences may miss. The kept cases reach the first eight; the others are last guards behind earlier refusals. */
const RARE = [
  "half-joined node is needed",
  "new host joins later",
  "control plane behind a kubelet",
  "host is still needed",
  "wiped by another state",
  "control plane of another state",
  "hosts leave during an upgrade",
  "old node keeps the add-ons",
  "removed node",
  "claims not listed",
  "join before publishing",
];

describe("the simulator", () => {
  const counts = new Map<string, number>();
  const count = (kind: string) => void counts.set(kind, (counts.get(kind) ?? 0) + 1);

  it(`keeps the invariants in ${SEQUENCES} sequences of seed ${SEED}`, async function () {
    this.timeout(300_000 + SEQUENCES * 200);
    const before = process.cpuUsage();
    await fc.assert(
      fc.asyncProperty(
        shapes,
        sequences,
        async (shape, events) => void (await simulate(shape, events, count)),
      ),
      { seed: SEED, examples: [BARRED_AGAIN], numRuns: SEQUENCES, includeErrorInReport: true },
    );
    const { user, system } = process.cpuUsage(before);
    if (process.env["SIMULATOR_SEQUENCES"] === undefined) return;
    console.log(Object.fromEntries([...counts].toSorted(([a], [b]) => a.localeCompare(b))));
    console.log(`${((user + system) / 1e6).toFixed(1)} s of CPU time`);
  });

  it("has reached each kind of operation, refusal and interruption", function () {
    if (SEQUENCES < 2000 || counts.size === 0) this.skip();
    const kinds = [
      ...[...Object.keys(OPERATIONS), ...ACTIONS].map((kind) => `operation: ${kind}`),
      ...REFUSALS.filter((kind) => !RARE.includes(kind)).map((kind) => `refusal: ${kind}`),
      ...INTERRUPTIONS.map((kind) => `interruption: ${kind}`),
      ...["master", "worker", "member"].map((kind) => `join: ${kind}`),
      ...["complete", "leaves work"].map((kind) => `restore: ${kind}`),
      ...["held by another run", "taken by a second operator"].map((kind) => `lock: ${kind}`),
      "wipe",
    ];
    assert.deepEqual(
      kinds.filter((kind) => !counts.has(kind)),
      [],
    );
  });
});
