import type { z } from "zod";
import type { ValueError } from "./problems";
import { error, type RuleProblem } from "./rules";
import { about, secretName, text } from "./schemaHelpers";

/** A login to a server; the password by the name of the config key that holds it. */
export interface Login {
  readonly user?: string | undefined;
  readonly passwordSecret?: string | undefined;
}

/** The keys of an optional login. `example` is a name for its secret. */
export function loginKeys(example: string): Record<keyof Login, z.ZodOptional<z.ZodType<string, string>>> {
  return {
    user: text(checkBasicUser).optional().meta(about("User name of the login.", "no login")),
    passwordSecret: secretName(example)
      .optional()
      .meta(about("Name of the secret config key that holds the password.", "required with `user`")),
  };
}

/** A login has both its user and its password. */
export function* wholeLogin(path: string, { user, passwordSecret }: Login): Generator<RuleProblem> {
  if ((user === undefined) === (passwordSecret === undefined)) return;
  const [absent, given] = user === undefined ? ["user", "passwordSecret"] : ["passwordSecret", "user"];
  yield error(
    `${path}.${absent}`,
    undefined,
    `is missing, but ${given} needs it`,
    `add it, or delete ${given}`,
  );
}

/** Basic authentication ends the user's name at the first colon (RFC 7617, 2). */
function checkBasicUser(value: string): ValueError | undefined {
  return /^[^:\p{Cc}]+$/u.test(value)
    ? undefined
    : {
        hidden: true,
        message: "is not a user name: it is empty, or holds a colon or a line break",
        cure: "write the name alone; the password belongs in the secret that passwordSecret names",
      };
}
