import { numberOnGrid } from "../../core/decimal.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import type { Instrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { bookOfRows, type RecordedBook } from "../books/recorded-book.ts";
import type { Bars } from "../../data/bar-types.ts";

/** The rows are kept in memory. */
const ROWS_MAX = 5_000_000;

/** Turns the quotes and trades that a desk received in one market into the data of a backtest. */
export class SessionMarket {
  /** When it became full. */
  fullNs: Nanos = Infinity;
  readonly #rows: Record<"timeNs" | "kind" | "side" | "price" | "qty" | "flags", number[]> = {
    timeNs: [],
    kind: [],
    side: [],
    price: [],
    qty: [],
    flags: [],
  };
  readonly #bestTicks = [0, 0];
  readonly #bestLots = [0, 0];

  add(nowNs: Nanos, event: MarketEvent): void {
    const { flags } = this.#rows;
    if (flags.length >= ROWS_MAX) this.fullNs = Math.min(this.fullNs, nowNs);
    if (nowNs >= this.fullNs || (event.kind !== "trade" && event.kind !== "quote")) return;
    const best = this.#bestTicks;
    if (flags.length === 0) this.#row(nowNs, RowKind.clear, Side.buy, 0, 0);
    if (event.kind === "trade")
      this.#row(nowNs, RowKind.trade, event.aggressor ?? Side.buy, event.priceTicks, event.qtyLots);
    else {
      const sides = [
        [Side.buy, event.bidTicks, event.bidLots],
        [Side.sell, event.askTicks, event.askLots],
      ] as const;
      for (const [side, ticks, lots] of sides) {
        if (best[side] > 0 && best[side] !== ticks) this.#row(nowNs, RowKind.level, side, best[side], 0);
        best[side] = ticks;
        this.#bestLots[side] = lots;
      }
    }
    // Also after a trade, which would otherwise empty a side until the next quote.
    for (const side of [Side.buy, Side.sell])
      if (best[side] > 0) this.#row(nowNs, RowKind.level, side, best[side], this.#bestLots[side]);
    flags[flags.length - 1] = RowFlag.lastOfFrame;
  }

  /** A last trade of no lots carries the backtest to the session's end. @returns undefined if there was no price */
  toData(
    instrument: Instrument,
    { originMs, endNs }: { originMs: number; endNs: Nanos },
  ): { bars: Bars; book: RecordedBook } | undefined {
    const { timeNs, kind, side, price, qty, flags } = this.#rows;
    const lastTicks = price.findLast((ticks) => ticks > 0);
    if (lastTicks === undefined) return undefined;
    const trades = [...kind.keys()].filter((row) => kind[row] === RowKind.trade);
    const column = (values: readonly number[], last: number): Float64Array =>
      Float64Array.from([...trades.map((row) => values[row]), last]);
    const openMs = column(timeNs, endNs).map((ns) => originMs + Math.floor(ns / 1e6));
    const close = column(price, lastTicks).map((ticks) => numberOnGrid(ticks, instrument.tick));
    const volume = column(qty, 0).map((lots) => numberOnGrid(lots, instrument.lot));
    const grid = { tick: instrument.tick.text, lot: instrument.lot.text };
    const extent = { intervalMs: 0, firstMs: originMs, lastMs: openMs[trades.length], count: openMs.length };
    const facts = { symbol: instrument.symbol, hasVolume: true, sha256: "", defects: [], assumptions: [] };
    const timesNs = Float64Array.from(timeNs);
    const zeros = new Float64Array(kind.length);
    const head = {
      rows: kind.length,
      firstRow: 0,
      eventTime: timesNs,
      receiveTime: timesNs,
      orderId: zeros,
      sequence: zeros,
    };
    const rows = {
      ...head,
      kind: Uint8Array.from(kind),
      side: Uint8Array.from(side),
      price: Int32Array.from(price),
      qty: Float64Array.from(qty),
      flags: Uint8Array.from(flags),
    };
    return {
      bars: {
        kind: "trades",
        ...grid,
        ...extent,
        ...facts,
        chunks: () => [{ openMs, open: close, high: close, low: close, close, volume }],
      },
      book: bookOfRows(rows, { ...grid, startUnixNs: BigInt(originMs) * 1_000_000n }),
    };
  }

  #row(nowNs: Nanos, kind: RowKind, side: Side, priceTicks: Ticks, lots: Lots): void {
    const rows = this.#rows;
    rows.timeNs.push(nowNs);
    rows.kind.push(kind);
    rows.side.push(side);
    rows.price.push(priceTicks);
    rows.qty.push(lots);
    rows.flags.push(0);
  }
}
