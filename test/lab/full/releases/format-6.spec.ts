import { COMPACT_WITH_WORKER } from "../../support/cluster";
import { describeReleasedCluster } from "../../support/releasedCluster";

describeReleasedCluster(6, COMPACT_WITH_WORKER);
