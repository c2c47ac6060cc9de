/** Sizes in MiB. G and GB are left out, as they may mean powers of 1000. */
const SIZES = { mi: 1, mib: 1, gi: 1024, gib: 1024, ti: 1024 ** 2, tib: 1024 ** 2 };

/** Times in milliseconds, each with its spellings. */
const TIMES = Object.fromEntries(
  (
    [
      ["ms", 1],
      ["s sec second seconds", 1000],
      ["m min minute minutes", 60_000],
      ["h hour hours", 3_600_000],
      ["d day days", 86_400_000],
      ["w week weeks", 604_800_000],
    ] as const
  ).flatMap(([names, ms]) => names.split(" ").map((name) => [name, ms])),
);

/** The unit at the end of a key's name, such as "GiB" of `volumeGiB`. */
export function unitOf(key: string): string | undefined {
  return /(?:[MG]iB|Ms|Seconds|Minutes|Hours|Days)$/.exec(key)?.[0];
}

/** The number in a text such as "22", "40Gi" or "2 weeks", in the unit of its key; undefined if the text is none. */
export function numberIn(text: string, key: string): number | undefined {
  const [, digits, typed = ""] = /^(-?\d+(?:\.\d+)?)\s*([a-z]*)$/i.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  if (typed === "") return Number(digits);
  // M may be months or megabytes.
  if (typed === "M") return undefined;
  for (const table of [SIZES, TIMES]) {
    const units = new Map(Object.entries(table));
    const [from, to] = [typed, unitOf(key) ?? ""].map((unit) => units.get(unit.toLowerCase()));
    if (from !== undefined && to !== undefined) return (Number(digits) * from) / to;
  }
  return undefined;
}
