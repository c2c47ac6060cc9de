/** Loaded before a program that uses commander: prints its commands as JSON, and runs none of them. */
import { Command } from "commander";

/** What a command line may and must have after a command's name. */
export interface CommandLine {
  /** Flags, as "--name", "--name VALUE" and "--name=CHOICE". */
  readonly flags: string[];
  readonly requiredFlags: string[];
  readonly leastArguments: number;
  readonly mostArguments: number;
}

function describe(command: Command, path: string): [string, CommandLine][] {
  const { options, registeredArguments: positional } = command;
  const line = {
    flags: options.flatMap(({ short, long, required, optional, argChoices = [] }) =>
      [short, long]
        .filter((flag) => flag !== undefined)
        .flatMap((flag) => [
          ...(required ? [] : [flag]),
          ...(required || optional ? [`${flag} VALUE`] : []),
          ...argChoices.map((choice) => `${flag}=${choice}`),
        ]),
    ),
    requiredFlags: options.filter((one) => one.mandatory).map((one) => `--${one.name()}`),
    leastArguments: positional.filter((one) => one.required).length,
    mostArguments: positional.some((one) => one.variadic) ? Number.MAX_SAFE_INTEGER : positional.length,
  };
  return [command.name(), ...command.aliases()].flatMap((name) => [
    [path + name, line],
    ...command.commands.flatMap((below) => describe(below, `${path}${name} `)),
  ]);
}

Command.prototype.parseAsync = function (this: Command) {
  process.stdout.write(JSON.stringify(Object.fromEntries(describe(this, ""))));
  return Promise.resolve(this);
};
