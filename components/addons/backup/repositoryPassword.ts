import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { namedSecret, type NamedSecrets } from "../../objects/secrets";
import type { BackupSpec } from "../../spec/types";
import { BACKUP_NAMESPACE } from "../../spec/wellKnown";

/** Generates a password for the copies of volumes. */
export function newRepositoryPassword(name: string, parent?: pulumi.Resource): pulumi.Output<string> {
  return new random.RandomPassword(name, { length: 32, special: false }, { parent }).result;
}

/**
 * Makes the Secret with the password that encrypts the copies of volumes. It must exist before Velero's server starts: otherwise the server
 * makes the Secret itself, with a password that is public (pkg/repository/keys/keys.go).
 */
export function repositoryPassword(
  name: string,
  {
    backup: { repositoryPasswordSecret: given },
    secrets,
    earlierPassword,
  }: { backup: BackupSpec; secrets?: NamedSecrets; earlierPassword?: pulumi.Input<string> | undefined },
  opts: pulumi.CustomResourceOptions,
): { value: pulumi.Output<string>; secret: pulumi.Resource } {
  const generated = (): pulumi.Output<string> => {
    const result = newRepositoryPassword(`${name}-repository`, opts.parent);
    return earlierPassword === undefined ? result : pulumi.secret(earlierPassword);
  };
  const value =
    given === undefined ? generated() : namedSecret(secrets, given, "backup.repositoryPasswordSecret");
  const secret = new kubernetes.core.v1.Secret(
    `${name}-repository`,
    {
      metadata: { name: "velero-repo-credentials", namespace: BACKUP_NAMESPACE },
      stringData: { "repository-password": value },
    },
    opts,
  );
  return { value, secret };
}
