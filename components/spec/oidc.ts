import { z } from "zod";
import type { ValueError } from "./problems";
import { about, text, type DeepReadonly } from "./schemaHelpers";
import { textMap } from "./textMap";

/** Keeps the issuer's names apart from Kubernetes' own: a group `system:masters` in a token would make an administrator. */
const PREFIX = "oidc:";

/** Key `controlPlane.oidc`. */
export const oidcSchema = z
  .strictObject({
    issuerUrl: text(checkIssuer).meta(about("The issuer, exactly as in its tokens' claim `iss`.")),
    clientId: text(checkWord).meta(about("Audience that tokens must have.")),
    usernameClaim: text(checkWord).default("sub").meta(about("Claim with the user's name.")),
    usernamePrefix: text(checkPrefix)
      .default(PREFIX)
      .meta(about('Put before each user\'s name; `""` for none.')),
    groupsClaim: text(checkWord).optional().meta(about("Claim with the user's groups.")),
    groupsPrefix: text(checkPrefix).default(PREFIX).meta(about('Put before each group; `""` for none.')),
    requiredClaims: textMap(checkWord)
      .optional()
      .meta(about("Claims that a token must have, with their values.")),
  })
  .optional()
  .meta(about("[Login by OpenID Connect](node-settings.md#login-by-oidc).", "off"));

/** The OpenID Connect issuer whose tokens the API servers accept. */
export type OidcSpec = DeepReadonly<NonNullable<z.output<typeof oidcSchema>>>;

/** The API server's own conditions (apiserver/validation, validateURL); it does not start otherwise. */
function checkIssuer(url: string): ValueError | undefined {
  if (!/^https:\/\/[^\s/@?#]+(\/[^\s?#]*)?$/.test(url) || !URL.canParse(url) || /%(?![\da-f]{2})/i.test(url))
    return {
      message: "is not an https address without login, query and fragment",
      cure: "write it like https://sso.example.com/realms/main",
    };
  const [issuer, ...rest] = url.split("/.well-known/");
  return rest.length === 0
    ? undefined
    : { message: "is the address of a document, not of the issuer", cure: `write ${issuer}` };
}

function checkWord(word: string): ValueError | undefined {
  return /^\S+$/.test(word)
    ? undefined
    : { message: "is empty or has a space", cure: "copy the name from a token of the issuer" };
}

function checkPrefix(prefix: string): ValueError | undefined {
  if (prefix === "-") return { message: "would be put before each name", cure: 'write "" for no prefix' };
  return prefix.startsWith("system:")
    ? { message: "begins as Kubernetes' own names do", cure: `write "${PREFIX}"` }
    : undefined;
}
