import type { Change, Probe, Timeline } from "../result";
import { markup, type Markup } from "./markup";

/** In pixels: the width of the picture, that of the rows' names, the height of a row and of its bar, and the width of a letter. */
const [WIDTH, LEFT, ROW, BAR, LETTER] = [760, 130, 26, 18, 6.5];

/** States in which something does not do its job, or which call for attention. */
const BAD = /^(none|NotReady|down|lost|refused|firing)$|waits| \+ /;

/** The position of a time. */
type Scale = (seconds: number) => number;

/** A row for each client and for each thing whose state was followed, over a band that shows the fault. */
export function timelineSvg({ from, to, healed, changes, probes }: Timeline): Markup {
  const x: Scale = (seconds) => LEFT + ((seconds - from) / (to - from)) * (WIDTH - LEFT - 16);
  const rows = [
    ...probes.map((probe) => ({ name: probe.name, bars: probeBars(probe, x, from, to) })),
    ...[...new Set(changes.map(({ of }) => of))].map((name) => ({
      name,
      bars: stateBars(
        changes.filter(({ of }) => of === name),
        x,
        to,
      ),
    })),
  ];
  const bottom = (rows.length + 1) * ROW;
  const step = [1, 2, 5, 10, 20, 30, 60, 120].find((seconds) => (to - from) / seconds <= 12) ?? 300;
  const ticks = Array.from({ length: Math.floor(to / step) + 1 }, (_, i) => i * step);
  return markup`<svg viewBox="0 0 ${WIDTH} ${bottom + 20}" role="img" aria-label="timeline">
${
  healed === undefined
    ? []
    : markup`<rect class="fault" x="${x(0)}" width="${x(healed) - x(0)}" height="${bottom}"/>
<text x="${x(0) + 5}" y="16">fault</text><text x="${x(healed) + 5}" y="16">recovery</text>`
}
${ticks.map(
  (at) => markup`<path class="tick" d="M${x(at)} ${ROW - 4}V${bottom + 4}"/>
<text class="dim" x="${x(at)}" y="${bottom + 16}" text-anchor="middle">${at} s</text>`,
)}
${rows.map(
  ({ name, bars }, i) => markup`<g transform="translate(0 ${(i + 1) * ROW})">
<text x="${LEFT - 8}" y="13" text-anchor="end">${name}</text>${bars}</g>`,
)}
</svg>`;
}

function probeBars({ gaps, failures, answers }: Probe, x: Scale, from: number, to: number): Markup[] {
  const lengths = gaps.map((gap) => gap.to - gap.from);
  const longest = gaps[lengths.indexOf(Math.max(...lengths))];
  const label = (gap: Probe["gaps"][number]): string => `${(gap.to - gap.from).toFixed(1)} s`;
  return [
    bar("good", x(from), x(to), `${answers} answers`),
    ...gaps.map((gap) =>
      bar("gap", x(gap.from), x(gap.to), `no answer for ${label(gap)} from ${gap.from} s`),
    ),
    ...failures.map(
      ({ at, error }) =>
        markup`<rect class="failure" x="${x(at)}" y="${BAR - 5}" width="1.5" height="8"><title>${at} s: ${error}</title></rect>`,
    ),
    ...(longest
      ? [markup`<text x="${Math.min(x(longest.to) + 4, WIDTH - 60)}" y="12">${label(longest)}</text>`]
      : []),
  ];
}

function stateBars(changes: readonly Change[], x: Scale, end: number): Markup[] {
  const states = [...new Set(changes.map(({ state }) => state).filter((state) => !BAD.test(state)))];
  return changes.map(({ at, state }, i) => {
    const [left, right] = [x(at), x(changes[i + 1]?.at ?? end)];
    const kind = BAD.test(state) ? "bad" : `state${states.indexOf(state) % 2}`;
    const fits = right - left > state.length * LETTER + 3;
    return markup`${bar(kind, left, right, `${state} from ${at} s`)}${
      fits ? markup`<text x="${left + 3}" y="13">${state}</text>` : []
    }`;
  });
}

function bar(kind: string, left: number, right: number, title: string): Markup {
  const width = Math.max(1.5, right - left);
  return markup`<rect class="${kind}" x="${left}" width="${width}" height="${BAR}"><title>${title}</title></rect>`;
}
