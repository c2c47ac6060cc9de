import type { Event } from "../../../unit/simulator/events";
import { beforeWithoutTimeout, removeAll, withNewHosts } from "../../support/cluster";
import { saveKubeconfig, up } from "../../support/lab";
import { Replay, SHAPE } from "../../support/replay/replay";

/**
 * Each is the first of `fc.sample(sequences, { seed })`, and continues on the cluster that the one before has left. They are written out, as any
 * change of the generator gives a seed other events.
 */
const SEQUENCES: [seed: number, title: string, events: Event[]][] = [
  [
    40589,
    "a worker joins while the API servers get a flag",
    [
      { is: "API flag", pick: 6 },
      { is: "add worker", pick: 7 },
      { is: "up", pick: 5 },
    ],
  ],
  [
    106004,
    "a dead control plane node is replaced, and the snapshot from before that is restored",
    [
      { is: "replace dead", pick: 5 },
      { is: "up", pick: 8 },
      { is: "restore", pick: 3 },
    ],
  ],
  [
    76797,
    "the removal of a worker is killed",
    [
      { is: "remove", pick: 10 },
      { is: "up", pick: 2, during: { is: "killed", after: 1, pick: 2 } },
    ],
  ],
];

describe("a compact cluster and the simulator's model agree after each event", function () {
  this.bail(true);
  const replay = new Replay();
  withNewHosts(SHAPE);
  beforeWithoutTimeout(async () => {
    await up();
    await saveKubeconfig();
    await replay.begin();
  });
  after(removeAll);

  for (const [seed, title, events] of SEQUENCES) it(`of seed ${seed}: ${title}`, () => replay.play(events));
});
