import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { type Nanos, NS_PER_MINUTE, type Ticks } from "../../core/units.ts";
import type { QuietBand } from "../bars/quiet-band.ts";
import type { BarChunk } from "../../data/bar-types.ts";
import { closeOfRow, type Row } from "./bar-cursor.ts";

/** A longer pause in the rows of a market that is held gets a note. */
export const STALE_MS: number = 10 * DAY_MS;
/** The memory of the volatility estimate, which is also the history that it needs. */
const VOLATILITY_BARS = 20;
/** A price that lies less than this many ticks beyond an edge of the band is rounded to that edge. */
const EDGE_TICKS = 0.25;

/**
 * All of a market that changes with each row, also while it sleeps, and the band that tells when it must wake. It is one
 * object because each further one costs a wide portfolio a cache miss at every row.
 */
export class Ticker {
  readonly market: Market;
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
  /** It sleeps through the rows that stay between these prices, and have ended by this time. */
  #lowPrice = Infinity;
  #highPrice = -Infinity;
  #wakeMs = -Infinity;
  /** The range that the open trade's run-up and drawdown have been told of since the market fell asleep. */
  #highest = -Infinity;
  #lowest = Infinity;
  readonly #ticksPerUnit: number;
  readonly #originMs: number;
  #closes = 0;
  #closeNs = NaN;
  #squares = 0;
  #spanNs = 0;

  constructor(market: Market, originMs: number) {
    this.market = market;
    this.#ticksPerUnit = stepsPerUnit(market.instrument.tick);
    this.#originMs = originMs;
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
    return Math.floor(price * this.#ticksPerUnit + 0.5);
  }

  /** @param chargeMs when funding or interest is next due @param isHeld whether it has an open trade */
  fallAsleep({ lowTicks, highTicks, untilNs }: QuietBand, chargeMs: number, isHeld: boolean): void {
    this.#lowPrice = (lowTicks - EDGE_TICKS) / this.#ticksPerUnit;
    this.#highPrice = (highTicks + EDGE_TICKS) / this.#ticksPerUnit;
    this.#wakeMs = Math.min(chargeMs, this.#originMs + Math.floor(untilNs / 1e6) - 1);
    this.#highest = isHeld ? -Infinity : Infinity;
    this.#lowest = -this.#highest;
  }

  /** @param closedMs the end of the row before it */
  canSleep({ openMs, closeMs, open, high, low }: Omit<Row, "side">, closedMs: number = this.closedMs): boolean {
    const isInTime = openMs - closedMs <= STALE_MS && openMs < this.#wakeMs && closeMs <= this.#wakeMs;
    const lowPrice = this.#lowPrice;
    const highPrice = this.#highPrice;
    return isInTime && low >= lowPrice && open >= lowPrice && high <= highPrice && open <= highPrice;
  }

  /** The first row from `first` on that it cannot sleep through, or that closes at `untilMs` or later. */
  endOfSleep(chunk: BarChunk, first: number, intervalMs: number, untilMs: number): number {
    const { openMs, open, high, low } = chunk;
    const lowPrice = this.#lowPrice;
    const highPrice = this.#highPrice;
    const beforeMs = Math.min(untilMs, this.#wakeMs);
    let closedMs = this.nowMs;
    let row = first;
    for (; row < openMs.length && openMs[row] - closedMs <= STALE_MS; row++) {
      closedMs = closeOfRow(chunk, row, intervalMs);
      const isInBand =
        low[row] >= lowPrice && open[row] >= lowPrice && high[row] <= highPrice && open[row] <= highPrice;
      if (closedMs >= beforeMs || !isInBand) break;
    }
    return row;
  }

  /** Whether it has no orders, and only a long pause would wake it. */
  get sleepsAtAnyPrice(): boolean {
    return this.sleepsBetween(-Infinity, Infinity);
  }

  /** The same, as long as the price stays between these. */
  sleepsBetween(lowPrice: number, highPrice: number): boolean {
    return !this.mayTrade && this.#wakeMs === Infinity && this.#lowPrice <= lowPrice && this.#highPrice >= highPrice;
  }

  /** Has the venue take the next row. Call it after any change to the market's orders or position. */
  wake(): void {
    this.mayTrade = true;
    this.#wakeMs = -Infinity;
  }

  /** The same prices now mean another gain. */
  forgetRange(): void {
    this.#highest = -Infinity;
    this.#lowest = Infinity;
  }

  /** @returns whether a row goes beyond the range */
  widenRange({ high, low }: Row): boolean {
    if (high <= this.#highest && low >= this.#lowest) return false;
    this.#highest = Math.max(this.#highest, high);
    this.#lowest = Math.min(this.#lowest, low);
    return true;
  }

  /** A new object each time, because agents keep bars. */
  barOf({ openMs, closeMs, open, high, low, close, volume }: Row): Bar {
    return { market: this.market, openMs, closeMs, open, high, low, close, volume: volume || 0 };
  }

  /** A row has ended. */
  onRow({ closeMs, high, low, close, volume }: Row): void {
    this.setClock(closeMs);
    this.closedMs = closeMs;
    this.rows++;
    this.lastClose = close;
    this.volume = volume > 0 || high <= low ? volume : NaN;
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
