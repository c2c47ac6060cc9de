import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { CASES } from "../../../unit/policies/cases";

/** A resource of any type, with inputs that the type's own SDK would refuse. */
class Any extends pulumi.CustomResource {}

/** A component of any type. */
class Component extends pulumi.ComponentResource {}

/** Types that are created as resources. Providers of all other types would refuse them, or search for a chart, before the policies run. */
const RESOURCES = /^kubernetes:(?!helm)/;

const provider = new kubernetes.Provider("nowhere", { kubeconfig: "{}" });

for (const [rule, { breaks }] of Object.entries(CASES)) {
  for (const [i, { type, props }] of breaks.entries()) {
    const name = `${rule}-${i}`;
    if (!RESOURCES.test(type)) new Component(type, name, props);
    else new Any(type, name, { ...props }, type.startsWith("kubernetes:") ? { provider } : {});
  }
}
