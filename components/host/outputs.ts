import * as pulumi from "@pulumi/pulumi";

/**
 * Waits for an Output; false if its value is not known, as in a preview or after `--target`. `apply` would never be called then.
 *
 * @throws if its resource has failed; newer versions of Pulumi's SDK give false instead
 */
export async function isKnown(output: pulumi.Output<unknown>): Promise<boolean> {
  const mark = pulumi.unsecret(output.apply(() => true));
  return (await pulumi.runtime.serializeProperty("ha-kubernetes", mark)) === true;
}

/** The value of an Output; undefined if it is not known. */
export async function valueOf<T>(output: pulumi.Output<T>): Promise<T | undefined> {
  return (await isKnown(output)) ? new Promise<T>((resolve) => output.apply(resolve)) : undefined;
}

const commandLines = new WeakMap<pulumi.Resource, pulumi.Input<string | undefined>>();

/** Notes the command line that this program gives a command, for {@link hasRun}. */
export function noteCommandLine(command: pulumi.Resource, line: pulumi.Input<string | undefined>): void {
  commandLines.set(command, line);
}

/** False if one of these commands was left out of the run, as by `--target`: Pulumi then answers with what it has stored. */
export async function hasRun(resources: readonly pulumi.Resource[]): Promise<boolean> {
  const check = async (resource: pulumi.Resource): Promise<boolean> => {
    const line = commandLines.get(resource);
    if (line === undefined) return true;
    const { create } = resource as pulumi.Resource & { create: pulumi.Output<string | undefined> };
    // The mocks of a program's tests need not answer with the inputs.
    const same = pulumi
      .all([create, line])
      .apply(([stored = "", given]) => stored === "" || stored === given);
    return (await valueOf(same)) === true;
  };
  return (await Promise.all(resources.map(check))).every(Boolean);
}
