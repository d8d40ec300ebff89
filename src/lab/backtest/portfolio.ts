import { numberOnGrid, powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { Ticks } from "../../core/units.ts";
import type { TrackRecorder } from "../../runs/performance/track-recorder.ts";
import { intervalText, timeText } from "../data/bar-time.ts";
import type { Bars } from "../data/bar-types.ts";
import { type BarDesk, TRIM_MAX } from "./bar-desk.ts";
import type { Asking } from "./bar-mail.ts";
import type { OpenMarket } from "./layers/open-market.ts";
import type { Playback } from "./play.ts";
import { BarCursor } from "./play.ts";
import type { BacktestSettings } from "./settings.ts";
import { priceOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import { cutToFit } from "../../agents/strategy/targets.ts";
import type { Lane } from "./bar-port.ts";

/** The benchmark of several instruments: the same money in each from its first bar on, as an index from this level. */
export const BASKET = { name: "equal weights", start: 100 } as const;

/** One instrument of a backtest, with its agent. */
export interface Sleeve extends OpenMarket {
  readonly bars: Bars;
  readonly desk: BarDesk;
  readonly lane: Lane;
}

interface Holding extends Sleeve {
  readonly cursor: BarCursor;
  markTicks: Ticks;
  firstTicks: Ticks;
  /** In money, at the mark. */
  profit: number;
  exposure: number;
}

/** Several instruments on one margin account. All open before any moves, so none trades on another's future. */
export class Portfolio {
  /** The instruments that were held when their data ended. */
  readonly delisted: string[] = [];
  readonly #holdings: readonly Holding[];
  readonly #settings: BacktestSettings;
  readonly #playback: Playback;
  readonly #due: Holding[] = [];
  #profit = 0;
  #exposure = 0;
  #closeMs = -Infinity;
  #isOver = false;

  /** @throws {UserError} if the instruments cannot share an account and a clock */
  constructor(sleeves: readonly Sleeve[], settings: BacktestSettings, playback: Playback) {
    const kinds = sleeves.map(
      ({ bars, desk }) =>
        `${bars.kind === "candles" ? intervalText(bars.intervalMs) : "trades"} in ${desk.market.instrument.quote}`,
    );
    if (new Set(kinds).size > 1 || sleeves[0].bars.kind !== "candles") {
      const found = sleeves.map(({ bars }, at) => `${bars.symbol} (${kinds[at]})`).join(", ");
      throw new UserError(`--data: expected candles of one interval and one currency, found ${found}`);
    }
    for (const { desk } of sleeves) desk.venue.holdsPurchases = settings.legacyBars !== true;
    this.#holdings = sleeves.map((sleeve) => ({
      ...sleeve,
      cursor: new BarCursor(sleeve.bars, playback.fromMs),
      markTicks: 0,
      firstTicks: 0,
      profit: 0,
      exposure: 0,
    }));
    this.#settings = settings;
    this.#playback = playback;
  }

  /** The last price of an instrument; NaN before its first. */
  priceOf(symbol: string): number {
    for (const { bars, markTicks, desk } of this.#holdings)
      if (bars.symbol === symbol && markTicks > 0) return numberOnGrid(markTicks, desk.market.instrument.tick);
    return NaN;
  }

  *play(recorder: TrackRecorder): Asking<void> {
    while (this.nextMs < Infinity) yield* this.step(recorder);
  }

  /** When the next bars open; Infinity at the end. */
  get nextMs(): number {
    let openMs = Infinity;
    if (!this.#isOver) for (const { cursor } of this.#holdings) openMs = Math.min(openMs, cursor.openMs);
    return openMs;
  }

  /** In the order of the sleeves. */
  get cursors(): readonly BarCursor[] {
    return this.#holdings.map(({ cursor }) => cursor);
  }

  /** Plays the bars that open next. */
  *step(recorder: TrackRecorder): Asking<void> {
    const { mail, originMs, toMs, onProgress } = this.#playback;
    const [holdings, openMs] = [this.#holdings, this.nextMs];
    const [{ bars, host, loop: first }] = holdings;
    // A day or a month may end early, but a series that is shifted against the others would show them the future.
    if (openMs < this.#closeMs && this.#due.every(({ cursor }) => cursor.openMs > openMs))
      throw new UserError(
        `--data: expected candles that open together, found one at ${timeText(openMs)}, inside one of ${this.#due[0].bars.symbol}`,
      );
    if (host.port.lanes.length > 1) this.#closeBars(Math.min(openMs, toMs));
    for (const { loop } of holdings) loop.advanceTo(Math.min(openMs, toMs));
    if (!mail.isEmpty && openMs <= toMs) yield* mail.deliver((openMs + bars.intervalMs - originMs) * 1e6);
    this.#isOver = openMs >= toMs;
    if (this.#isOver) return;
    this.#trade(openMs);
    const closeMs = (this.#closeMs = this.#close());
    const equity = this.#settings.cash + this.#profit;
    const growth = holdings.reduce((sum, { markTicks, firstTicks }) => sum + (markTicks / firstTicks || 1), 0);
    const leadPrice = this.priceOf(bars.symbol);
    const benchmark = this.#settings.legacyBars === true ? leadPrice : (BASKET.start * growth) / holdings.length;
    recorder.mark(closeMs, first.isRuined ? Math.min(0, equity) : equity, benchmark, leadPrice);
    this.#closeBars(closeMs);
    if ((first.rows & 255) === 0) onProgress?.(first.rows / bars.count, closeMs);
  }

  #closeBars(timeMs: number): void {
    for (const { loop } of this.#holdings) loop.closeIfDue(timeMs);
    this.#holdings[0].host.closeTogether();
  }

  #trade(openMs: number): void {
    const due = this.#due;
    due.length = 0;
    if (this.#settings.legacyBars !== true)
      for (const each of this.#holdings) if (each.cursor.openMs === Infinity) this.#delist(each);
    // Open positions go first: an order that turns one around frees cash too.
    for (const each of this.#holdings) if (each.cursor.openMs === openMs && each.exposure > 0) due.push(each);
    for (const each of this.#holdings) if (each.cursor.openMs === openMs && each.exposure === 0) due.push(each);
    for (const each of due) this.#mark(each, each.cursor.chunk.open[each.cursor.row]);
    for (const each of due) this.#run(each, "open");
    this.#buy();
    for (const each of due) this.#run(each, "finish");
  }

  /** Its data has ended while that of others goes on: the position is closed at the last price, without a fee. */
  #delist(holding: Holding): void {
    const { bars, desk, host, lane } = holding;
    if (desk.account.lots !== 0) this.delisted.push(bars.symbol);
    host.flush(lane, Infinity);
    desk.venue.orders.liquidate(holding.markTicks, "delisting");
    desk.cancelAll();
    desk.venue.orders.sweep();
    this.#value(holding);
  }

  /** All sales of the opening are done. Targets share what cash there is. */
  #buy(): void {
    const buyers = this.#due.filter(({ desk }) => desk.venue.held.length > 0);
    if (buyers.length === 0) return;
    const { cash, leverage, fee, slippage } = this.#settings;
    const targets = buyers.flatMap(({ desk, markTicks }) => {
      const price = priceOf(desk.market, markTicks + Math.ceil(markTicks * slippage));
      const lotCost = price * qtyOf(desk.market, 1) * (1 + fee * leverage);
      return desk.venue.held
        .filter(({ request, state }) => request.isTarget === true && request.reduceOnly !== true && state === "new")
        .map((order) => ({ desk, order, lots: order.leavesLots, lotCost }));
    });
    const power = (cash + this.#profit) * leverage;
    const room = Math.max(0, power - this.#exposure);
    const lots = cutToFit(targets, room);
    const isTrim = targets.reduce((sum, each) => sum + each.lots * each.lotCost, 0) - room <= TRIM_MAX * power;
    for (const [at, { desk, order }] of targets.entries()) desk.cut(order, lots[at], isTrim);
    for (const each of buyers) {
      this.#share(each);
      each.desk.venue.release();
      this.#value(each);
    }
  }

  #run(holding: Holding, phase: "open" | "finish"): void {
    this.#share(holding);
    holding.loop[phase](holding.cursor.chunk, holding.cursor.row);
    this.#value(holding);
    if (holding.loop.isRuined) this.#liquidate();
  }

  /** @returns the time */
  #close(): number {
    let closeMs = Infinity;
    for (const each of this.#due) {
      this.#mark(each, each.cursor.chunk.close[each.cursor.row]);
      each.cursor.next();
      closeMs = Math.min(closeMs, each.loop.nowMs);
    }
    // Summed anew, so that rounding errors do not pile up.
    this.#profit = this.#exposure = 0;
    for (const { profit, exposure } of this.#holdings) {
      this.#profit += profit;
      this.#exposure += exposure;
    }
    if (this.#settings.cash + this.#profit <= this.#settings.maintenance * this.#exposure) this.#liquidate();
    for (const each of this.#holdings) {
      this.#share(each);
      if (each.markTicks > 0) each.desk.mark(each.markTicks);
    }
    return closeMs;
  }

  #liquidate(): void {
    this.#isOver = true;
    for (const each of this.#holdings) {
      each.loop.isRuined = true;
      this.#share(each);
      if (each.desk.account.lots !== 0) each.desk.venue.orders.liquidate(each.markTicks);
      this.#value(each);
    }
  }

  #mark(holding: Holding, price: number): void {
    holding.markTicks = Math.round(price * stepsPerUnit(holding.desk.market.instrument.tick));
    holding.firstTicks ||= holding.markTicks;
    this.#value(holding);
  }

  #value(holding: Holding): void {
    const { account, market } = holding.desk;
    const unitsPerMoney = powerOfTen(market.instrument.quoteDecimals);
    const value = account.valueAt(holding.markTicks);
    const profit = (account.cashUnits + value - account.terms.cashUnits) / unitsPerMoney;
    const exposure = Math.abs(value) / unitsPerMoney;
    this.#profit += profit - holding.profit;
    this.#exposure += exposure - holding.exposure;
    holding.profit = profit;
    holding.exposure = exposure;
    holding.desk.risk.share(holding.markTicks);
  }

  /** Tells an instrument's account about the others, in its own unit. */
  #share({ desk: { account, market }, profit, exposure }: Holding): void {
    const unitsPerMoney = powerOfTen(market.instrument.quoteDecimals);
    account.otherProfitUnits = Math.round((this.#profit - profit) * unitsPerMoney);
    account.otherExposureUnits = Math.round((this.#exposure - exposure) * unitsPerMoney);
  }
}
