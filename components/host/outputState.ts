import type * as pulumi from "@pulumi/pulumi";

/** What is known of an Output. Both are rejected if its resource has failed. */
export interface OutputState {
  readonly isKnown: Promise<boolean>;
  readonly isSecret: Promise<boolean>;
}

/** The SDK has no public way to wait for an Output that may be unknown. Its versions read these fields of each other's Outputs. */
export function stateOf(output: pulumi.Output<unknown>): OutputState {
  return output as unknown as OutputState;
}
