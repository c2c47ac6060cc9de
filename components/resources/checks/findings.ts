/** Result of one check. A warning does not fail the checks. */
export type Verdict = "ok" | "warn" | "fail";

/** Report of one check. */
export interface Finding {
  readonly verdict: Verdict;
  /** Name of the check: "pod-network". */
  readonly check: string;
  /** Observation, in one sentence. */
  readonly seen: string;
  /** Next command for the operator; empty for "ok". */
  readonly next: string;
}

const VERDICTS: readonly string[] = ["ok", "warn", "fail"] satisfies Verdict[];

/** Default width of a table, which fits a terminal and a comment of a pull request. */
const COLUMNS = 100;

/** Reads the findings from the output of the checks; skips other lines, such as the times of a phase. */
export function parseFindings(output: string): Finding[] {
  return output.split(/\r?\n/).flatMap((line) => {
    const [verdict, check, seen, next = ""] = line.split("\t");
    if (!isVerdict(verdict) || !check || seen === undefined) return [];
    return [{ verdict, check, seen, next }];
  });
}

/** The worst verdict of all findings; "fail" without findings, as then nothing was checked. */
export function verdictOf(findings: readonly Finding[]): Verdict {
  if (findings.length === 0 || findings.some((f) => f.verdict === "fail")) return "fail";
  return findings.some((f) => f.verdict === "warn") ? "warn" : "ok";
}

/**
 * Formats the findings as a table for people, with each next command below its finding. Lines break only between words.
 */
export function findingsTable(findings: readonly Finding[], columns = COLUMNS): string {
  const width = Math.max(0, ...findings.map((f) => f.check.length));
  const indent = " ".repeat("fail  ".length + width + 2);
  return findings
    .map(({ verdict, check, seen, next }) => {
      const head = `${verdict.toUpperCase().padEnd(4)}  ${check.padEnd(width)}  `;
      const lines = wrap(seen, columns - indent.length);
      const text = [head + (lines[0] ?? ""), ...lines.slice(1).map((line) => indent + line)];
      return [...text, ...(next ? wrap(`-> ${next}`, columns - indent.length).map((l) => indent + l) : [])];
    })
    .flat()
    .map((line) => `${line.trimEnd()}\n`)
    .join("");
}

/** Splits a text into lines. A word that is longer than a line, such as a path, gets a line of its own. */
function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

function isVerdict(word: string | undefined): word is Verdict {
  return word !== undefined && VERDICTS.includes(word);
}
