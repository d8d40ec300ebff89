import { type Adjustment, adjusted } from "../../agents/strategy/adjustment.ts";
import type { Bar } from "../../agents/bar.ts";
import { BarGatherer } from "../../agents/strategy/bar-series.ts";
import type { BarListener } from "../../agents/strategy/strategy-port.ts";
import type { Bars } from "../../data/bar-types.ts";
import { makesBars, intervalText } from "../../core/bar-interval.ts";
import type { Market } from "../../agents/market.ts";
import { type MarketTerms, adjustmentOf } from "../instruments/market-terms.ts";
import { UserError } from "../../core/errors.ts";
import { BarCursor, barOfRow, withAllRows } from "../engine/bar-cursor.ts";

/** @throws {UserError} if a watched market's rows cannot make the strategy's bars */
export function checkWatchedRows({ symbol, intervalMs }: Bars, barMs: number): void {
  if (intervalMs > 0 && !makesBars(intervalMs, barMs))
    throw new UserError(
      `--data: the strategy reads ${symbol} in bars of ${intervalText(barMs)}, found rows of ${intervalText(intervalMs)}: give shorter rows, or read that file with --extra-data and indicators.column`,
    );
}

/** The bars of a market that a strategy reads and does not trade. Rows are taken only once they have closed. */
export class WatchedBars {
  readonly market: Market;
  /** Bars that have closed and wait to be taken, each after the adjustments that came before it. */
  readonly due: (Bar | Adjustment)[] = [];
  readonly #terms: MarketTerms;
  readonly #cursor: BarCursor;
  readonly #gatherer: BarGatherer | undefined;
  #applied: number;
  #lastClose = NaN;

  /** @param fromMs the opening of the first bar that is wanted */
  constructor(market: Market, terms: MarketTerms, { intervalMs, fromMs }: { intervalMs: number; fromMs: number }) {
    const { bars, periodOf, actions } = terms;
    this.market = market;
    this.#terms = terms;
    this.#cursor = new BarCursor(withAllRows(bars), fromMs);
    this.#applied = actions.filter(({ timeMs }) => timeMs <= this.#cursor.openMs).length;
    if (intervalMs !== bars.intervalMs)
      this.#gatherer = new BarGatherer(intervalMs, (bar) => void this.due.push(bar), -Infinity, periodOf);
  }

  advanceTo(timeMs: number): void {
    const cursor = this.#cursor;
    const { actions } = this.#terms;
    for (; cursor.closeMs <= timeMs && cursor.openMs < timeMs; cursor.next()) {
      this.#gatherer?.closeBy(cursor.openMs);
      for (; this.#applied < actions.length && actions[this.#applied].timeMs <= cursor.openMs; this.#applied++) {
        const adjustment = adjustmentOf(actions[this.#applied], this.#lastClose);
        this.#gatherer?.adjust(adjustment);
        this.due.push(adjustment);
      }
      const bar = barOfRow(cursor, cursor.row, this.market);
      this.#lastClose = bar.close;
      if (this.#gatherer === undefined) this.due.push(bar);
      else this.#gatherer.add(bar);
    }
    // A row that is still open belongs to the bar in which it began.
    this.#gatherer?.closeBy(Math.min(timeMs, cursor.openMs));
  }
}

/** Gives a listener the bars of watched markets with its own, and each bar its funding rate. */
export function withSideData(
  listener: BarListener,
  watched: readonly WatchedBars[],
  withRate: (bar: Bar) => Bar,
): BarListener {
  return {
    onAdjustment: (market, adjustment) => listener.onAdjustment?.(market, adjustment),
    onPast: ({ bars, closeMs }) => {
      const ofWatched = watched.flatMap((each) => {
        each.advanceTo(closeMs);
        return takeAdjusted(each, listener);
      });
      listener.onPast({ bars: [...bars, ...ofWatched].map(withRate), closeMs });
    },
    onBars: (own, closeMs) => {
      const bars = own.map(withRate);
      for (const each of watched) {
        each.advanceTo(closeMs);
        for (const bar of takeAdjusted(each, listener)) bars.push(withRate(bar));
      }
      listener.onBars(bars, closeMs);
    },
    onQuietBars: (bars) => listener.onQuietBars?.(bars),
  };
}

/** The listener hears of each adjustment at once, so the bars that it is still to get are adjusted here. */
function takeAdjusted({ market, due }: WatchedBars, listener: BarListener): Bar[] {
  let bars: Bar[] = [];
  for (const item of due) {
    if ("market" in item) bars.push(item);
    else {
      bars = bars.map((bar) => adjusted(bar, item));
      listener.onAdjustment?.(market, item);
    }
  }
  due.length = 0;
  return bars;
}
