/** Reviews for people: as text, and as the comments of a pull request. */
import { stripVTControlCharacters } from "node:util";
import { plural } from "../../components/spec/rules";
import { table } from "../shared/table";
import type { Review } from "./review";

/** GitHub refuses a comment of more than 65,536 characters. The rest is for the lines that the workflow adds. */
const LONGEST_COMMENT = 60_000;

/** Columns of a code block that a comment shows without scrolling. */
const WIDTH = 100;

const LOSSES = "What this edit loses";
const KNOWN = "Known before this edit";

/** The parts of a report between those two, the most important first. */
const PARTS = [
  ["refusals", "Refused"],
  ["warnings", "Warnings"],
  ["policies", "Policy findings"],
  ["settings", "Changed settings"],
  ["plan", "What up does"],
  ["notChecked", "Not checked: only the running cluster can tell"],
] as const;

type Part = (typeof PARTS)[number][0] | "losses" | "known";

/** 0 fine, 1 losses or warnings, 2 refused. */
export function exitCodeOf(reviews: readonly Review[]): number {
  const of = ({ refusals = [], losses = [], warnings = [], policies = [] }: Review): number =>
    refusals.length > 0 ? 2 : Math.min(losses.length + warnings.length + policies.length, 1);
  return Math.max(0, ...reviews.map(of));
}

/** The report for a terminal. */
export function asText(reviews: readonly Review[], base: string): string {
  const rows = reviews.map((one) => [one.stack, resultOf(one), one.summary].map(plain));
  const sections = ([["losses", LOSSES], ...PARTS, ["known", KNOWN]] as const).flatMap(([part, title]) =>
    blocksOf(reviews, part).flatMap(({ stacks, lines }) => [
      "",
      `${title} (${stacks.join(", ")})`,
      ...lines.map(indented),
    ]),
  );
  const resources = reviews.flatMap(({ stack, resources: found }) =>
    found ? ["", `Resources (${stack}): ${found.summary}. ${found.basis}`, ...found.lines.map(indented)] : [],
  );
  const head = table([["STACK", "RESULT", `COMPARED WITH ${base}`], ...rows]);
  return head + [...sections, ...resources].map((line) => `${plain(line)}\n`).join("");
}

/** The report as Markdown, in as many comments as it needs: nothing is cut. All text of the config is inside code, where it stays text. */
export function asComments(reviews: readonly Review[], base: string): string[] {
  const previewed = reviews.some(({ resources }) => resources);
  const row = (cells: readonly string[]): string => `| ${cells.slice(0, previewed ? 4 : 3).join(" | ")} |`;
  const header = `${row(["Stack", "Result", "Change", "Resources"])}\n${row(["---", "---", "---", "---"])}`;
  const rows = reviews.map((one) =>
    row([
      code(one.stack),
      `${signOf([one])} ${resultOf(one)}`,
      words(one.summary),
      one.resources?.summary ?? "",
    ]),
  );
  const section = (part: Part, title: string): string[] =>
    blocksOf(reviews, part).flatMap(({ stacks, lines }, i) =>
      fenced(lines, "text").map(
        (block, j) => `${i + j === 0 ? `### ${title}\n\n` : ""}${names(stacks)}\n\n${block}`,
      ),
    );
  const blocks = [
    `## ${signOf(reviews)} Plan of ${plural(reviews.length, "stack")}, compared with ${code(base)}`,
    ...section("losses", `This edit ${loses(reviews)}`),
    ...packed(rows, "\n", LONGEST_COMMENT / 2).map((part) => `${header}\n${part}`),
    ...PARTS.flatMap(([part, title]) => section(part, title)),
    ...blocksOf(reviews, "known").flatMap(({ stacks, lines }) =>
      fenced(lines, "text").map(
        (block) => `<details><summary>${KNOWN}: ${names(stacks)}</summary>\n\n${block}\n\n</details>`,
      ),
    ),
    ...reviews.flatMap(({ stack, resources }) =>
      fenced(resources?.lines ?? [], "diff").map(
        (block) =>
          `<details><summary>Resources of ${code(stack)}: ${resources?.summary}</summary>\n\n${resources?.basis}\n\n${block}\n\n</details>`,
      ),
    ),
  ];
  const comments = packed(blocks, "\n\n", LONGEST_COMMENT);
  return comments.map(
    (text, i) => `${comments.length > 1 ? `Part ${i + 1} of ${comments.length}\n\n` : ""}${text}\n`,
  );
}

