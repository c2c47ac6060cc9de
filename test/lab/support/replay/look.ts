/** Prints the package's view of the lab's cluster. It is a program, because only the lab's network namespace reaches the hosts. */
import { text } from "node:stream/consumers";
import { Hosts, type Reach } from "../../../../components/observe/hosts";
import { RunningCluster } from "../../../../components/observe/runningCluster";
import { viewOf } from "./view";

/** Its standard input, as JSON. */
export interface Question {
  readonly reach: Reach;
  readonly everyHost: Parameters<typeof viewOf>[1];
  readonly surveyed: readonly string[];
}

async function main(): Promise<void> {
  const { reach, everyHost, surveyed } = JSON.parse(await text(process.stdin)) as Question;
  const cluster = new RunningCluster(new Hosts(reach), { patience: 0 });
  console.log(JSON.stringify(await viewOf(cluster, everyHost, surveyed).finally(() => cluster.close())));
}

void main();
