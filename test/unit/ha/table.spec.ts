import { equal } from "node:assert/strict";
import { snapshotTable } from "../../../ha/backup/backup";

describe("snapshotTable", () => {
  it("shows each snapshot with its places", () => {
    const snapshot = {
      name: "20261218T040000Z-e1",
      time: "2026-12-18T04:00:00Z",
      member: "e1",
      revision: 2739,
      keys: 633,
      size: 5 * 2 ** 20,
      where: ["host", "store"] as const,
    };
    equal(
      snapshotTable([{ snapshot, hosts: ["e1", "e2"] }]),
      `SNAPSHOT             TAKEN (UTC)          OBJECTS  REVISION  SIZE     WHERE
20261218T040000Z-e1  2026-12-18 04:00:00  633      2739      5.0 MiB  e1, remote store
`,
    );
  });
});
