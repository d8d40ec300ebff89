import { DAY_MS, type Period } from "../../core/bar-interval.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { closeOfRow } from "../engine/bar-cursor.ts";
import { isMargined } from "../instruments/market-terms.ts";
import type { Rates } from "../instruments/rates.ts";
import { dateLeadMs, type RealSeries } from "../histories/real-series.ts";
import { type Holdings, ownRateOf } from "./positions.ts";

/** A stretch of the real history. */
export interface Episode {
  /** Its rows open in this period. */
  readonly period: Period;
  /** From the first opening to the last close of what is held. */
  readonly traded: Period;
  /** The date or time by which people know it. */
  readonly namedMs: number;
  /** By symbol and in the account's currency, such as -0.1. */
  readonly moves: Readonly<Record<string, number>>;
}

/** Finds the stretches of the data in which given positions would have lost the most. */
export class Episodes {
  readonly #held: readonly RealSeries[];
  readonly #rates: Rates;
  readonly #slotMs: number;
  readonly #leadMs: number;
  readonly #firstSlot: number;
  /** By slot of time: what the positions gain in it, as a share of the equity. */
  readonly #gains: Float64Array;

  constructor(all: readonly RealSeries[], { positions }: Holdings, rates: Rates) {
    this.#rates = rates;
    const shares = new Map(positions.map(({ symbol, share }) => [symbol, share]));
    this.#held = all.filter(({ terms: { bars } }) => bars.role === undefined && shares.has(bars.symbol));
    const facts = this.#held.map(({ terms }) => terms.bars);
    const rowMs = Math.max(...facts.map(({ intervalMs }) => intervalMs));
    this.#slotMs = Math.min(rowMs, DAY_MS);
    this.#leadMs = dateLeadMs(rowMs);
    const slotOf = (openMs: number): number => Math.floor((openMs + this.#leadMs) / this.#slotMs);
    this.#firstSlot = slotOf(Math.min(...facts.map(({ firstMs }) => firstMs)));
    this.#gains = new Float64Array(slotOf(Math.max(...facts.map(({ lastMs }) => lastMs))) - this.#firstSlot + 1);
    for (const real of this.#held) {
      const { symbol, firstMs } = real.terms.bars;
      const share = shares.get(symbol) ?? 0;
      const growthIn = growthReader(real, rates);
      // Logarithms add up, so a fall that is followed by a rebound counts for what is left of it.
      for (let row = real.rowFrom(firstMs); row < real.count; row++)
        this.#gains[slotOf(real.rows.openMs[row]) - this.#firstSlot] +=
          share * Math.log(Math.max(0.001, growthIn(row)));
    }
  }

  /** The worst first. They do not overlap, and each is a loss. */
  worst(lengthMs: number, count: number): Episode[] {
    const slots = Math.ceil(lengthMs / this.#slotMs);
    const starts: number[] = [];
    while (starts.length < count) {
      const start = worstStart(this.#gains, slots, starts);
      if (start === undefined) break;
      starts.push(start);
    }
    return starts.map((start) => this.#episodeAt(start, slots));
  }

  #episodeAt(start: number, slots: number): Episode {
    const namedMs = (this.#firstSlot + start) * this.#slotMs;
    const period = { startMs: namedMs - this.#leadMs, endMs: namedMs - this.#leadMs + slots * this.#slotMs };
    const traded = { startMs: Infinity, endMs: -Infinity };
    const moves = this.#held.map((real): [string, number] => {
      const { symbol, intervalMs } = real.terms.bars;
      const end = real.rowFrom(period.endMs);
      const growthIn = growthReader(real, this.#rates);
      let growth = 1;
      for (let row = real.rowFrom(period.startMs); row < end; row++) {
        growth *= growthIn(row);
        traded.startMs = Math.min(traded.startMs, real.rows.openMs[row]);
        traded.endMs = Math.max(traded.endMs, real.rows.openMs[row] + intervalMs);
      }
      return [symbol, growth - 1];
    });
    return { period, traded, namedMs, moves: Object.fromEntries(moves) };
  }
}

/** How far prices move against the positions, on average by their sizes. It is positive for a loss. */
export function moveAgainst({ positions, exposure }: Holdings, moves: Episode["moves"]): number {
  return -sum(positions.map(({ symbol, share }) => share * moves[symbol])) / exposure;
}

/** Gives what 1 of the account's currency grows to in a row. Rows must be asked for in their order. */
function growthReader(real: RealSeries, rates: Rates): (row: number) => number {
  const { terms, rows } = real;
  const { firstMs, intervalMs } = terms.bars;
  const rate = isMargined(terms) ? undefined : ownRateOf(terms, rates);
  return (row) => {
    const growth = 1 + real.returnOf(row);
    if (rate === undefined || rows.openMs[row] <= firstMs) return growth;
    const before = rate(closeOfRow(rows, row - 1, intervalMs), "close");
    return (growth * rate(closeOfRow(rows, row, intervalMs), "close")) / before;
  };
}

function worstStart(gains: Float64Array, slots: number, taken: readonly number[]): number | undefined {
  let worst: number | undefined;
  let lowest = -1e-12;
  let total = 0;
  for (let start = gains.length - 1; start >= 0; start--) {
    total += gains[start] - (gains.at(start + slots) ?? 0);
    if (total >= lowest || gains[start] === 0 || start + slots > gains.length) continue;
    if (taken.some((other) => Math.abs(other - start) < slots)) continue;
    lowest = total;
    worst = start;
  }
  return worst;
}
