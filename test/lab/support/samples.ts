import type { Shape } from "../../../lab/labHosts";
import { STACKED } from "./cluster";

/** The cheapest cluster with all samples: three hosts have no room for their requests, and no node for clients that is never drained. */
export const WITH_SAMPLES: Shape = { ...STACKED, without: ["monitoring", "logs", "backup"] };
