import Table from "cli-table3";

/** Formats rows as a table without borders, which is easy to read in a terminal and to search with `grep`. The first row is the header. */
export function table(rows: readonly (readonly string[])[]): string {
  const borders = ["top", "bottom", "mid", "left", "right"];
  const characters = borders.flatMap((part) => [part, `${part}-mid`, `${part}-left`, `${part}-right`]);
  const result = new Table({
    chars: { ...Object.fromEntries(characters.map((name) => [name, ""])), middle: "  " },
    style: { "padding-left": 0, "padding-right": 0, head: [], border: [] },
  });
  result.push(...rows.map((row) => [...row]));
  return `${result.toString().replace(/ +$/gm, "")}\n`;
}
