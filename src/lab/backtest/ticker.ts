import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { type Nanos, NS_PER_MINUTE, type Ticks } from "../../core/units.ts";
import type { QuietBand } from "../../venues/bars/quiet-band.ts";
import type { BarChunk } from "../data/bar-types.ts";

/** A longer pause in the rows of a market that is held gets a note. */
export const STALE_MS: number = 10 * DAY_MS;
/** The memory of the volatility estimate, which is also the history that it needs. */
const VOLATILITY_BARS = 20;

/**
 * All of a market that changes with each row, also while it sleeps, and the band that tells when it must wake. It is one
 * object because each further one costs a wide portfolio a cache miss at every row.
 */
export class Ticker implements QuietBand {
  readonly market: Market;
  readonly ticksPerUnit: number;
  /** The market's clock, in Unix time and in the agent's. */
  nowMs = NaN;
  nowNs: Nanos = 0;
  rows = 0;
  /** The end of the last row. */
  closedMs = NaN;
  lastClose = NaN;
  /** Of the last row: NaN if unknown, and 0 only if nobody traded in it. */
  volume = NaN;
  /** In a portfolio: when the account closed its last row, and whether the next has opened. */
  markedMs = -Infinity;
  isInRow = false;
  /** 0 before the first close. */
  closeTicks: Ticks = 0;
  /** False only while it has neither commands nor orders. */
  mayTrade = true;
  lowTicks: Ticks = Infinity;
  highTicks: Ticks = -Infinity;
  untilNs: Nanos = -Infinity;
  /** When funding or interest is next due; -Infinity for a market that cannot sleep. */
  wakeMs = -Infinity;
  /** The range that the open trade's run-up and drawdown have been told of since the market fell asleep. */
  highest = -Infinity;
  lowest = Infinity;
  readonly #originMs: number;
  readonly #hasVolume: boolean;
  #closes = 0;
  #closeNs = NaN;
  #squares = 0;
  #spanNs = 0;

  constructor(market: Market, { originMs, hasVolume }: { readonly originMs: number; readonly hasVolume: boolean }) {
    this.market = market;
    this.ticksPerUnit = stepsPerUnit(market.instrument.tick);
    this.#originMs = originMs;
    this.#hasVolume = hasVolume;
  }

  /** Over a minute; undefined until it has had enough closes. */
  get volatilityMillionths(): number | undefined {
    if (this.#closes <= VOLATILITY_BARS) return undefined;
    return Math.sqrt((this.#squares / this.#spanNs) * NS_PER_MINUTE) * 1e6;
  }

  setClock(nowMs: number): void {
    this.nowMs = nowMs;
    this.nowNs = (nowMs - this.#originMs) * 1e6;
  }

  ticksOf(price: number): Ticks {
    return Math.floor(price * this.ticksPerUnit + 0.5);
  }

  /** Whether nothing but a liquidation could happen in a row. @param closedMs the end of the row before it */
  canSleep(chunk: BarChunk, row: number, closeMs: number, closedMs: number = this.closedMs): boolean {
    const openMs = chunk.openMs[row];
    if (!(openMs - closedMs <= STALE_MS && openMs < this.wakeMs && closeMs <= this.wakeMs)) return false;
    if (!this.mayTrade) return true;
    return (
      (closeMs - this.#originMs) * 1e6 < this.untilNs &&
      this.ticksOf(Math.min(chunk.open[row], chunk.low[row])) >= this.lowTicks &&
      this.ticksOf(Math.max(chunk.open[row], chunk.high[row])) <= this.highTicks
    );
  }

  /** Has the venue take the next row. Call it after any change to the market's orders or position. */
  wake(): void {
    this.mayTrade = true;
    this.untilNs = -Infinity;
    this.forgetRange();
  }

  forgetRange(): void {
    this.highest = -Infinity;
    this.lowest = Infinity;
  }

  /** @returns whether a row goes beyond the range */
  widenRange({ high, low }: BarChunk, row: number): boolean {
    if (high[row] <= this.highest && low[row] >= this.lowest) return false;
    this.highest = Math.max(this.highest, high[row]);
    this.lowest = Math.min(this.lowest, low[row]);
    return true;
  }

  /** NaN if unknown. */
  volumeOf(chunk: BarChunk, row: number): number {
    return this.#hasVolume ? chunk.volume[row] : NaN;
  }

  /** A new object each time, because agents keep bars. */
  barOf(chunk: BarChunk, row: number, closeMs: number): Bar {
    return {
      market: this.market,
      openMs: chunk.openMs[row],
      closeMs,
      open: chunk.open[row],
      high: chunk.high[row],
      low: chunk.low[row],
      close: chunk.close[row],
      volume: this.volumeOf(chunk, row) || 0,
    };
  }

  /** A row has ended. */
  onRow(chunk: BarChunk, row: number, closeMs: number): void {
    const volume = this.volumeOf(chunk, row);
    const isUntraded = volume === 0 && chunk.high[row] <= chunk.low[row];
    this.setClock(closeMs);
    this.closedMs = closeMs;
    this.rows++;
    this.lastClose = chunk.close[row];
    this.volume = volume > 0 || isUntraded ? volume : NaN;
  }

  /** The account has been valued at that row's close. */
  onClose(closeTicks: Ticks): void {
    if (this.#closes++ > 0 && this.closeTicks !== 0) {
      const change = closeTicks / this.closeTicks - 1;
      this.#squares += change * change - this.#squares / VOLATILITY_BARS;
      this.#spanNs += this.nowNs - this.#closeNs - this.#spanNs / VOLATILITY_BARS;
    }
    this.closeTicks = closeTicks;
    this.#closeNs = this.nowNs;
  }
}
