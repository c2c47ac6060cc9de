import { z } from "zod";
import type { ValueError } from "./problems";
import { about, text } from "./schemaHelpers";

/** A group of the config that names a directory, by either key. */
export interface WithDirectory {
  readonly directory?: string;
  readonly folder?: string;
}

/** The key `directory`, and its older name `folder`. Their group needs the check {@link oneDirectory}. */
export function directoryKeys(
  check: (value: string) => ValueError | undefined,
  description: z.GlobalMeta,
): Record<keyof WithDirectory, z.ZodOptional<z.ZodString>> {
  return {
    directory: text(check).optional().meta(description),
    folder: text(check).optional().meta(about("Deprecated: the older name of `directory`.")),
  };
}

/** Refuses two different directories, as the data may be in either. */
export const oneDirectory = z.refine<WithDirectory>(
  ({ directory, folder }) => directory === undefined || folder === undefined || directory === folder,
  {
    path: ["folder"],
    error: "differs from directory, which is the same setting",
    params: { cure: "delete one of them" },
  },
);

/** The group as the package's exported types have it: with its directory in `folder`. */
export function withFolder<G extends WithDirectory>(
  { directory, folder, ...others }: G,
  byDefault = "",
): Omit<G, keyof WithDirectory> & { folder: string } {
  return { ...others, folder: directory ?? folder ?? byDefault };
}