/** The lines of one part. What several stacks have in common is told once; a plan stays in one piece. */
function blocksOf(reviews: readonly Review[], part: Part): { stacks: string[]; lines: string[] }[] {
  const stacksOf = new Map<string, string[]>();
  for (const one of reviews) {
    const items = (part === "losses" ? one.losses?.map(({ text }) => text) : one[part]) ?? [];
    const texts =
      part === "plan" ? [items.join("\n")] : items.map((item) => `- ${item.replaceAll("\n", "\n  ")}`);
    for (const text of new Set(texts))
      if (text) stacksOf.set(text, [...(stacksOf.get(text) ?? []), one.stack]);
  }
  const blocks = new Map<string, { stacks: string[]; lines: string[] }>();
  for (const [text, stacks] of stacksOf) {
    const block = blocks.get(stacks.join()) ?? { stacks, lines: [] };
    block.lines.push(...text.split("\n"));
    blocks.set(stacks.join(), block);
  }
  return [...blocks.values()];
}

function resultOf(review: Review): string {
  const { refusals = [], warnings = [], policies = [] } = review;
  if (refusals.length > 0) return "refused";
  const count = warnings.length + policies.length;
  return [loses([review]), count > 0 ? plural(count, "warning") : ""].filter(Boolean).join(", ") || "fine";
}

/** Such as "loses data"; empty without a loss. */
function loses(reviews: readonly Review[]): string {
  const kinds = new Set(reviews.flatMap(({ losses = [] }) => losses.map(({ of }) => of)));
  return kinds.size > 0 ? `loses ${[...kinds].join(" and ")}` : "";
}

function signOf(reviews: readonly Review[]): string {
  return ["✅", loses(reviews) ? "🛑" : "⚠️", "❌"][exitCodeOf(reviews)] ?? "";
}

function names(stacks: readonly string[]): string {
  return stacks.map(code).join(", ");
}

/** Code blocks that no line can end, each short enough for a comment. */
function fenced(lines: readonly string[], language: string): string[] {
  return packed(
    lines.flatMap((line) => wrapped(plain(line))),
    "\n",
    LONGEST_COMMENT / 4,
  ).map((text) => {
    const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
    return `${fence}${language}\n${text}\n${fence}`;
  });
}

function wrapped(line: string): string[] {
  if (line.length <= WIDTH) return [line];
  const indent = " ".repeat(Math.min(/^ *(- |\d+\. )?/.exec(line)?.[0].length ?? 0, 10));
  const pieces = line.match(new RegExp(`.{1,${WIDTH - indent.length}}(?= |$)|\\S{1,1000}`, "gu")) ?? [];
  return pieces.map((piece, i) => (i === 0 ? piece : indent + piece.trimStart()));
}

/** Joins parts into as few texts of at most that length as their order allows. */
function packed(parts: readonly string[], separator: string, longest: number): string[] {
  const texts: string[] = [];
  for (const part of parts) {
    const last = texts.at(-1);
    if (last === undefined || last.length + separator.length + part.length > longest) texts.push(part);
    else texts[texts.length - 1] = last + separator + part;
  }
  return texts;
}

/** As they are if Markdown has no use for any of their characters. */
function words(text: string): string {
  return /^([a-z\d ,]|\.(?=\d))*$/.test(text) ? text : code(text.slice(0, 500));
}

/** Inside a code element, GitHub makes no links and mentions; entities keep Markdown and HTML out. */
function code(text: string): string {
  return `<code>${plain(text).replace(/[^a-zA-Z\d ,-]/gu, (one) => `&#${one.codePointAt(0)};`)}</code>`;
}

function indented(line: string): string {
  return `  ${line}`;
}

/** One line, without colors and other control characters. */
function plain(text: string): string {
  return stripVTControlCharacters(text).replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, " ");
}
