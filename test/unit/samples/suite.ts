import type { MysqlEngine } from "../../../components/spec/types";
import { need } from "../support/programs";
import { ENGINES } from "./engines";
import { TestServers } from "./servers";

/** The roles after a first start, and after a restore. */
export const IN_SERVICE = { "mysql-0": "primary", "mysql-1": "replica", "mysql-2": "replica" };

/** Starts three servers before a suite, and stops them after it. Each test continues with the state that the one before it left. */
export function withServers(
  suite: Mocha.Suite,
  engine: MysqlEngine,
  give: (servers: TestServers) => void,
): void {
  suite.bail(true);
  let started: TestServers | undefined;
  before(async function () {
    need(this, ...ENGINES[engine].programs);
    started = await TestServers.start(engine);
    give(started);
    await started.until(IN_SERVICE);
  });
  after(() => started?.stop());
}
