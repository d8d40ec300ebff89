import { DAY_MS, type Period } from "../../core/bar-interval.ts";
import { clockMsOf, clockText } from "../../core/trading-days.ts";
import type { CalendarOptions } from "../../core/calendar.ts";
import type { BarFacts, SessionHours } from "../bar-types.ts";
import { calendarOf } from "./time-zones.ts";

/** Markets that open or close within this time of each other are taken to be of one exchange. */
const ALIKE_MS = 30 * 60_000;

export type StatedHours = { readonly [Field in keyof SessionHours]?: string | undefined };
type Series = Pick<BarFacts, "intervalMs" | "session" | "count" | "lastMs">;

/** The zone, the days and the bars of a market: what the user has stated, and what its rows show for the rest. */
export function daysOf(stated: StatedHours, shown: SessionHours | undefined, intervalMs: number): CalendarOptions {
  const timeZone = stated.timeZone ?? shown?.timeZone;
  // A daily row is its day, whatever is stated.
  const own: StatedHours = intervalMs < DAY_MS ? stated : {};
  const isOverruled = (own.dayEnds ?? own.opens) !== undefined || shown?.timeZone !== timeZone;
  const fallback: Partial<SessionHours> = isOverruled || shown === undefined ? {} : shown;
  const dayEnds = own.dayEnds ?? fallback.dayEnds;
  const from = own.opens ?? own.dayEnds ?? fallback.opens;
  const againFrom = own.reopens ?? (shown?.timeZone === timeZone ? shown?.reopens : undefined);
  const until = own.breakFrom ?? fallback.breakFrom;
  return {
    timeZone,
    ...(dayEnds !== undefined && { session: { open: dayEnds, close: dayEnds } }),
    ...(from !== undefined && intervalMs < DAY_MS && { shortBars: { from, againFrom, until } }),
  };
}

/**
 * A short or thinly traded file shows its exchange's hours only roughly. So that bars close together, each market takes
 * those of the busiest one with much the same hours.
 * @returns the hours of each series
 */
export function sharedSessions(all: readonly Series[]): (SessionHours | undefined)[] {
  const sessions = all.map(({ session }) => session);
  const groups: number[][] = [];
  // A file that spans no change of the clocks does not show its zone.
  const isVague = (index: number): number => Number((sessions[index]?.timeZone ?? "UTC") === "UTC");
  const busiestFirst = [...all.keys()].sort((a, b) => isVague(a) - isVague(b) || all[b].count - all[a].count);
  for (const index of busiestFirst.filter((at) => all[at].intervalMs < DAY_MS)) {
    const group = groups.find(([leader]) => isAlike(sessions[leader], all[index]));
    if (group !== undefined) group.push(index);
    else if (sessions[index] !== undefined) groups.push([index]);
  }
  for (const group of groups) {
    const shared = withLatestClose(group.map((index) => all[index]));
    for (const index of group) sessions[index] = shared;
  }
  return sessions;
}

function isAlike(leader: SessionHours | undefined, { session, lastMs }: Series): boolean {
  if (leader === undefined) return false;
  const theirs = sessionAround(leader, lastMs);
  if (session === undefined) return leader.dayEnds === undefined && lastMs >= theirs.startMs && lastMs < theirs.endMs;
  const own = sessionAround(session, lastMs);
  const opensAlike = Math.abs(own.startMs - theirs.startMs) <= ALIKE_MS;
  const closesAlike = Math.abs(own.endMs - theirs.endMs) <= ALIKE_MS;
  if (session.timeZone === "UTC") return opensAlike && closesAlike;
  const haveOneDay = session.timeZone === leader.timeZone && session.dayEnds === leader.dayEnds;
  return haveOneDay && (opensAlike || closesAlike);
}

/** The first one's hours, with a close that cuts off no row of the others. */
function withLatestClose([{ session: leader }, ...others]: readonly Series[]): SessionHours | undefined {
  if (leader?.breakFrom === undefined) return leader;
  const laterMs = others.map(({ session, lastMs }) =>
    session === undefined ? 0 : sessionAround(session, lastMs).endMs - sessionAround(leader, lastMs).endMs,
  );
  const closesMs = laterMs.reduce((most, each) => Math.max(most, each), 0) + clockMsOf(leader.breakFrom);
  const dayEndMs = leader.dayEnds === undefined ? DAY_MS : clockMsOf(leader.dayEnds);
  return { ...leader, breakFrom: closesMs < dayEndMs ? clockText(closesMs) : undefined };
}

function sessionAround(hours: SessionHours, timeMs: number): Period {
  const calendar = calendarOf(daysOf({}, hours, 0));
  const day = calendar.dayNumber(timeMs);
  return {
    startMs: calendar.openingOf(day, clockMsOf(hours.opens)),
    endMs: calendar.closeOf(day, hours.breakFrom === undefined ? undefined : clockMsOf(hours.breakFrom)),
  };
}

/** Such as "from 09:30 to 16:00"; undefined for plain calendar days. */
export function hoursText({ session, shortBars }: CalendarOptions): string | undefined {
  const from = shortBars?.from ?? session?.open;
  if (from === undefined) return undefined;
  const isOnEve = session !== undefined && session.close !== "00:00" && from >= session.close;
  const again = shortBars?.againFrom === undefined ? "" : ` and from ${shortBars.againFrom}`;
  const until = shortBars?.until === undefined ? "" : ` to ${shortBars.until}`;
  return `from ${from}${isOnEve ? " the day before" : ""}${again}${until}`;
}
