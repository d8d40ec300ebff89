import type { Bar } from "../../agents/bar.ts";
import { adjustInPlace, type Adjustment } from "../../agents/strategy/adjustment.ts";
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { Calendar } from "../../core/calendar.ts";
import { barOrder, type TickBar } from "../bars/bar-order.ts";
import { fitBand, keepClearOfLiquidation, type QuietBand } from "../bars/quiet-band.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import type { BacktestBooks } from "./backtest-books.ts";
import type { BarDesk } from "../orders/bar-desk.ts";
import type { BarHost } from "../host/bar-host.ts";
import type { Lane } from "../host/bar-port.ts";
import type { TakenVolume } from "../swarm/taken-volume.ts";
import type { Row } from "./bar-cursor.ts";
import { STALE_MS, type Ticker } from "./ticker.ts";

/** A pause of this length ends a session; in a shorter one there was only no trade. */
const BREAK_MS = HOUR_MS;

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
  /** Set in a swarm, whose members have that share together. */
  readonly taken?: TakenVolume | undefined;
  /** Whether the venue takes every row, also those in which nothing can happen. */
  readonly staysAwake: boolean;
}

/**
 * Takes each row through the venue, the books and then the agent, which therefore never trades on a price that it knows.
 * A market sleeps through a row in which nothing can happen: `pass` then stands for `open` and `finish`.
 */
export class BarLoop {
  /** Equity has fallen to 0 or below, which ends the run. */
  isRuined = false;
  /** Set while it trades at a close: the last millisecond before that, so that the fills belong to its bar and its day. */
  closingMs: number | undefined;
  /** False in a portfolio, which looks after liquidations itself. */
  isAlone = true;
  /** The most that may fill in the present row, because a hedged pair's other leg must follow. */
  lotsMax = Infinity;
  /** When the last row closes that the venue has traded through. */
  rowEndMs = NaN;
  readonly ticker: Ticker;
  /** A sleeping market reads these two, and not its parts, which would cost a wide portfolio a further cache miss. */
  readonly #host: BarHost;
  readonly #lane: Lane;
  /** Whether each row reaches the agent as it is. */
  readonly isRowABar: boolean;
  /** Such a row, until the agent has it. */
  #whole: Bar | undefined;
  readonly #parts: LoopParts;
  readonly #lotsPerUnit: number;
  readonly #ticks: TickBar = { openNs: NaN, open: 0, high: 0, low: 0, close: 0, lots: NaN, isAuction: false };
  readonly #forming = { startMs: NaN, endMs: Infinity, open: NaN, high: NaN, low: NaN, close: NaN, volume: NaN };
  readonly #band: QuietBand = { lowTicks: NaN, highTicks: NaN, untilNs: NaN };
  #dayEndMs = -Infinity;
  /** The number of the last row that the venue has had. */
  #venueRows = 0;
  /** The last close for which the strategy was asked for its orders. */
  #calledMs = NaN;
  #isInRow = false;

  constructor(parts: LoopParts, startMs: number) {
    const { market, ticker } = parts.desk;
    // The layers built on this loop move every price.
    const isLayered = new.target !== BarLoop;
    this.#parts = isLayered || parts.desk.window !== undefined ? { ...parts, staysAwake: true } : parts;
    this.ticker = ticker;
    this.#host = parts.host;
    this.#lane = parts.lane;
    this.isRowABar = parts.gatherMs === 0 && !isLayered;
    this.#lotsPerUnit = stepsPerUnit(market.instrument.lot);
    ticker.setClock(startMs);
  }

  /** Plays a row on an account that has only this instrument. */
  step(row: Row): void {
    this.playRow(row);
    this.closeIfDue(this.ticker.nowMs);
  }

  /** The same up to the row's mark. The agent has not had its bar yet. */
  playRow(row: Row): void {
    const { desk, books } = this.#parts;
    const { ticker } = this;
    if (ticker.canSleep(row)) {
      if (desk.isWatched) this.enterDay(row.openMs);
      this.pass(row);
    } else {
      this.open(row);
      this.finish(row);
    }
    ticker.onClose(ticker.ticksOf(row.close));
    if (desk.isWatched) desk.mark(ticker.closeTicks);
    this.isRuined = books.mark(ticker.nowMs, ticker.closeTicks, row.close) <= 0;
  }

  /** Takes a row past the sleeping venue. */
  pass(row: Row): void {
    this.#noteRange(row);
    this.#closeRow(row);
  }

