import type { Bar } from "../../agents/bar.ts";
import { adjusted, type Adjustment } from "../../agents/strategy/adjustment.ts";
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { Calendar } from "../../runs/performance/calendar.ts";
import { barOrder, type TickBar } from "../../venues/bars/bar-order.ts";
import type { BarChunk, BarFacts } from "../data/bar-types.ts";
import type { BacktestBooks } from "./backtest-books.ts";
import type { BarDesk } from "./bar-desk.ts";
import type { BarHost } from "./bar-host.ts";
import type { Lane } from "./bar-port.ts";
import { closeOfRow } from "./bar-cursor.ts";

/** A pause of this length ends a session; in a shorter one there was only no trade. */
const BREAK_MS = HOUR_MS;
const STALE_MS = 10 * DAY_MS;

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
  /** Set while it trades at a close: the last millisecond before that, so that the fills belong to its bar and its day. */
  closingMs: number | undefined;
  readonly #parts: LoopParts;
  readonly #ticksPerUnit: number;
  readonly #lotsPerUnit: number;
  readonly #ticks: TickBar = { openNs: NaN, open: 0, high: 0, low: 0, close: 0, lots: NaN, isAuction: false };
  readonly #forming = { startMs: NaN, endMs: Infinity, open: NaN, high: NaN, low: NaN, close: NaN, volume: NaN };
  #dayEndMs = -Infinity;
  #closedMs = NaN;
  /** Of the last row: NaN if unknown, and 0 only if nobody traded in it. */
  #volume = NaN;
  /** The number of the last row that the venue has had. */
  #venueRows = 0;
  /** The last close for which the strategy was asked for its orders. */
  #calledMs = NaN;
  /** No layer and no interest needs to see every row. */
  readonly #isPlain: boolean;
  /** A row that is a bar by itself, until the agent has it. */
  #whole: Bar | undefined;

  constructor(parts: LoopParts, startMs: number) {
    const { tick, lot } = parts.desk.market.instrument;
    this.#parts = parts;
    this.#isPlain = new.target === BarLoop && !parts.books.hasCarry;
    this.#ticksPerUnit = stepsPerUnit(tick);
    this.#lotsPerUnit = stepsPerUnit(lot);
    this.#setClock(startMs);
  }

  step(chunk: BarChunk, row: number): void {
    const { desk, books, bars } = this.#parts;
    if (
      this.isQuietAt(chunk.openMs[row]) &&
      !desk.isWatched &&
      desk.account.survives(chunk.low[row] * this.#ticksPerUnit, chunk.high[row] * this.#ticksPerUnit)
    ) {
      if (desk.account.lots !== 0) books.extremes.leaveRow(chunk, row, books.pointValue);
      this.pass(chunk, row, closeOfRow(chunk, row, bars.intervalMs));
    } else {
      this.open(chunk, row);
      this.finish(chunk, row);
    }
    const closeTicks = Math.floor(chunk.close[row] * this.#ticksPerUnit + 0.5);
    desk.risk.onClose(closeTicks, desk.nowNs);
    if (desk.isWatched) desk.mark(closeTicks);
    this.isRuined = books.mark(this.nowMs, closeTicks, chunk.close[row]) <= 0;
    this.closeIfDue(this.nowMs);
  }

  /** Whether nothing but a liquidation could happen in a row that opens now. */
  isQuietAt(openMs: number): boolean {
    const { lane } = this.#parts;
    return this.#isPlain && !lane.mayTrade && !lane.features.isUsed && openMs - this.#closedMs <= STALE_MS;
  }

  /** Takes a quiet row past the venue, in place of `open` and `finish`. */
  pass(chunk: BarChunk, row: number, closeMs: number): void {
    this.#setClock((this.#closedMs = closeMs));
    this.rows++;
    const { bars, lane, gatherMs, desk } = this.#parts;
    const close = (lane.lastClose = chunk.close[row]);
    const volume = bars.hasVolume ? chunk.volume[row] || 0 : 0;
    this.#volume = volume > 0 ? volume : isUntraded(chunk, row, bars) ? 0 : NaN;
    if (gatherMs > 0 || !this.#isPlain) return this.gather(chunk, row, volume, this.#ticks);
    // A new object each time, because agents keep bars.
    this.#whole = {
      market: desk.market,
      openMs: chunk.openMs[row],
      closeMs,
      open: chunk.open[row],
      high: chunk.high[row],
      low: chunk.low[row],
      close,
      volume,
    };
    return undefined;
  }

  /** Runs all that happens before a row opens. */
  advanceTo(openMs: number): void {
    this.closeIfDue(openMs);
    this.enterDay(openMs);
    this.#setClock(openMs);
  }

  /** Trades at a row's opening. */
  open(chunk: BarChunk, row: number): void {
    const { bars, books, desk, lane } = this.#parts;
    this.advanceTo(chunk.openMs[row]);
    const pauseMs = this.nowMs - this.#closedMs;
    if (pauseMs > STALE_MS && desk.account.lots !== 0 && !this.#hasRested()) desk.note("stale");
    const volume = bars.hasVolume ? chunk.volume[row] : NaN;
    const ticks = this.#inTicks(chunk, row, volume);
    ticks.isAuction =
      lane.terms.hasSessions && (bars.intervalMs >= DAY_MS || pauseMs >= BREAK_MS) && bars.hasClosesOnly !== true;
    if (books.hasCarry) books.accrue(this.nowMs, ticks.open);
    this.trade(ticks, volume, chunk.side?.[row] ?? 0);
  }

  /** Whether the pause before the present row was one of holidays, such as the Spring Festival. */
  #hasRested(): boolean {
    return this.#parts.bars.holidays?.some((dayMs) => dayMs >= this.#closedMs && dayMs < this.nowMs) === true;
  }

  /** Trades through the rest of the row, and adds it to the agent's bar. */
  finish(chunk: BarChunk, row: number, latestMs = Infinity): void {
    const { bars, desk, books, lane } = this.#parts;
    const ticks = this.#ticks;
    books.extremes.enterRow(chunk, row, books.pointValue);
    desk.venue.finish(ticks);
    books.extremes.leaveRow(chunk, row, books.pointValue);
    lane.mayTrade = lane.outbox.length + desk.venue.orders.all.length + desk.algorithms.parents.size > 0;
    this.pass(chunk, row, Math.min(closeOfRow(chunk, row, bars.intervalMs), latestMs));
    this.#venueRows = this.rows;
    desk.expire();
    if (books.hasCarry) books.accrue(this.nowMs - 1, ticks.close);
  }

  /** The end of the last row. */
  get closedMs(): number {
    return this.#closedMs;
  }

  /** Asks the strategy for the orders that have waited for this close, once. @returns whether there are any */
  callForClose(closeMs: number): boolean {
    const { host, desk, lane } = this.#parts;
    if (this.#calledMs === closeMs || this.isRuined) return false;
    this.#calledMs = closeMs;
    this.#setClock(Math.max(this.nowMs, closeMs));
    // An exit in this bar may have ended them.
    host.deliverReports();
    host.agent.strategy?.releaseHeld(desk.market, { closeMs, tradedMs: this.#tradedMs });
    return lane.closing.length > 0;
  }

  /** Trades them at the last row's close, with what is left of its volume. `endClose` must follow. */
  tradeAtClose(): void {
    const { desk, lane, originMs } = this.#parts;
    this.closingMs = this.#tradedMs;
    const close = Math.floor(lane.lastClose * this.#ticksPerUnit + 0.5);
    const lots = this.#volume === 0 ? 0 : this.#fillableLots(this.#volume);
    const lotsLeft = this.#venueRows === this.rows ? Math.min(lots, desk.venue.orders.lotsLeft) : lots;
    const prices = { open: close, high: close, low: close, close };
    const openNs = (this.closingMs - originMs) * 1e6;
    const dayEndNs = (lane.terms.calendar.dayOf(this.closingMs).endMs - originMs) * 1e6;
    const arrivals = lane.closing
      .splice(0)
      .map((request) => barOrder(request, request.timeInForce === TimeInForce.DAY ? dayEndNs : Infinity));
    desk.venue.close({ ...prices, openNs, lots: lotsLeft, isAuction: false }, arrivals);
  }

  endClose(): void {
    const { desk, lane } = this.#parts;
    this.closingMs = undefined;
    desk.venue.orders.sweep();
    lane.mayTrade = true;
  }

  /** Just before the last row ended. Single trades have no length, so there it is just before the bar did. */
  get #tradedMs(): number {
    return (this.#parts.bars.intervalMs === 0 ? this.#calledMs : this.#closedMs) - 1;
  }

  /** Hands the agent's commands to the desk. */
  flush(): void {
    const { host, lane, originMs } = this.#parts;
    if (lane.outbox.length > 0) host.flush(lane, (lane.terms.calendar.dayOf(this.nowMs).endMs - originMs) * 1e6);
  }

  adjust(adjustment: Adjustment): void {
    Object.assign(this.#forming, adjusted(this.#forming, adjustment));
  }

  /** The agent has seen only rows that open before this time. */
  get knownMs(): number {
    return this.nowMs;
  }

  get barEndMs(): number {
    return this.#whole?.closeMs ?? this.#forming.endMs;
  }

  protected trade(ticks: TickBar, volume: number, _taker: number): void {
    const { lane, desk, bars } = this.#parts;
    this.flush();
    if (desk.algorithms.parents.size > 0)
      desk.algorithms.work(desk.nowNs, bars.intervalMs * 1e6, ticks.open, this.lotsOf(volume));
    if (volume !== 0 || ticks.high > ticks.low) desk.venue.open(ticks);
    else desk.venue.holdBack();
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
    ticks.open = Math.floor(chunk.open[row] * scale + 0.5);
    ticks.high = Math.floor(chunk.high[row] * scale + 0.5);
    ticks.low = Math.floor(chunk.low[row] * scale + 0.5);
    ticks.close = Math.floor(chunk.close[row] * scale + 0.5);
    ticks.lots = this.#fillableLots(volume);
    return ticks;
  }

  #fillableLots(volume: number): number {
    const lots = volume * this.#parts.volumeShare * this.#lotsPerUnit;
    return lots > 0 ? Math.floor(lots + 1e-6) : Infinity;
  }

  protected gather(chunk: BarChunk, row: number, volume: number, _ticks: TickBar): void {
    const bar = this.#forming;
    if (bar.endMs === Infinity) {
      const { gatherMs, lane } = this.#parts;
      const period = gatherMs === 0 ? undefined : lane.terms.periodOf(chunk.openMs[row], gatherMs);
      bar.startMs = period === undefined ? chunk.openMs[row] : period.startMs;
      bar.endMs = period === undefined ? this.nowMs : period.endMs;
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
    if (timeMs < this.barEndMs) return;
    const { host, desk, lane } = this.#parts;
    const whole = this.#whole;
    this.#whole = undefined;
    if (whole !== undefined) return host.onBar(whole, lane);
    const { startMs: openMs, endMs, open, high, low, close, volume } = this.#forming;
    this.#forming.endMs = Infinity;
    this.#setClock(Math.max(this.nowMs, endMs));
    return host.onBar({ market: desk.market, openMs, closeMs: this.nowMs, open, high, low, close, volume }, lane);
  }

  #setClock(nowMs: number): void {
    this.nowMs = nowMs;
    this.#parts.desk.nowNs = (nowMs - this.#parts.originMs) * 1e6;
  }
}

function isUntraded({ volume, high, low }: BarChunk, row: number, { hasVolume }: BarFacts): boolean {
  return hasVolume && volume[row] === 0 && high[row] <= low[row];
}
