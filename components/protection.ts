import * as pulumi from "@pulumi/pulumi";

/**
 * Makes `pulumi destroy` refuse while `protect` is true. To be called after all children of the cluster are made.
 *
 * Pulumi's own option on the cluster would also forbid the removal of a host or an add-on. So one empty resource has it, and depends on all the
 * others: even without a preview Pulumi comes to it first. Pulumi's refusal shows nothing of ours but its name, so that has the advice.
 */
export function protectFromDestroy(name: string, cluster: pulumi.ComponentResource, protect: boolean): void {
  new pulumi.ComponentResource(
    "ha-kubernetes:index:Protection",
    `${name}-stays-until-up-with-protect-false`,
    {},
    { parent: cluster, dependsOn: [cluster], protect },
  );
}
