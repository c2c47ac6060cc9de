import { z } from "zod";
import { loginKeys, wholeLogin } from "./login";
import { error, warning, type RuleProblem } from "./rules";
import type { ClusterConfig } from "./schema";
import { about, baseUrl, type DeepReadonly } from "./schemaHelpers";
import { checkAddressOrName, checkHostAndPort } from "./validators/addresses";

const registrySchema = z.strictObject({
  mirror: baseUrl()
    .optional()
    .meta(
      about(
        "Registry that is asked first, and gets the login. A project's path follows `/v2`: `https://harbor.example.com/v2/hub`.",
        "`artifacts.registryMirror`",
      ),
    ),
  ...loginKeys("registryPassword"),
});

/** Section `registries`. */
export const registriesSchema = z
  .record(z.string(), registrySchema)
  .optional()
  .meta(
    about("Mirror and login of image registries, by their names in images, such as `docker.io`.", "none"),
  );

/** Mirror and login of one image registry; its password by the name of the config key that holds it. */
export type RegistrySpec = DeepReadonly<z.output<typeof registrySchema>>;

/** Docker Hub's servers, which containerd never looks up under these names. */
const DOCKER_HUB = /^(index\.docker\.io|registry-1\.docker\.io|(registry\.)?hub\.docker\.com)$/;

/** Rule of section `registries`. */
export function* registriesRule({ registries = {} }: ClusterConfig): Generator<RuleProblem> {
  for (const [name, registry] of Object.entries(registries)) {
    const path = `registries.${name}`;
    if (DOCKER_HUB.test(name)) {
      yield error("registries", name, "is not Docker Hub's name in images", "write docker.io");
    } else if (!isRegistry(name)) {
      const cure =
        "write it like docker.io or registry.example.com:5000; for all registries: artifacts.registryMirror";
      yield error("registries", name, "is not a registry as images name it", cure);
    }
    yield* wholeLogin(path, registry);
    if (registry.user !== undefined && registry.mirror?.startsWith("http:") === true) {
      const cure = "give the mirror a certificate and write https";
      yield warning(`${path}.mirror`, registry.mirror, "takes the password over the network in clear", cure);
    }
  }
}

/** The first part of an image's name is a registry only if it has a dot or a port, or is localhost. */
function isRegistry(name: string): boolean {
  if (name.includes(":")) return checkHostAndPort(name) === undefined;
  return (name.includes(".") || name === "localhost") && checkAddressOrName(name) === undefined;
}
