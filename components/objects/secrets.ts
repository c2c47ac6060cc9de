import * as pulumi from "@pulumi/pulumi";
import { givenSecret } from "../spec/secretNames";

/** Values of secret config keys, by the names of the keys. */
export type NamedSecrets = Readonly<Record<string, pulumi.Input<string>>>;

/** A value of `secrets`, marked secret; throws if it is missing. `path` is the config key that names it, for the message. */
export function namedSecret(
  secrets: NamedSecrets | undefined,
  name: string,
  path: string,
): pulumi.Output<string> {
  return pulumi.secret(givenSecret(secrets, name, path));
}
