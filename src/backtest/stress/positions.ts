import type { Period } from "../../core/bar-interval.ts";
import type { EquityPath } from "../../results/performance/equity-path.ts";
import { heldAfter } from "../../results/performance/held-quantity.ts";
import type { TrackFill } from "../../results/performance/track-record.ts";
import { BarCursor } from "../engine/bar-cursor.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";
import type { Rate, Rates } from "../instruments/rates.ts";
import { markAt } from "./spans.ts";
import { twinKeyOf } from "../venues/venue-names.ts";

/** Legs whose net value is at most this share of their gross value are balanced. */
export const BALANCED_SHARE = 0.05;
const ORDERED_EXITS: ReadonlySet<TrackFill["exit"]> = new Set([undefined, "close", "time", "hedge", "unwind"]);

/** A position as it is held at a close, or as it will be once the orders of that close have filled. */
type Counting = "held" | "ordered";

/** Quantity and share are negative for a short. */
export interface HeldPosition {
  readonly symbol: string;
  readonly qty: number;
  readonly price: number;
  /** Its value as a share of the equity. */
  readonly share: number;
}

/** What was held at one close. */
export interface Holdings {
  readonly atMs: number;
  readonly equity: number;
  /** Which of the two outweighs the other. `hedged` if each symbol is balanced between its venues. */
  readonly side: "long" | "short" | "hedged";
  /** Longs and shorts together, as a share of the equity. */
  readonly exposure: number;
  /** The largest first. */
  readonly positions: readonly HeldPosition[];
}

export interface TradedRun {
  readonly path: EquityPath;
  readonly fills: readonly TrackFill[];
  readonly instruments: readonly MarketTerms[];
  readonly rates: Rates;
}

/** The close with the largest exposure among those that are net long, and the same for short and hedged. The larger comes first. */
export function largestHoldings(run: TradedRun, { startMs, endMs }: Period, counting: Counting): Holdings[] {
  const { path } = run;
  const first = markAt(path, startMs);
  const count = markAt(path, endMs) - first + 1;
  const gross = new Float64Array(count);
  const net = new Float64Array(count);
  const unhedged = new Float64Array(count);
  for (const legs of Map.groupBy(positionsOf(run, counting), ({ twinKey }) => twinKey).values())
    for (let at = 0; at < count; at++) {
      let value = 0;
      for (const leg of legs) {
        leg.moveTo(path.timeMs[first + at]);
        gross[at] += Math.abs(leg.value);
        value += leg.value;
      }
      net[at] += value;
      unhedged[at] += Math.abs(value);
    }

  const largest = new Map<Holdings["side"], { mark: number; exposure: number }>();
  for (let at = 0; at < count && path.equity[first + at] > 0; at++) {
    const heavier = net[at] < 0 ? "short" : "long";
    const side = unhedged[at] <= BALANCED_SHARE * gross[at] ? "hedged" : heavier;
    const exposure = gross[at] / path.equity[first + at];
    if (exposure > (largest.get(side)?.exposure ?? 0)) largest.set(side, { mark: first + at, exposure });
  }
  const found = Array.from(largest, ([side, { mark, exposure }]) => {
    return {
      atMs: path.timeMs[mark],
      equity: path.equity[mark],
      side,
      exposure,
      positions: heldAt(run, mark, counting),
    };
  });
  return found.sort(byExposure);
}

export function positionText({ side }: Holdings): string {
  return side === "hedged" ? "hedged position" : `net ${side} position`;
}

export function byExposure(one: Holdings, other: Holdings): number {
  return other.exposure - one.exposure;
}

function heldAt(run: TradedRun, mark: number, counting: Counting): HeldPosition[] {
  const held = positionsOf(run, counting).flatMap((position) => {
    position.moveTo(run.path.timeMs[mark]);
    const { symbol, qty, price, value } = position;
    return qty === 0 ? [] : { symbol, qty, price, share: value / run.path.equity[mark] };
  });
  return held.sort((a, b) => Math.abs(b.share) - Math.abs(a.share));
}

export function positionsOf({ fills, instruments, rates }: Omit<TradedRun, "path">, counting: Counting): Position[] {
  const bySymbol = Map.groupBy(fills, ({ instrument }) => instrument);
  return instruments.flatMap((terms) => {
    const own = bySymbol.get(terms.bars.symbol);
    if (own === undefined || terms.bars.role !== undefined) return [];
    return new Position(terms, own, ownRateOf(terms, rates), counting);
  });
}

/** A reader of an instrument's exchange rate that begins at the start. Undefined in the account's own currency. */
export function ownRateOf(terms: MarketTerms, rates: Rates): Rate | undefined {
  return terms.currency === rates.currency ? undefined : rates.rewound().of(terms);
}

/** One instrument's position, followed through its fills and splits. */
export class Position {
  readonly symbol: string;
  readonly twinKey: string;
  qty = 0;
  price = 0;
  /** In the account's currency. */
  value = 0;
  readonly #cursor: BarCursor;
  readonly #fills: readonly TrackFill[];
  readonly #actions: MarketTerms["actions"];
  readonly #multiplier: number;
  readonly #rate: Rate | undefined;
  readonly #counting: Counting;
  #filled = 0;
  #applied = 0;
  #heldQty = 0;

  constructor(terms: MarketTerms, fills: readonly TrackFill[], rate: Rate | undefined, counting: Counting) {
    this.symbol = terms.bars.symbol;
    this.twinKey = twinKeyOf(terms.bars);
    this.#cursor = new BarCursor(terms.bars, -Infinity);
    this.#fills = fills;
    this.#actions = terms.actions;
    this.#multiplier = Number(terms.multiplier ?? 1);
    this.#rate = rate;
    this.#counting = counting;
  }

  /** Takes the rows that have closed by a time, with their fills. Times never go back. */
  moveTo(timeMs: number): void {
    const cursor = this.#cursor;
    for (; cursor.closeMs <= timeMs; cursor.next()) {
      while (this.#isActionDue()) this.#heldQty *= this.#actions[this.#applied++].split;
      this.#fillBefore(cursor.closeMs);
      this.price = cursor.close;
    }
    // A delisted instrument is sold after its last row.
    if (cursor.openMs === Infinity) this.#fillBefore(timeMs);
    this.qty = this.#counting === "held" ? this.#heldQty : this.#orderedQty();
    const value = this.qty * Math.abs(this.price) * this.#multiplier;
    this.value = value === 0 || this.#rate === undefined ? value : value * this.#rate(timeMs, "close");
  }

  #isActionDue(): boolean {
    return this.#applied < this.#actions.length && this.#actions[this.#applied].timeMs <= this.#cursor.openMs;
  }

  #fillBefore(timeMs: number): void {
    while (this.#filled < this.#fills.length && this.#fills[this.#filled].timeMs < timeMs)
      this.#heldQty = heldAfter(this.#heldQty, this.#fills[this.#filled++]);
  }

  /** Stops and targets depend on the next row's prices, so only the strategy's own orders count. */
  #orderedQty(): number {
    // The orders of the last close never fill, so nothing is known to stay.
    if (this.#cursor.openMs === Infinity) return 0;
    const fills = this.#fills;
    const split = this.#isActionDue() ? this.#actions[this.#applied].split : 1;
    let qty = this.#heldQty * split;
    for (let at = this.#filled; at < fills.length && fills[at].timeMs === this.#cursor.openMs; at++)
      if (ORDERED_EXITS.has(fills[at].exit)) qty = heldAfter(qty, fills[at]);
    return qty / split;
  }
}
