/** One thing that is wrong in the config. */
export interface Problem {
  /** The key in the config, such as "hosts[3].address". */
  readonly path: string;
  /** The value there, printed for a person; empty if there is none. */
  readonly value: string;
  /** What is wrong. */
  readonly message: string;
  /** What to do. */
  readonly cure: string;
}

/** Why a validator refuses a value; the validator does not know the value's key. */
export interface ValueError {
  /** What is wrong, as the end of a sentence that begins with the value. */
  readonly message: string;
  /** What to do. */
  readonly cure: string;
  /** The value may be a secret in the wrong place, and is not printed. */
  readonly hidden?: boolean;
  /** The value that is plainly meant, such as a DNS name in lower case. It is taken instead, if it is valid. */
  readonly meant?: string;
}

/** Longest value that is printed in full; longer ones lose their middle. */
const LONGEST_VALUE = 60;

/** The config of a stack can't be used; `problems` says everything that is wrong, not only the first thing. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";
  /** Settings of the cluster that are allowed but unwise. */
  readonly warnings: readonly Problem[];

  /** @param more the warnings, or the name of the config if it is not the cluster's */
  constructor(
    readonly problems: readonly Problem[],
    more: string | readonly Problem[] = [],
  ) {
    const title = typeof more === "string" ? more : "ha-kubernetes:cluster";
    const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
    super(`${title} has ${count}:\n${formatProblems(problems)}`);
    this.warnings = typeof more === "string" ? [] : more;
  }
}

/** Problems as text, two lines each: key, value and error; then the cure. */
export function formatProblems(problems: readonly Problem[]): string {
  return problems
    .map(({ path, value, message, cure }) => `- ${path}: ${value && `${value} `}${message}\n  fix: ${cure}`)
    .join("\n");
}

/** A value for a person: JSON, shortened, and never a private key or the password of an address. */
export function showValue(value: unknown): string {
  if (value === undefined) return "";
  if (typeof value === "string" && value.includes("PRIVATE KEY")) return "(a private key, not printed)";
  if (Array.isArray(value)) return value.length === 1 ? "a list of 1" : `a list of ${value.length}`;
  if (typeof value === "object" && value !== null) return "a group of keys";
  const text = JSON.stringify(value).replace(/:\/\/[^/@"]*@/, "://(hidden)@");
  return text.length <= LONGEST_VALUE ? text : `${text.slice(0, LONGEST_VALUE - 16)}...${text.slice(-12)}`;
}
