import type * as pulumi from "@pulumi/pulumi";
import { changingId } from "../../host/changingId";

/** An id that is new whenever work is left, and otherwise stays. By it a plain `up` runs a step's hook even without an edit, as after a restore. */
export function workId(name: string, isLeft: boolean, parent: pulumi.Resource): pulumi.Output<string> {
  const keepers: Record<string, string> = isLeft ? { found: new Date().toISOString() } : {};
  return changingId(`${name}-work`, keepers, { parent, ...(!isLeft && { ignoreChanges: ["keepers"] }) });
}
