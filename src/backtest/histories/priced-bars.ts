import { decimalGrid, stepsPerUnit } from "../../core/decimal.ts";
import { firstFrom } from "../../core/first-from.ts";
import type { RandomStream } from "../../core/random.ts";
import { adjustmentOf, inheritTerms } from "../instruments/market-terms.ts";
import type { BarChunk, Bars, CorporateAction } from "../../data/bar-types.ts";
import { MOVE_SLOTS, type Moves, MoveSlot } from "./moves.ts";
import { rowsFrom } from "./real-series.ts";

/** A price of fewer ticks moves in visible steps. */
const SMOOTH_TICKS = 1_000;
/** A tick gets finer only for prices that are this many times lower than any real one. */
const FALL_FACTOR = 5;
const FURTHER_DECIMALS_MAX = 4;

/**
 * Turns moves into candles on the instrument's grid. Splits and rolls keep their dates, and dividends their dates and yields.
 * @param rounding draws whether a price goes to the tick above or below
 */
export function pricedBars(moves: Moves, tick: string, rounding: RandomStream): Bars {
  const { bars } = moves.real.terms;
  const { rows, actions } = trace(moves, stepsPerUnit(decimalGrid(tick)), rounding);
  const first = Math.min(firstFrom(rows.openMs, bars.firstMs), rows.openMs.length - 1);
  const period = rowsFrom(rows, first);
  const copy: Bars = {
    ...bars,
    firstMs: period.openMs[0],
    lastMs: moves.lastMs,
    count: period.openMs.length,
    chunks: () => [period],
    allChunks: () => [rows],
  };
  inheritTerms(moves.real.terms, { bars: copy, tick, actions });
  return copy;
}

/** Exchanges refine the tick of a price that has collapsed. On the old one, each step would be a crash or a rally. */
export function fittingTick({ real, kept, count, numbers }: Moves): string {
  const { tick, survey, kind, offGrid, actions } = real.terms;
  const isFixed = kind === "future" || offGrid !== undefined || survey.reachesZero;
  if (isFixed) return tick;

  let price = real.rows.close[kept - 1];
  let lowest = price;
  let applied = actions.filter(({ timeMs }) => timeMs <= real.rows.openMs[kept - 1]).length;
  for (let at = 0; at < MOVE_SLOTS * count; at += MOVE_SLOTS) {
    while (applied < actions.length && actions[applied].timeMs <= numbers[at + MoveSlot.openMs])
      price /= actions[applied++].split;
    price *= numbers[at + MoveSlot.gap] * numbers[at + MoveSlot.body];
    if (price < lowest) lowest = price;
  }
  const ticksMin = Math.min(SMOOTH_TICKS, survey.lowest / Number(tick) / FALL_FACTOR);
  let fitting = tick;
  for (let added = 0; added < FURTHER_DECIMALS_MAX && lowest / Number(fitting) < ticksMin; added++)
    fitting = (Number(fitting) / 10).toFixed(decimalGrid(fitting).scale + 1);
  return fitting;
}

interface Traced {
  readonly rows: BarChunk;
  readonly actions: CorporateAction[];
}

/**
 * Each step starts from a whole tick and is rounded by lot. Rounding a finer path instead would make prices bounce between
 * two ticks, which a strategy could predict.
 */
function trace({ real, kept, count, numbers }: Moves, ticksPerUnit: number, rounding: RandomStream): Traced {
  const rows = real.roomFor(kept + count, kept);
  const { openMs, open, high, low, close, volume } = rows;
  const planned = real.terms.actions;
  const actions = planned.filter(({ timeMs }) => timeMs <= openMs[kept - 1]);
  const liftTicks = Math.round(real.lift * ticksPerUnit);
  let closeTicks = Math.round(close[kept - 1] * ticksPerUnit) + liftTicks;
  for (let row = kept, at = 0; row < kept + count; row++, at += MOVE_SLOTS) {
    openMs[row] = numbers[at + MoveSlot.openMs];
    while (actions.length < planned.length && planned[actions.length].timeMs <= openMs[row]) {
      const due = planned[actions.length];
      const lastClose = (closeTicks - liftTicks) / ticksPerUnit;
      const realClose = real.rows.close[real.rowFrom(due.timeMs) - 1];
      const action = { ...due, dividend: due.dividend && (due.dividend * lastClose) / realClose };
      const { factor, shift } = adjustmentOf(action, lastClose);
      closeTicks = (lastClose * factor + shift) * ticksPerUnit + liftTicks;
      actions.push(action);
    }
    const lot = rounding.int32();
    const openTicks = Math.max(1, Math.floor(closeTicks * numbers[at + MoveSlot.gap] + (lot & 0xffff) / 0x10000));
    closeTicks = Math.max(1, Math.floor(openTicks * numbers[at + MoveSlot.body] + (lot >>> 16) / 0x10000));
    const highTicks = Math.floor(Math.max(openTicks, closeTicks) * numbers[at + MoveSlot.upperWick] + 0.5);
    const lowTicks = Math.max(1, Math.floor(Math.min(openTicks, closeTicks) / numbers[at + MoveSlot.lowerWick] + 0.5));
    open[row] = (openTicks - liftTicks) / ticksPerUnit;
    high[row] = (highTicks - liftTicks) / ticksPerUnit;
    low[row] = (lowTicks - liftTicks) / ticksPerUnit;
    close[row] = (closeTicks - liftTicks) / ticksPerUnit;
    volume[row] = (numbers[at + MoveSlot.turnover] * ticksPerUnit) / closeTicks;
  }
  return { rows, actions };
}
