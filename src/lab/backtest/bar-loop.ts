import { stepsPerUnit } from "../../core/decimal.ts";
import type { Calendar } from "../../runs/performance/calendar.ts";
import type { TickBar } from "../../venues/bars/bar-order.ts";
import { startOfBar } from "../../core/bar-interval.ts";
import type { BarChunk, BarFacts } from "../data/bar-types.ts";
import type { BacktestBooks } from "./backtest-books.ts";
import type { BarDesk } from "./bar-desk.ts";
import type { BarHost } from "./bar-host.ts";
import type { Lane } from "./bar-port.ts";

export interface LoopParts {
  readonly bars: BarFacts;
  readonly desk: BarDesk;
  readonly host: BarHost;
  readonly lane: Lane;
  readonly books: BacktestBooks;
  readonly calendar: Calendar;
  /** Time 0 of the agent's clock. Whole milliseconds after it are exact as nanoseconds for 18 years, seconds for 2,000. */
  readonly originMs: number;
  /** Length of the agent's bars; 0 if each row is one. */
  readonly gatherMs: number;
  readonly volumeShare: number;
}

/** Takes each row through the venue, the books and then the agent, which therefore never trades on a price that it knows. */
export class BarLoop {
  nowMs = NaN;
  rows = 0;
  /** Equity has fallen to 0 or below, which ends the run. */
  isRuined = false;
  readonly #parts: LoopParts;
  readonly #ticksPerUnit: number;
  readonly #lotsPerUnit: number;
  readonly #ticks: TickBar = { openNs: NaN, open: 0, high: 0, low: 0, close: 0, lots: NaN };
  readonly #forming = { startMs: NaN, endMs: Infinity, open: NaN, high: NaN, low: NaN, close: NaN, volume: NaN };
  #dayEndMs = -Infinity;

  constructor(parts: LoopParts, startMs: number) {
    const { tick, lot } = parts.desk.market.instrument;
    this.#parts = parts;
    this.#ticksPerUnit = stepsPerUnit(tick);
    this.#lotsPerUnit = stepsPerUnit(lot);
    this.#setClock(startMs);
  }

  step(chunk: BarChunk, row: number): void {
    this.open(chunk, row);
    this.finish(chunk, row);
    const { desk, books } = this.#parts;
    desk.mark(this.#ticks.close);
    this.isRuined = books.mark(this.nowMs, this.#ticks.close, chunk.close[row]) <= 0;
    this.closeIfDue(this.nowMs);
  }

  /** Runs all that happens before a row opens. */
  advanceTo(openMs: number): void {
    this.closeIfDue(openMs);
    this.enterDay(openMs);
    this.#setClock(openMs);
  }

  /** Trades at a row's opening. */
  open(chunk: BarChunk, row: number): void {
    const { bars, books } = this.#parts;
    this.advanceTo(chunk.openMs[row]);
    const volume = bars.hasVolume ? chunk.volume[row] : NaN;
    const ticks = this.#inTicks(chunk, row, volume);
    if (books.hasCarry) books.accrue(this.nowMs, ticks.open);
    this.trade(ticks, volume, chunk.side?.[row] ?? 0);
  }

  /** Trades through the rest of the row, and adds it to the agent's bar. */
  finish(chunk: BarChunk, row: number): void {
    const { bars, desk, books } = this.#parts;
    const ticks = this.#ticks;
    desk.venue.finish(ticks);
    // Months, and days on which the clocks change, can be shorter than the usual interval.
    const closeMs = Math.min(
      chunk.openMs[row] + bars.intervalMs,
      row + 1 < chunk.openMs.length ? chunk.openMs[row + 1] : Infinity,
    );
    this.#setClock(closeMs);
    if (books.hasCarry) books.accrue(closeMs - 1, ticks.close);
    this.rows++;
    this.gather(chunk, row, bars.hasVolume ? chunk.volume[row] || 0 : 0, ticks);
  }

  /** The agent has seen only rows that open before this time. */
  get knownMs(): number {
    return this.nowMs;
  }

  protected get barEndMs(): number {
    return this.#forming.endMs;
  }

  protected trade(ticks: TickBar, volume: number, _taker: number): void {
    const { host, lane, desk, bars } = this.#parts;
    host.flush(lane, this.enterDay(this.nowMs));
    if (desk.algorithms.parents.size > 0)
      desk.algorithms.work(desk.nowNs, bars.intervalMs * 1e6, ticks.open, this.lotsOf(volume));
    if (volume !== 0 || ticks.high > ticks.low) desk.venue.open(ticks);
    if (lane.features.isUsed) lane.features.add(ticks, this.lotsOf(volume));
  }

  /** Starts a new day if it is due. @returns its end, in nanoseconds on the agent's clock */
  protected enterDay(timeMs: number): number {
    const { calendar, desk, originMs } = this.#parts;
    if (timeMs >= this.#dayEndMs) {
      this.#dayEndMs = calendar.dayOf(timeMs).endMs;
      desk.risk.startDay();
    }
    return (this.#dayEndMs - originMs) * 1e6;
  }

  protected lotsOf(volume: number): number {
    return Math.round((volume || 0) * this.#lotsPerUnit);
  }

  #inTicks(chunk: BarChunk, row: number, volume: number): TickBar {
    const ticks = this.#ticks;
    const scale = this.#ticksPerUnit;
    ticks.openNs = this.#parts.desk.nowNs;
    ticks.open = (chunk.open[row] * scale + 0.5) | 0;
    ticks.high = (chunk.high[row] * scale + 0.5) | 0;
    ticks.low = (chunk.low[row] * scale + 0.5) | 0;
    ticks.close = (chunk.close[row] * scale + 0.5) | 0;
    const lots = volume * this.#parts.volumeShare * this.#lotsPerUnit;
    ticks.lots = lots > 0 ? Math.floor(lots + 1e-6) : Infinity;
    return ticks;
  }

  protected gather(chunk: BarChunk, row: number, volume: number, _ticks: TickBar): void {
    const bar = this.#forming;
    if (bar.endMs === Infinity) {
      const { gatherMs } = this.#parts;
      bar.startMs = gatherMs === 0 ? chunk.openMs[row] : startOfBar(chunk.openMs[row], gatherMs);
      bar.endMs = gatherMs === 0 ? this.nowMs : bar.startMs + gatherMs;
      bar.open = bar.high = bar.low = chunk.open[row];
      bar.volume = 0;
    }
    bar.high = Math.max(bar.high, chunk.high[row]);
    bar.low = Math.min(bar.low, chunk.low[row]);
    bar.close = chunk.close[row];
    bar.volume += volume;
  }

  /** Hands the agent its bar, if that has ended by this time. */
  closeIfDue(timeMs: number): void {
    if (timeMs < this.#forming.endMs) return;
    const { startMs: openMs, endMs, open, high, low, close, volume } = this.#forming;
    const { host, desk } = this.#parts;
    this.#forming.endMs = Infinity;
    this.#setClock(Math.max(this.nowMs, endMs));
    // A new object each time, because agents keep bars.
    host.onBar({ market: desk.market, openMs, closeMs: this.nowMs, open, high, low, close, volume });
  }

  #setClock(nowMs: number): void {
    this.nowMs = nowMs;
    this.#parts.desk.nowNs = (nowMs - this.#parts.originMs) * 1e6;
  }
}