  /** The same for a row that the agent has had as a bar already. */
  skip(row: Row): void {
    this.#noteRange(row);
    this.ticker.onRow(row);
  }

  #noteRange(row: Row): void {
    if (!this.ticker.widenRange(row)) return;
    const { books } = this.#parts;
    books.extremes.leaveRow(row, books.pointValue);
  }

  #closeRow(row: Row): void {
    const { ticker } = this;
    ticker.onRow(row);
    this.#isInRow = false;
    if (this.isRowABar) this.#whole = ticker.barOf(row);
    else this.gather(row, this.#ticks);
  }

  /** Runs all that happens before a row opens. */
  advanceTo(openMs: number): void {
    this.closeIfDue(openMs);
    this.enterDay(openMs);
    this.ticker.setClock(openMs);
  }

  /** Trades at a row's opening. */
  open(row: Row): void {
    const { bars, books, desk } = this.#parts;
    const { ticker } = this;
    this.advanceTo(row.openMs);
    const pauseMs = ticker.nowMs - ticker.closedMs;
    if (pauseMs > STALE_MS && desk.account.lots !== 0 && !this.#hasRested()) desk.note("stale");
    const ticks = this.barAtVenue(row, pauseMs);
    if (books.hasCarry) books.accrue(ticker.nowMs, ticks.open);
    if (row.openMs === bars.settledMs) this.#settle(ticks.open);
    if (desk.window !== undefined && isTraded(ticks, row.volume)) desk.window.onPrice(ticker.nowNs, ticks.open);
    this.trade(ticks, row.volume, row.side);
  }

  /** A row as the venue gets it. It is valid until the next. @param pauseMs since the end of the row before it */
  barAtVenue(row: Row, pauseMs: number): TickBar {
    const { bars, lane } = this.#parts;
    const ticks = this.#inTicks(row);
    ticks.isAuction =
      lane.terms.hasSessions && (bars.intervalMs >= DAY_MS || pauseMs >= BREAK_MS) && bars.hasClosesOnly !== true;
    return ticks;
  }

  /** The exchange delists the market as this row opens, which is its last. */
  #settle(priceTicks: number): void {
    const { desk } = this.#parts;
    this.flush();
    desk.venue.orders.closeOut(priceTicks, "delisting");
    desk.cancelAll();
    desk.venue.orders.sweep();
  }

  /** Stands for `open` in a row whose opening the market has slept through. `finish` must follow. */
  wakeInRow(row: Row): void {
    const ticks = this.#inTicks(row);
    if (isTraded(ticks, row.volume)) this.#parts.desk.venue.enter(ticks);
  }

  /** Whether the pause before the present row was one of holidays, such as the Spring Festival. */
  #hasRested(): boolean {
    const { closedMs, nowMs } = this.ticker;
    return this.#parts.bars.holidays?.some((dayMs) => dayMs >= closedMs && dayMs < nowMs) === true;
  }

  /** For a caller that moves the price through the row itself, before `finish`. */
  beginPath(row: Row): TickBar {
    const { books } = this.#parts;
    books.extremes.enterRow(row, books.pointValue);
    return this.#ticks;
  }

  /** What a row's own volume lets fill. */
  ownLotsIn(row: Row): number {
    return isTraded(row, row.volume) ? this.#lotsOfVolume(row.volume, this.ticker.rows + 1) : 0;
  }

  /** Trades through the rest of the row, and adds it to the agent's bar. */
  finish(row: Row): void {
    const { desk, books, lane, taken } = this.#parts;
    const { ticker } = this;
    const ticks = this.#ticks;
    // Other members may have traded since the row opened.
    if (taken !== undefined)
      desk.venue.orders.lotsLeft = Math.min(
        desk.venue.orders.lotsLeft,
        this.#lotsOfVolume(row.volume, ticker.rows + 1),
      );
    books.extremes.enterRow(row, books.pointValue);
    this.rowEndMs = row.closeMs;
    desk.venue.finish(ticks);
    if (desk.window !== undefined && row.closeMs > row.openMs && isTraded(ticks, row.volume)) this.#keepWindow(row);
    books.extremes.leaveRow(row, books.pointValue);
    ticker.mayTrade = lane.hasOrders;
    this.#closeRow(row);
    this.#venueRows = ticker.rows;
    desk.expire();
    if (books.hasCarry) books.accrue(ticker.nowMs - 1, ticks.close);
    this.#fallAsleep();
  }

  /** A window that ends within a row is left at that row's close. */
  #keepWindow({ closeMs }: Row): void {
    const { desk, originMs } = this.#parts;
    this.closingMs = closeMs - 1;
    desk.window?.onPrice((this.closingMs - originMs) * 1e6, this.#ticks.close);
    this.closingMs = undefined;
  }

  /** Names the prices and the time within which the venue need not see the next rows. */
  #fallAsleep(): void {
    const { bars, desk, books, lane, staysAwake } = this.#parts;
    const band = this.#band;
    if (staysAwake || lane.features.isUsed || lane.outbox.length + desk.algorithms.parents.size > 0)
      band.untilNs = -Infinity;
    else fitBand(band, desk.venue.orders);
    if (this.isAlone) keepClearOfLiquidation(band, desk.account);
    const dueMs = Math.min(books.nextChargeMs, bars.settledMs ?? Infinity);
    this.ticker.fallAsleep(band, dueMs, books.extremes.trade !== undefined);
  }

  /** Asks the strategy for the orders that have waited for this close, once. @returns whether there are any */
  callForClose(closeMs: number): boolean {
    const { host, desk, lane } = this.#parts;
    if (this.#calledMs === closeMs || this.isRuined) return false;
    this.#calledMs = closeMs;
    this.ticker.setClock(Math.max(this.ticker.nowMs, closeMs));
    // An exit in this bar may have ended them.
    host.deliverReports();
    host.agent.strategy?.releaseHeld(desk.market, { closeMs, tradedMs: this.#tradedMs });
    return lane.closing.length > 0;
  }

  /** Trades them at the last row's close, with what is left of its volume. `endClose` must follow. */
  tradeAtClose(): void {
    const { desk, books, lane, originMs } = this.#parts;
    const { lastClose, closedMs, volume, rows } = this.ticker;
    const close = this.ticker.ticksOf(lastClose);
    // The new position owes no interest for the rows that the market has slept through.
    if (books.hasCarry && this.#venueRows < rows) books.accrue(closedMs - 1, close);
    this.closingMs = this.#tradedMs;
    const lots = volume === 0 ? 0 : this.#fillableLots(volume, rows);
    const lotsLeft = this.#venueRows === rows ? Math.min(lots, desk.venue.orders.lotsLeft) : lots;
    const prices = { open: close, high: close, low: close, close };
    const openNs = (this.closingMs - originMs) * 1e6;
    const dayEndNs = (lane.terms.calendar.dayOf(this.closingMs).endMs - originMs) * 1e6;
    const arrivals = lane.closing
      .splice(0)
      .map((request) => barOrder(request, request.timeInForce === TimeInForce.DAY ? dayEndNs : Infinity));
    desk.venue.close({ ...prices, openNs, lots: lotsLeft, isAuction: false }, arrivals);
  }

  endClose(): void {
    this.closingMs = undefined;
    this.#parts.desk.venue.orders.sweep();
    this.ticker.wake();
  }

  /** Just before the last row ended. Single trades have no length, so there it is just before the bar did. */
  get #tradedMs(): number {
    return (this.#parts.bars.intervalMs === 0 ? this.#calledMs : this.ticker.closedMs) - 1;
  }

  /** Hands the agent's commands to the desk. */
  flush(): void {
    const { host, lane, originMs } = this.#parts;
    if (lane.outbox.length > 0) host.flush(lane, (lane.terms.calendar.dayOf(this.ticker.nowMs).endMs - originMs) * 1e6);
  }

  adjust(adjustment: Adjustment): void {
    adjustInPlace(this.#forming, adjustment);
  }

  /** The agent has seen only rows that open before this time. */
  get knownMs(): number {
    return this.ticker.nowMs;
  }

  /** The opening price of the row that the venue is trading through; undefined between two rows. */
  get openTicks(): number | undefined {
    return this.#isInRow ? this.#ticks.open : undefined;
  }

  get barEndMs(): number {
    if (!this.isRowABar) return this.#forming.endMs;
    return this.#whole === undefined ? Infinity : this.ticker.closedMs;
  }

  protected trade(ticks: TickBar, volume: number, _taker: number): void {
    const { lane, desk, bars } = this.#parts;
    this.flush();
    if (desk.algorithms.parents.size > 0)
      desk.algorithms.work(desk.nowNs, bars.intervalMs * 1e6, ticks.open, this.lotsOf(volume));
    if (isTraded(ticks, volume)) desk.venue.open(ticks);
    else desk.venue.holdBack();
    if (lane.features.isUsed) lane.features.add(ticks, this.lotsOf(volume));
  }

  /** Starts a new day if it is due. @returns its end, in nanoseconds on the agent's clock */
  protected enterDay(timeMs: number): number {
    const { calendar, desk, originMs } = this.#parts;
    if (timeMs >= this.#dayEndMs) {
      this.#dayEndMs = calendar.dayOf(timeMs).endMs;
      desk.startDay(timeMs);
    }
    return (this.#dayEndMs - originMs) * 1e6;
  }

  protected lotsOf(volume: number): number {
    return Math.round((volume || 0) * this.#lotsPerUnit);
  }

  #inTicks(row: Row): TickBar {
    const ticks = this.#ticks;
    this.#isInRow = true;
    ticks.openNs = this.ticker.nowNs;
    ticks.open = this.ticker.ticksOf(row.open);
    ticks.high = this.ticker.ticksOf(row.high);
    ticks.low = this.ticker.ticksOf(row.low);
    ticks.close = this.ticker.ticksOf(row.close);
    ticks.lots = this.#fillableLots(row.volume, this.ticker.rows + 1);
    return ticks;
  }

  #fillableLots(volume: number, rowNumber: number): number {
    return Math.min(this.lotsMax, this.#lotsOfVolume(volume, rowNumber));
  }

  #lotsOfVolume(volume: number, rowNumber: number): number {
    const { volumeShare, taken } = this.#parts;
    const lots = volume * volumeShare * this.#lotsPerUnit;
    const takenLots = (taken?.qtyIn(rowNumber) ?? 0) * this.#lotsPerUnit;
    return lots > 0 ? Math.max(0, Math.floor(lots - takenLots + 1e-6)) : Infinity;
  }

  /** Tells the other members of a swarm what a fill leaves them of its row's volume. */
  takeVolume(qtyLots: number): void {
    this.#parts.taken?.add(this.ticker.rows + Number(this.#isInRow), qtyLots / this.#lotsPerUnit);
  }

  protected gather(row: Row, _ticks: TickBar): void {
    const bar = this.#forming;
    if (bar.endMs === Infinity) {
      const { gatherMs, lane } = this.#parts;
      const period = gatherMs === 0 ? undefined : lane.terms.periodOf(row.openMs, gatherMs);
      bar.startMs = period === undefined ? row.openMs : period.startMs;
      bar.endMs = period === undefined ? this.ticker.nowMs : period.endMs;
      bar.open = bar.high = bar.low = row.open;
      bar.volume = 0;
    }
    bar.high = Math.max(bar.high, row.high);
    bar.low = Math.min(bar.low, row.low);
    bar.close = row.close;
    bar.volume += row.volume || 0;
  }

  /** Hands the agent its bar, if that has ended by this time. */
  closeIfDue(timeMs: number): void {
    if (timeMs < this.barEndMs) return;
    const bar = this.#whole ?? this.#takeGathered();
    this.#whole = undefined;
    this.#host.onBar(bar, this.#lane);
  }

  /** Tells the agent what has happened in its bar, if that has ended by this time, and keeps the bar back. */
  reportIfDue(timeMs: number): void {
    if (timeMs < this.barEndMs || !this.#host.hasNews) return;
    const bar = this.#whole ?? this.#gathered();
    if (!this.isRowABar) this.ticker.setClock(bar.closeMs);
    this.#host.report([bar]);
  }

  /** The bar that `closeIfDue` would hand over. */
  barDueBy(timeMs: number): Bar | undefined {
    return timeMs < this.barEndMs ? undefined : (this.#whole ?? this.#gathered());
  }

  #takeGathered(): Bar {
    const bar = this.#gathered();
    this.#forming.endMs = Infinity;
    this.ticker.setClock(bar.closeMs);
    return bar;
  }

  #gathered(): Bar {
    const { startMs: openMs, endMs, open, high, low, close, volume } = this.#forming;
    const closeMs = Math.max(this.ticker.nowMs, endMs);
    return { market: this.ticker.market, openMs, closeMs, open, high, low, close, volume };
  }
}

export function isTraded({ high, low }: Pick<TickBar, "high" | "low">, volume: number): boolean {
  return volume !== 0 || high > low;
}
