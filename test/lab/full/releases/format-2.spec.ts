import { STACKED } from "../../support/cluster";
import { describeReleasedCluster } from "../../support/releasedCluster";

describeReleasedCluster(2, STACKED);
