import { z } from "zod";
import type { ValueError } from "./problems";
import { about, text, type DeepReadonly } from "./schemaHelpers";

/** Section `upgrade`. */
export const upgradeSchema = z
  .strictObject({
    workersAtOnce: z
      .int()
      .min(1)
      .max(100)
      .optional()
      .meta(about("Workers that are drained and restarted together.", "a tenth, at least 1")),
    drainSeconds: z
      .int()
      .min(10)
      .max(7200)
      .optional()
      .meta(
        about(
          "Time for the pods of a node to end when `pulumi up` drains it, and as much again for blocked pods before; `ha reboot` uses the default.",
          "300",
        ),
      ),
    ignoreRemovedApis: z
      .array(text(checkApi))
      .optional()
      .meta(
        about(
          "APIs that the next version removes, and whose clients you have updated, as the preview names them.",
        ),
      ),
  })
  .optional()
  .meta(about("How [upgrades and other restarts](operations/upgrade.md) go through the nodes."));

/** How a rolling change goes through the nodes. */
export type UpgradeSpec = DeepReadonly<NonNullable<z.output<typeof upgradeSchema>>>;

function checkApi(name: string): ValueError | undefined {
  return /^[a-z0-9]+\.v\d\w*(\.[-a-z0-9.]+)?$/.test(name)
    ? undefined
    : {
        message: "is not RESOURCE.VERSION.GROUP",
        cure: "write it like flowschemas.v1beta3.flowcontrol.apiserver.k8s.io",
      };
}
