import type { OwnColumn } from "../../agents/strategy/own-column.ts";
import { areMonths, DAY_MS, MONTH_MS, periodInUtc, WEEK_MS } from "../../core/bar-interval.ts";
import { firstFrom } from "../../core/first-from.ts";
import { greatestCommonDivisor } from "../../core/greatest-common-divisor.ts";
import type { RandomStream } from "../../core/random.ts";
import type { Funding } from "../../data/bar-types.ts";

/** The mean length of a block. */
export const BLOCK_DAYS = 10;

/** In days since 1970. Both ends are included. */
interface Days {
  /** The days that can be drawn. */
  readonly firstDay: number;
  readonly lastDay: number;
  /** The first that is replaced. */
  readonly fromDay: number;
}

/** Which real day takes the place of each: blocks of random length, in which a Monday stays a Monday. */
export class DayDraw {
  readonly fromDay: number;
  readonly lastDay: number;
  readonly #sources: readonly number[];

  /** @param rowMs the longest rows that are traded, which must keep their rhythm */
  constructor(days: Days, rowMs: number, random: RandomStream) {
    this.fromDay = days.fromDay;
    this.lastDay = days.lastDay;
    this.#sources = areMonths(rowMs) ? drawMonths(days, random) : drawBlocks(days, rowMs, random);
  }

  /** A day outside of the draw is its own. NaN for the last days of a month that a shorter one has replaced. */
  sourceOf(day: number): number {
    return day < this.fromDay || day > this.lastDay ? day : this.#sources[day - this.fromDay];
  }

  /** Each payment moves with its day. */
  fundingOf({ timeMs, rate, parts, defects }: Funding): Funding {
    const movedMs: number[] = [];
    const rates: number[] = [];
    const move = (from: number, to: number): { from: number; to: number } => {
      const start = rates.length;
      const paidMs = timeMs.subarray(from, to);
      for (let day = Math.min(this.fromDay, Math.floor(paidMs[0] / DAY_MS)); day <= this.lastDay; day++) {
        const sourceMs = this.sourceOf(day) * DAY_MS;
        for (let at = firstFrom(paidMs, sourceMs); paidMs[at] < sourceMs + DAY_MS; at++) {
          movedMs.push(paidMs[at] - sourceMs + day * DAY_MS);
          rates.push(rate[from + at]);
        }
      }
      return { from: start, to: rates.length };
    };
    const moved = parts?.map(({ symbol, from, to }) => ({ symbol, ...move(from, to) }));
    if (parts === undefined) move(0, rate.length);
    return {
      timeMs: Float64Array.from(movedMs),
      rate: Float64Array.from(rates),
      defects,
      ...(moved && { parts: moved }),
    };
  }
}

/** Shows at each close what was known at the real close that it stands for. */
export function movedColumn(column: OwnColumn, realTimeOf: (closeMs: number) => number): OwnColumn {
  return {
    at(closeMs) {
      const realMs = realTimeOf(closeMs);
      const known = column.at(realMs);
      return known && { value: known.value, sinceMs: known.sinceMs - realMs + closeMs };
    },
    staleAt: (closeMs, staleAfterMs) => column.staleAt?.(realTimeOf(closeMs), staleAfterMs),
  };
}

function drawBlocks({ firstDay, lastDay, fromDay }: Days, rowMs: number, random: RandomStream): number[] {
  const cycleDays = (7 * rowMs) / greatestCommonDivisor(rowMs, WEEK_MS);
  const sources: number[] = [];
  let source = NaN;
  for (let day = fromDay; day <= lastDay; day++) {
    const earliest = firstDay + ((day - firstDay) % cycleDays);
    const startsBlock = day === fromDay || random.chance(1 / BLOCK_DAYS);
    if (startsBlock) source = earliest + cycleDays * random.integer(0, Math.floor((lastDay - earliest) / cycleDays));
    // A block that reaches the end goes on at the start, so that the first days are drawn as often as any.
    else source = source === lastDay ? earliest : source + 1;
    sources.push(source);
  }
  return sources;
}

function drawMonths({ firstDay, lastDay, fromDay }: Days, random: RandomStream): number[] {
  const monthsEndMs = periodInUtc(lastDay * DAY_MS, MONTH_MS).endMs;
  const sources: number[] = [];
  for (let day = fromDay; day <= lastDay;) {
    const month = periodInUtc(day * DAY_MS, MONTH_MS);
    const drawn = periodInUtc(random.integer(firstDay * DAY_MS, monthsEndMs - 1), MONTH_MS);
    for (; day * DAY_MS < month.endMs; day++) {
      const sourceMs = drawn.startMs + day * DAY_MS - month.startMs;
      sources.push(sourceMs < drawn.endMs ? sourceMs / DAY_MS : NaN);
    }
  }
  return sources;
}
