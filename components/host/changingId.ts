import type * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";

/**
 * An id that is new after each change of the keepers, even after one that takes another back. Pulumi saves it before whatever depends on it
 * runs, while a command that fails keeps its old inputs. So a command with this id also runs when the operator returns to those.
 */
export function changingId(
  name: string,
  keepers: Record<string, pulumi.Input<string>>,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  return new random.RandomString(name, { length: 8, special: false, keepers }, opts).result;
}
