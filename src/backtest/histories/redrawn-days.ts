import { firstFrom } from "../../core/first-from.ts";
import type { RandomStream } from "../../core/random.ts";
import { DayDraw } from "./day-draw.ts";
import { Moves, MoveSlot } from "./moves.ts";
import type { RealSeries } from "./real-series.ts";
import { SeriesDays } from "./series-days.ts";

export interface RedrawnSeries {
  readonly moves: Moves;
  /** The real time that a close stands for. */
  readonly realTimeOf: (closeMs: number) => number;
}

/** Replaces each day from a time on with a real day of the period, the same for all instruments. */
export class RedrawnDays {
  readonly draw: DayDraw;
  readonly #fromMs: number;
  readonly #byVariance: readonly SeriesDays[];

  constructor(all: readonly RealSeries[], { fromMs, rowMs }: Record<"fromMs" | "rowMs", number>, random: RandomStream) {
    const series = all.map((real) => SeriesDays.of(real));
    const traded = series.filter(({ real }) => real.terms.bars.role === undefined);
    const firstDay = Math.min(...traded.map((days) => days.dayOf(days.real.terms.bars.firstMs)));
    const lastDay = Math.max(...traded.map((days) => days.lastDay));
    const fromDay = Math.max(firstDay, Math.min(...traded.map((days) => days.dayOf(fromMs))));
    this.draw = new DayDraw({ firstDay, lastDay, fromDay }, rowMs, random);
    this.#fromMs = fromMs;
    this.#byVariance = series.toSorted((a, b) => a.variance - b.variance);
  }

  /** The instrument is listed and delisted on its real dates. */
  seriesOf(real: RealSeries): RedrawnSeries {
    const own = SeriesDays.of(real);
    const rank = this.#byVariance.indexOf(own);
    const moves = new Moves(real, this.#fromMs);
    const { lastMs } = real.terms.bars;
    const startsMs: number[] = [];
    const shiftsMs: number[] = [];
    for (let day = Math.max(own.firstDay, this.draw.fromDay); day <= own.lastDay; day++) {
      const drawnDay = this.draw.sourceOf(day);
      if (Number.isNaN(drawnDay)) continue;
      const listed = own.isListedOn(drawnDay) ? own : this.#standIn(rank, drawnDay);
      const source = listed ?? own;
      const sourceDay = listed === undefined ? day : drawnDay;
      const first = source.firstRowOf(sourceDay);
      const end = source.firstRowOf(sourceDay + 1);
      if (first === end) continue;

      const { openMs } = source.real.rows;
      const shiftMs = source.later(openMs[first], day - sourceDay) - openMs[first];
      startsMs.push(Math.max(openMs[first] + shiftMs, this.#fromMs));
      shiftsMs.push(shiftMs);
      for (let row = first; row < end; row++) {
        const timeMs = openMs[row] + shiftMs;
        if (timeMs <= moves.lastMs || timeMs > lastMs) continue;
        const at = moves.addRow(timeMs, source.real, row);
        if (source !== own) moves.numbers[at + MoveSlot.turnover] *= own.turnover / source.turnover;
      }
    }
    // A backtest tells a delisting from the end of its period by the time of the last row.
    if (moves.lastMs < lastMs) moves.addStill(lastMs);
    return { moves, realTimeOf: (closeMs) => closeMs - (shiftsMs[firstFrom(startsMs, closeMs) - 1] ?? 0) };
  }

  /** The listed instrument that is nearest in volatility. Without one, a young coin would sit out the crashes before its time. */
  #standIn(rank: number, day: number): SeriesDays | undefined {
    const all = this.#byVariance;
    const fits = (at: number): boolean =>
      at >= 0 && at < all.length && all[at].isListedOn(day) && all[at].isLike(all[rank]);
    for (let distance = 1; distance < all.length; distance++) {
      if (fits(rank + distance)) return all[rank + distance];
      if (fits(rank - distance)) return all[rank - distance];
    }
    return undefined;
  }
}
