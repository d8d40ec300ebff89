import type { Period } from "../../../core/bar-interval.ts";
import type { EquityPath } from "../../../runs/performance/equity-path.ts";
import type { TrackFill } from "../../../runs/performance/track-record.ts";
import { BarCursor } from "../../backtest/bar-cursor.ts";
import type { Bars } from "../../data/bar-types.ts";
import { markAt } from "./spans.ts";

/** What rounding leaves of a sum that is really zero, relative to its parts. */
const RESIDUE = 1e-9;

/** Quantity and share are negative for a short. */
export interface HeldPosition {
  readonly symbol: string;
  readonly qty: number;
  readonly price: number;
  /** Its value as a share of the equity. A foreign currency counts at the rate of the last fill. */
  readonly share: number;
}

/** What was held at one close. */
export interface Holdings {
  readonly atMs: number;
  readonly equity: number;
  /** Which of the two outweighs the other. */
  readonly side: "long" | "short";
  /** Longs and shorts together, as a share of the equity. */
  readonly exposure: number;
  /** The largest first. */
  readonly positions: readonly HeldPosition[];
}

export interface TradedRun {
  readonly path: EquityPath;
  readonly fills: readonly TrackFill[];
  readonly series: readonly Bars[];
}

/** The close with the largest exposure among those that are net long, and the same for short. The larger comes first. */
export function largestHoldings(run: TradedRun, { startMs, endMs }: Period): Holdings[] {
  const { path } = run;
  const first = markAt(path, startMs);
  const count = markAt(path, endMs) - first + 1;
  const gross = new Float64Array(count);
  const net = new Float64Array(count);
  for (const position of positionsOf(run))
    for (let at = 0; at < count; at++) {
      position.moveTo(path.timeMs[first + at]);
      gross[at] += Math.abs(position.value);
      net[at] += position.value;
    }

  const largest = new Map<Holdings["side"], { mark: number; exposure: number }>();
  for (let at = 0; at < count && path.equity[first + at] > 0; at++) {
    const side = net[at] < 0 ? "short" : "long";
    const exposure = gross[at] / path.equity[first + at];
    if (exposure > (largest.get(side)?.exposure ?? 0)) largest.set(side, { mark: first + at, exposure });
  }
  const found = Array.from(largest, ([side, { mark, exposure }]) => {
    return { atMs: path.timeMs[mark], equity: path.equity[mark], side, exposure, positions: heldAt(run, mark) };
  });
  return found.sort((a, b) => b.exposure - a.exposure);
}

function heldAt(run: TradedRun, mark: number): HeldPosition[] {
  const held = positionsOf(run).flatMap((position) => {
    position.moveTo(run.path.timeMs[mark]);
    const { symbol, qty, price, value } = position;
    return qty === 0 ? [] : { symbol, qty, price, share: value / run.path.equity[mark] };
  });
  return held.sort((a, b) => Math.abs(b.share) - Math.abs(a.share));
}

function positionsOf({ fills, series }: TradedRun): Position[] {
  const bySymbol = Map.groupBy(fills, ({ instrument }) => instrument);
  return series.flatMap((bars) => {
    const own = bySymbol.get(bars.symbol);
    return own === undefined || bars.role !== undefined ? [] : new Position(bars, own);
  });
}

/** One instrument's position, followed through its fills and splits. */
class Position {
  readonly symbol: string;
  qty = 0;
  price = 0;
  /** In the account's currency. */
  value = 0;
  readonly #cursor: BarCursor;
  readonly #fills: readonly TrackFill[];
  readonly #actions: NonNullable<Bars["actions"]>;
  #filled = 0;
  #applied = 0;
  /** In shares from before all splits. */
  #originalQty = 0;
  #pointValue = 1;

  constructor(bars: Bars, fills: readonly TrackFill[]) {
    this.symbol = bars.symbol;
    this.#cursor = new BarCursor(bars, -Infinity);
    this.#fills = fills;
    this.#actions = bars.actions ?? [];
  }

  /** Takes the rows that have closed by a time, with their fills. Times never go back. */
  moveTo(timeMs: number): void {
    const cursor = this.#cursor;
    const actions = this.#actions;
    for (; cursor.closeMs <= timeMs; cursor.next()) {
      while (this.#applied < actions.length && actions[this.#applied].timeMs <= cursor.openMs)
        this.qty *= actions[this.#applied++].split;
      this.#fillBefore(cursor.closeMs);
      this.price = cursor.close;
    }
    // A delisted instrument is sold after its last row.
    if (cursor.openMs === Infinity) this.#fillBefore(timeMs);
    this.value = this.qty * Math.abs(this.price) * this.#pointValue;
  }

  #fillBefore(timeMs: number): void {
    for (; this.#filled < this.#fills.length && this.#fills[this.#filled].timeMs < timeMs; this.#filled++) {
      const { side, qty, splitFactor = 1, pointValue = 1 } = this.#fills[this.#filled];
      const change = (side === "buy" ? qty : -qty) / splitFactor;
      const left = this.#originalQty + change;
      this.#originalQty = Math.abs(left) < RESIDUE * Math.abs(change) ? 0 : left;
      this.qty = this.#originalQty * splitFactor;
      this.#pointValue = pointValue;
    }
  }
}
