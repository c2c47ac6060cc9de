/** Turns what was recorded during a fault into its result. It is pure. */
import type { Expectation } from "./faults";
import { gapsOf, longestGap, type Ended } from "./probes/answers";
import { CREATED, eventTimes, writesIn, wrongEvents, type Sample } from "./probes/writer";
import { check, rounded, type Change, type Check, type Probe, type Timeline } from "./result";

/** Requests a second to the Service. */
export const SERVICE_RATE = 4;

/** What was recorded, in seconds since 1970. */
export interface Recording {
  readonly from: number;
  readonly cut: number;
  readonly healed: number;
  /** The end of the measurement. */
  readonly to: number;
  readonly changes: readonly Change[];
  /** Writes a second. */
  readonly rate: number;
  readonly samples: readonly Sample[];
  readonly requests: readonly Ended[];
  /** Acknowledged writes that are missing afterwards. */
  readonly lost: number;
}

/** What the clients may notice, in seconds. */
export interface ClientMarks {
  /** The longest time without an answer. */
  readonly gap: number;
  /** The same for the watch, if it may take longer. */
  readonly watch?: number | undefined;
  /** For how long requests to the Service may fail; absent: none may. */
  readonly service?: number | undefined;
}

/** Seconds from a time until an expectation was met; undefined if it was not. */
export function metAfter(
  { of, holds }: Pick<Expectation, "of" | "holds">,
  changes: readonly Change[],
  since: number,
  until = Infinity,
): number | undefined {
  // A host's report of a change may overtake its report of the fault.
  const before = changes.findLast((change) => change.of === of && change.at <= since);
  if (before && holds(before.state)) return 0;
  const met = changes.find(({ at, ...change }) => change.of === of && at > since && holds(change.state));
  return met && met.at <= until ? met.at - since : undefined;
}

/** The timeline, with times since the fault. */
export function timelineOf(recording: Recording): Timeline {
  const { from, cut, healed, to, samples, requests, rate } = recording;
  const since = (time: number): number => rounded(time - cut);
  const probe = (name: string, perSecond: number, times: number[], failed: readonly Ended[]): Probe => {
    // With both ends, so that a client that never gets an answer again has a gap.
    const all = [from, ...times.filter((time) => time > from && time < to), to];
    return {
      name,
      answers: all.length - 2,
      longestGap: rounded(longestGap(all)),
      gaps: gapsOf(all)
        .filter((gap) => gap.to - gap.from > 0.3 + 2 / perSecond)
        .map((gap) => ({ from: since(gap.from), to: since(gap.to) })),
      failures: failed
        .filter(({ start }) => start > from && start < to)
        .map(({ start, error }) => ({ at: since(start), error })),
    };
  };
  const ofRequests = (name: string, perSecond: number, all: readonly Ended[], good: number): Probe =>
    probe(
      name,
      perSecond,
      all.flatMap(({ status, end }) => (status === good ? end : [])),
      all.filter(({ status }) => status !== good),
    );
  return {
    from: since(from),
    healed: since(healed),
    to: since(to),
    changes: recording.changes
      .filter(({ at, of }, i, all) => at <= to && !all.slice(i + 1).some((c) => c.of === of && c.at <= from))
      .map((change) => ({ ...change, at: since(Math.max(from, change.at)) })),
    probes: [
      ofRequests("writes", rate, writesIn(samples), CREATED),
      probe("watch", rate, eventTimes(samples), []),
      ofRequests("Service", SERVICE_RATE, requests, 200),
    ],
  };
}

/** The checks of what the clients have noticed. */
export function clientChecks(recording: Recording, marks: ClientMarks): Check[] {
  const { gap, service } = marks;
  const [writes, watch, requests] = timelineOf(recording).probes;
  const failures = requests?.failures.map(({ at }) => at) ?? [];
  return [
    check("longest gap of writes", writes?.longestGap, gap, "s"),
    // Those of two gaps: the VIP moves back when the fault has ended.
    check("failed writes", writes?.failures.length, Math.ceil(2 * gap * recording.rate), ""),
    check("acknowledged writes that were lost", recording.lost, 0, ""),
    check("longest gap of the watch", watch?.longestGap, marks.watch ?? gap, "s"),
    check("events that the watch missed or got twice", wrongEvents(recording.samples).length, 0, ""),
    ...(service === undefined
      ? [
          check("longest gap of the Service", requests?.longestGap, gap, "s"),
          check("failed requests to the Service", failures.length, 0, ""),
        ]
      : [check("requests to the Service fail for", Math.max(0, ...failures), service, "s")]),
  ];
}
