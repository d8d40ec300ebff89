// What `--from` and `--to` mean at a paper or live desk.
import { formatTimeOfDay, parseTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { unixMsOf } from "../../core/iso-time.ts";
import { type Nanos, NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { readSummary } from "../../live/results/session-report.ts";
import { type TapedResults, utcOf } from "./desk-tapes.ts";
import type { ExportCommandOptions } from "./export-options.ts";
import { parseRunTime } from "./replay-point.ts";

const UTC_TIME = /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?Z?)?$/;

/** Times on a desk's clock. An end that is undefined is open. */
export interface DeskSpan {
  readonly fromNs: Nanos | undefined;
  readonly toNs: Nanos | undefined;
}

/** @throws {UserError} at a time that cannot be read, or that may be on more than one day */
export function spanOf(desk: TapedResults, { from, to }: Pick<ExportCommandOptions, "from" | "to">): DeskSpan {
  return {
    fromNs: from === undefined ? undefined : timeOf(desk, "--from", from),
    toNs: to === undefined ? undefined : timeOf(desk, "--to", to),
  };
}

/** Such as "from 2026-01-05T10:30:00.000Z to the end". Undefined if both ends are open. */
export function spanText(desk: TapedResults, { fromNs, toNs }: DeskSpan): string | undefined {
  if (fromNs === undefined && toNs === undefined) return undefined;
  const textOf = (timeNs: Nanos): string =>
    utcOf(desk, timeNs) ?? formatTimeOfDay(desk.headers[0].scenario.start + timeNs, 3);
  return `from ${fromNs === undefined ? "the start" : textOf(fromNs)} to ${toNs === undefined ? "the end" : textOf(toNs)}`;
}

function timeOf(desk: TapedResults, option: string, text: string): Nanos {
  const { originMs } = desk;
  const clock = { start: desk.headers[0].scenario.start, duration: Infinity };
  if (originMs === undefined) {
    const expected = "a time of day (10:30) or a time since the first start (45m)";
    return parseRunTime(text, clock, { option, expected });
  }

  const iso = text.includes("T") ? text.replace(/Z?$/, "Z") : `${text}T00:00Z`;
  if (UTC_TIME.test(text) && !Number.isNaN(Date.parse(iso))) return (unixMsOf(iso) - originMs) * NS_PER_MILLISECOND;
  const timeOfDay = parseTimeOfDay(text);
  if (timeOfDay === undefined) {
    const expected = "a time in UTC (2026-01-05T10:30), a time of day (10:30) or a time since the first start (45m)";
    return parseRunTime(text, clock, { option, expected });
  }

  const midnightNs = -(originMs % DAY_MS) * NS_PER_MILLISECOND;
  const lastNs = lastTimeOf(desk);
  if (lastNs !== undefined && lastNs < midnightNs + NS_PER_DAY) return midnightNs + timeOfDay;
  const dayOf = (timeNs: Nanos): string => String(utcOf(desk, timeNs)).split("T")[0];
  const days =
    lastNs === undefined
      ? `${desk.name} has no summary that tells its last day`
      : `${desk.name} ran from ${dayOf(0)} to ${dayOf(lastNs)}`;
  throw new UserError(`${option}: ${days}, so ${text} needs a date, such as ${dayOf(lastNs ?? 0)}T${text}`);
}

/** How far the desk has come. Undefined if its summary is gone. */
function lastTimeOf({ folder, headers }: TapedResults): Nanos | undefined {
  const summary = readSummary(folder);
  return summary && Math.max(summary.timeNs, ...headers.map(({ startNs }) => startNs));
}
