import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { BarGatherer } from "../../agents/strategy/bar-series.ts";
import { powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import type { TableWriter } from "../../runs/charts/table-writer.ts";
import { BarCursor, barOfRow, withAllRows } from "../engine/bar-cursor.ts";
import { pastBars } from "../inputs/past-bars.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";

/** A chart reaches so many bars back from the start. */
const PAST_BARS = 300;

export type OpenTable = (scales: readonly number[]) => TableWriter;

/** How the whole run is divided for the overview's chart. */
export interface Overview {
  readonly originMs: number;
  readonly barMs: number;
}

type Candle = Pick<Bar, "openMs" | "closeMs" | "open" | "high" | "low" | "close" | "volume">;

/** One market's bars for `charts.bin`: as its strategy gets them, and merged to fit the whole run. */
export class CandleTable {
  readonly candles: TableWriter;
  readonly merged: TableWriter;
  readonly #market: Market;
  readonly #overview: Overview;
  /** Earlier bars are the strategy's past, which the overview leaves out. */
  readonly #startMs: number;
  readonly #forming = { endMs: -Infinity, open: NaN, high: NaN, low: NaN, close: NaN };

  constructor(open: OpenTable, market: Market, overview: Overview, startMs: number) {
    const [price, qty] = [market.instrument.tick, market.instrument.lot].map(({ scale }) => powerOfTen(scale));
    this.candles = open([1, 1, price, price, price, price, qty]);
    this.merged = open([1, 1, 1, 1, 1]);
    this.#market = market;
    this.#overview = overview;
    this.#startMs = startMs;
  }

  add({ openMs, closeMs, open, high, low, close, volume }: Candle): void {
    const at = this.candles.nextRow();
    const { cells } = this.candles;
    cells[at] = openMs;
    cells[at + 1] = closeMs - openMs;
    cells[at + 2] = open;
    cells[at + 3] = high;
    cells[at + 4] = low;
    cells[at + 5] = close;
    cells[at + 6] = volume || 0;
    if (closeMs <= this.#startMs) return;
    const forming = this.#forming;
    if (openMs >= forming.endMs) this.#beginMerged(openMs, open);
    if (high > forming.high) forming.high = high;
    if (low < forming.low) forming.low = low;
    forming.close = close;
  }

  /** Takes the bars from the data, unless the strategy has handed them over. */
  finish(terms: MarketTerms, intervalMs: number, endMs: number): void {
    if (this.candles.lastKey === -Infinity) this.#addData(terms, intervalMs, endMs);
    this.#endMerged();
    this.candles.finish();
    this.merged.finish();
  }

  #addData(terms: MarketTerms, intervalMs: number, endMs: number): void {
    const { bars, periodOf } = terms;
    const startMs = this.#startMs;
    const past = pastBars({ ...terms, actions: [] }, this.#market, { intervalMs, count: PAST_BARS, startMs });
    const cursor = new BarCursor(withAllRows(bars), past.slice(-PAST_BARS).at(0)?.openMs ?? startMs);
    if (intervalMs === bars.intervalMs) {
      for (; cursor.openMs < endMs; cursor.next()) this.add(cursor);
      return;
    }
    const gatherer = new BarGatherer(intervalMs, (bar) => this.add(bar), -Infinity, periodOf);
    for (; cursor.openMs < endMs; cursor.next()) gatherer.add(barOfRow(cursor, cursor.row, this.#market));
    gatherer.closeBy(Infinity);
  }

  #beginMerged(openMs: number, open: number): void {
    const { originMs, barMs } = this.#overview;
    this.#endMerged();
    const endMs = originMs + (Math.floor(Math.max(0, openMs - originMs) / barMs) + 1) * barMs;
    Object.assign(this.#forming, { endMs, open, high: open, low: open });
  }

  #endMerged(): void {
    const { endMs, open, high, low, close } = this.#forming;
    if (endMs === -Infinity) return;
    const scale = stepsPerUnit(this.#market.instrument.tick);
    const at = this.merged.nextRow();
    const { cells } = this.merged;
    cells[at] = endMs - this.#overview.barMs;
    cells[at + 1] = Math.round(open * scale);
    cells[at + 2] = Math.round(high * scale);
    cells[at + 3] = Math.round(low * scale);
    cells[at + 4] = Math.round(close * scale);
  }
}
