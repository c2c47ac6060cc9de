import type { Access } from "../../components/access";
import { readRecord, type BuiltWith } from "../../components/spec/record/builtWith";

/** Releases that did not store their version, by the format of their record (CHANGELOG.md). */
const BY_FORMAT: Partial<Record<number, string>> = {
  1: "0.1.0",
  2: "0.2.0",
  3: "0.3.0",
  4: "0.4.0",
  5: "0.5.0",
};

/**
 * The release that ran a stack's last complete `up`; undefined if its outputs don't tell. It is read from `access`, as programs that export
 * the outputs one by one lack the output `release`.
 */
export function lastRelease({
  access,
  builtWith = {},
}: {
  access?: Pick<Access, "release">;
  builtWith?: BuiltWith;
}): string | undefined {
  return access?.release ?? BY_FORMAT[readRecord(builtWith).format ?? 0];
}
