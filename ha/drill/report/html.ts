import { RELEASE } from "../../../components/release";
import type { Report, Result, Timeline } from "../result";
import { markup, Markup } from "./markup";
import { figuresOf, summaryOf } from "./text";
import { timelineSvg } from "./timeline";

const STYLE = new Markup(`
body { font: 14px/1.45 system-ui, sans-serif; color: #1c2430; background: #f4f6f8; max-width: 1240px; margin: 24px auto; padding: 0 16px }
h1 { font-size: 24px; margin: 0 } h2 { font-size: 16px; margin: 0 0 10px; font-weight: 400 } p { margin: 6px 0 }
a { color: inherit } nav { margin: 12px 0 } nav a { margin-right: 14px; white-space: nowrap; text-decoration: none; display: inline-block }
section { background: #fff; border: 1px solid #d9dee5; border-radius: 8px; padding: 14px 16px; margin: 14px 0; break-inside: avoid; overflow-wrap: anywhere }
.columns { display: flex; flex-wrap: wrap; gap: 8px 20px; align-items: start } .columns > div { flex: 3 1 600px; min-width: 0 } .columns > table { flex: 1 1 420px }
table { border-collapse: collapse; font-size: 13px } td, th { padding: 2px 6px; border-bottom: 1px solid #edf0f3; text-align: left }
th { font-weight: 400 } .figure { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums }
th, summary, .dim { color: #5b6675; fill: #5b6675 } .missed { color: #b3261e; font-weight: 700 }
.verdict { color: #fff; background: #5b6675; border-radius: 4px; padding: 1px 7px; font-size: 12px; font-weight: 700 }
.passed { background: #1b7340 } .failed { background: #b3261e } .stopped { background: #935800 }
svg { width: 100%; font-size: 11.5px } svg text { pointer-events: none } .tick { stroke: #d9dee5 } .fault { fill: #fff1d6 }
.good { fill: #bfe5cb } .gap { fill: #d93025 } .failure { fill: #1c2430 } .bad { fill: #f6b8b3 } .state0 { fill: #cfe0f7 } .state1 { fill: #ddd0f2 }
`);

/** The report as one page that needs no other file, and no script. */
export function htmlReport(report: Report): string {
  const { cluster, began, results } = report;
  return markup`<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Drills of ${cluster}</title><style>${STYLE}</style>
<h1>Drills of the cluster ${cluster}</h1>
<p>${summaryOf(report)}. <span class="dim">Begun on ${began.slice(0, 10)} at ${began.slice(11, 16)} UTC, by ha ${RELEASE}.</span></p>
<nav>${results.map((result, i) => markup`<a href="#${i + 1}">${badge(result)} ${result.drill}</a> `)}</nav>
<p class="dim">A client's row is green while it gets answers, and red in a gap. Each black mark is a failed request.</p>
${results.map(section)}
</html>
`.text;
}

function badge({ verdict }: Result): Markup {
  return markup`<span class="verdict ${verdict}">${verdict}</span>`;
}

function section(result: Result, index: number): Markup {
  const { drill, title, checks, notes, timeline } = result;
  const rows = checks.map((one) => {
    const [measured, mark] = figuresOf(one);
    return markup`<tr class="${one.passed ? "" : "missed"}"><td>${one.passed ? "✓" : "✗"} ${one.what}<td class="figure">${measured}<td class="figure dim">${mark}`;
  });
  return markup`<section id="${index + 1}"><h2>${badge(result)} <b>${drill}</b>: ${title}</h2>
<div class="columns">${timeline ? markup`<div>${timelineSvg(timeline)}${changeList(timeline)}</div>` : []}
${rows.length > 0 ? markup`<table><tr><th>Check<th class="figure">Measured<th class="figure">At most${rows}</table>` : []}</div>
${notes.map((note) => markup`<p>${note}</p>`)}</section>
`;
}

/** A change that lasts for a second is too narrow in the picture for its name. */
function changeList({ changes, from }: Timeline): Markup {
  const rows = changes
    .filter(({ at }) => at > from)
    .map(({ at, of, state }) => markup`<tr><td class="figure">${at.toFixed(2)} s<td>${of}<td>${state}`);
  return markup`<details><summary>All changes</summary><table>${rows}</table></details>`;
}
