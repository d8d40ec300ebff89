import type { Bar } from "../../../agents/bar.ts";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { followsRules, Rules } from "../../../core/rules.ts";
import type { WeightSeries } from "../../../runs/performance/track-record.ts";
import { onlyReduces } from "../../../venues/bars/bar-order.ts";
import type { Asking } from "../bar-mail.ts";
import { lastingToTheEnd } from "../instruments/account-days.ts";
import { isMemberAt, type MarketTerms } from "../instruments/market-terms.ts";
import type { Sleeve } from "../sleeve.ts";
import type { Stage } from "../stage.ts";
import { tradeAtClose } from "./closing-trades.ts";
import { applyActions } from "./corporate-actions.ts";
import { Holding } from "./holding.ts";
import { SharedAccount } from "./shared-account.ts";

/** A market that has been shut for longer than a long weekend holds no purchase up. */
const SALE_MS_MAX = 5 * DAY_MS;
/** A full series of weights drops every other row. */
const WEIGHT_ROWS_MAX = 512;

/**
 * Instruments on one margin account. Openings and closes happen in the order of their times, and all that open together do
 * so before any moves, so none trades on another's future.
 */
export class Portfolio {
  readonly holdings: readonly Holding[];
  /** When the next rows open; Infinity at the end. */
  nextMs = Infinity;
  readonly #stage: Stage;
  readonly #account: SharedAccount;
  readonly #foreign: readonly Holding[];
  /** Of the shortest rows. */
  readonly #rowMs: number;
  readonly #endMs: number;
  /** The markets whose data reaches the last day, although others close later on it. */
  readonly #lasting: ReadonlySet<MarketTerms>;
  /** The rows that are open, in the order in which they trade. */
  #opened: Holding[] = [];
  #weights: { readonly timeMs: number; readonly row: number[] }[] = [];
  #closesPerWeight = 1;
  #closes = 0;
  #closedMs = NaN;
  /** At that close. */
  #benchmarkPrice = NaN;
  #leadPrice = NaN;
  #openedMs = NaN;
  #nextCloseMs = Infinity;
  #isOver = false;

  constructor(sleeves: readonly Sleeve[], stage: Stage) {
    for (const { desk } of sleeves) desk.venue.holdsPurchases = stage.settings.legacyBars !== true;
    for (const { host } of sleeves) host.onClosing = (bars) => this.#tradeAtClose(bars);
    this.holdings = sleeves.map((sleeve) => new Holding(sleeve, stage.fromMs));
    this.#stage = stage;
    const markets = followsRules(stage.settings.rules, Rules.tradingDays) ? sleeves.map(({ terms }) => terms) : [];
    this.#lasting = lastingToTheEnd(markets);
    this.#account = new SharedAccount(stage.settings);
    this.#foreign = this.holdings.filter(({ sleeve }) => sleeve.rate !== undefined);
    this.#rowMs = Math.min(...sleeves.map(({ terms }) => terms.bars.intervalMs));
    this.#endMs = Math.max(...sleeves.map(({ terms }) => terms.bars.lastMs + terms.bars.intervalMs));
    this.#findNext();
  }

  get weights(): WeightSeries {
    if (this.#weights.at(-1)?.timeMs !== this.#closedMs && this.#closes > 0) this.#weigh();
    return {
      symbols: this.holdings.map(({ sleeve }) => sleeve.desk.market.symbol),
      timeMs: this.#weights.map(({ timeMs }) => timeMs),
      rows: this.#weights.map(({ row }) => row),
    };
  }

  /** The record has started anew, after a warm-up. */
  onStart(): void {
    const { interest, recorder } = this.#stage;
    if (interest !== undefined) this.#account.payInterest(interest, recorder.markedMs, this.holdings);
    this.#account.recount(this.holdings);
    this.#weights = [];
    this.#closesPerWeight = 1;
    this.#closes = 1;
    this.#weigh();
  }

  *play(): Asking<void> {
    while (this.nextMs < Infinity) yield* this.step();
  }

  /** Opens the next rows, and closes all that end before any other opens. */
  *step(): Asking<void> {
    const { mail, originMs, toMs } = this.#stage;
    const openMs = this.nextMs;
    this.#advanceTo(Math.min(openMs, toMs));
    if (!mail.isEmpty && openMs <= toMs) yield* mail.deliver((openMs + this.#rowMs - originMs) * 1e6);
    if (openMs < toMs) {
      this.#open(openMs);
      for (this.#findNext(); this.#nextCloseMs < Infinity && this.#nextCloseMs <= this.nextMs; this.#findNext()) {
        this.#close(this.#nextCloseMs);
        if (this.#isOver || this.#closedMs >= toMs) break;
      }
      this.#findNext();
    }
    if (this.#isOver || openMs >= toMs) this.nextMs = Infinity;
  }

  #findNext(): void {
    let [openMs, closeMs] = [Infinity, Infinity];
    for (const each of this.holdings) {
      if (each.closeMs < closeMs) closeMs = each.closeMs;
      else if (each.closeMs === Infinity && each.cursor.openMs < openMs) openMs = each.cursor.openMs;
    }
    this.nextMs = this.#isOver ? Infinity : openMs;
    this.#nextCloseMs = closeMs;
  }

  #advanceTo(timeMs: number): void {
    if (this.#stage.barMs > this.#rowMs || this.#stage.settings.legacyInstruments) this.#closeBars(timeMs);
    // Otherwise a market's clock matters only once something happens in it.
    if (this.#isWatched || !this.#stage.mail.isEmpty)
      for (const { loop, closeMs } of this.holdings) if (closeMs === Infinity) loop.advanceTo(timeMs);
  }

  /** Whether every market must be told of every day and close. */
  get #isWatched(): boolean {
    return this.holdings[0].sleeve.desk.isWatched || this.#stage.settings.legacyInstruments;
  }

  /** Hands the agents their bars that have ended by a time, those of one end together. */
  #closeBars(timeMs: number): void {
    const { holdings } = this;
    for (;;) {
      let endMs = Infinity;
      for (const { loop, closeMs } of holdings)
        if (closeMs === Infinity && loop.barEndMs < endMs) endMs = loop.barEndMs;
      if (endMs > timeMs) return;
      if (this.#stage.settings.legacyInstruments) endMs = timeMs;
      for (const { loop, closeMs } of holdings) if (closeMs === Infinity) loop.closeIfDue(endMs);
      holdings[0].sleeve.host.closeTogether();
      if (endMs === timeMs) return;
    }
  }

  #open(openMs: number): void {
    const account = this.#account;
    const { settings, benchmark } = this.#stage;
    this.#openedMs = openMs;
    // Open positions go first: an order that turns one around frees cash too.
    const [due, flat]: Holding[][] = [[], []];
    for (const each of this.holdings) {
      if (each.cursor.openMs === openMs) (each.isFlat ? flat : due).push(each);
      else if (each.cursor.openMs === Infinity && settings.legacyBars !== true) this.#end(each);
    }
    for (const each of flat) due.push(each);
    setCloses(due);
    this.#convert(openMs, "open");
    benchmark?.onOpen(openMs);
    for (const each of due) {
      if (each.hasEvents) applyActions(each, openMs);
      each.lane.isInRow = true;
      account.mark(each, each.cursor.chunk.open[each.cursor.row]);
      this.#opened.push(each);
    }
    const buyers: Holding[] = [];
    for (const each of due) {
      each.isQuiet = !settings.legacyInstruments && each.loop.isQuietAt(openMs) && account.survives(each);
      if (each.isQuiet) continue;
      const { terms, desk, loop } = each.sleeve;
      account.share(each);
      if (terms.membership !== undefined) desk.setMember(isMemberAt(terms, openMs), each.markTicks);
      loop.open(each.cursor.chunk, each.cursor.row);
      this.#afterTrading(each);
      if (desk.venue.isHolding) buyers.push(each);
    }
    if (buyers.length > 0)
      account.buy(buyers, () =>
        this.holdings.some(({ lane }) => lane.closedMs > openMs - SALE_MS_MAX && lane.isSelling),
      );
  }

  #close(closeMs: number): void {
    const [account, { holdings }] = [this.#account, this];
    const { settings, benchmark, interest, startMs, onProgress } = this.#stage;
    const due = this.#opened.filter((each) => each.closeMs === closeMs);
    this.#opened = due.length === this.#opened.length ? [] : this.#opened.filter((each) => each.closeMs !== closeMs);
    for (const each of due) {
      if (each.isQuiet) continue;
      account.share(each);
      each.loop.finish(each.cursor.chunk, each.cursor.row, settings.legacyInstruments ? Infinity : closeMs);
      this.#afterTrading(each);
    }
    this.#convert(closeMs, "close");
    for (const each of due) {
      const { cursor, lane } = each;
      if (each.isQuiet && !each.isFlat)
        each.sleeve.books.extremes.leaveRow(cursor.chunk, cursor.row, each.sleeve.books.pointValue);
      if (each.isQuiet) each.loop.pass(cursor.chunk, cursor.row, closeMs);
      lane.closedMs = closeMs;
      lane.isInRow = false;
      account.mark(each, lane.lastClose);
      if (!settings.legacyInstruments) lane.desk.risk.onClose(each.markTicks, lane.desk.nowNs);
      cursor.next();
      each.closeMs = Infinity;
    }
    if (interest !== undefined) account.payInterest(interest, closeMs, holdings);
    account.recount(holdings);
    if (account.isBelowMargin) this.#callMargin();
    for (const each of this.#isWatched ? holdings : []) {
      account.share(each);
      const { desk } = each.sleeve;
      if (each.hasPrice && settings.legacyInstruments) desk.risk.onClose(each.markTicks, desk.nowNs);
      if (each.hasPrice) desk.mark(each.markTicks);
    }

    this.#closedMs = closeMs;
    this.#leadPrice = holdings[0].price;
    this.#benchmarkPrice = benchmark?.at(closeMs) ?? this.#leadPrice;
    this.#mark();
    if (this.#closes++ % this.#closesPerWeight === 0) this.#weigh();
    this.#closeBars(closeMs);
    if ((this.#closes & 63) === 0) onProgress?.((closeMs - startMs) / (this.#endMs - startMs), closeMs);
  }

  #mark(): void {
    const { equity } = this.#account;
    const recorded = this.#isOver ? Math.min(0, equity) : equity;
    this.#stage.recorder.mark(this.#closedMs, recorded, this.#benchmarkPrice, this.#leadPrice);
  }

  /** One agent is about to get these bars. Agents that are still to get theirs share the cash, so they trade now too. */
  #tradeAtClose(bars: readonly Bar[]): void {
    const { holdings } = this;
    const account = this.#account;
    const { interest, recorder } = this.#stage;
    const [{ closeMs }] = bars;
    const closed = new Set(bars.map(({ market }) => market));
    const due = holdings.filter(
      (each) => closed.has(each.sleeve.desk.market) || (each.closeMs === Infinity && each.loop.barEndMs <= closeMs),
    );
    if (!tradeAtClose(due, account, { closeMs, afterTrading: (each) => this.#afterTrading(each) })) return;

    if (interest !== undefined) account.payInterest(interest, this.#closedMs, holdings);
    account.recount(holdings);
    recorder.retractMark();
    this.#mark();
    if (this.#weights.at(-1)?.timeMs !== this.#closedMs) return;
    this.#weights.pop();
    this.#weigh();
  }

  #afterTrading(holding: Holding): void {
    this.#account.value(holding);
    if (holding.loop.isRuined) this.#liquidate();
  }

  /** An instrument needs its rate only while it trades or is held. */
  #convert(timeMs: number, phase: "open" | "close"): void {
    for (const each of this.#foreign) {
      if (each.closeMs === Infinity && each.account.lots === 0) continue;
      each.rate = each.sleeve.rate?.(timeMs, phase) ?? 1;
      this.#account.value(each);
    }
  }

  /** Its data has ended while that of others goes on. Unless only the period has, the position is closed at the last price. */
  #end(holding: Holding): void {
    const { terms, desk, host, lane } = holding.sleeve;
    const { orders } = desk.venue;
    if (terms.survey.lastMs > terms.bars.lastMs || this.#lasting.has(terms)) return;
    // No close is to come, so the orders that wait for one end with the others.
    host.agent.strategy?.releaseHeld(desk.market, { closeMs: this.#openedMs, tradedMs: Infinity });
    for (const request of lane.closing.splice(0)) lane.outbox.push({ kind: "submit", request });
    if (holding.account.lots === 0 && lane.outbox.length + orders.all.length + desk.algorithms.parents.size === 0)
      return;
    holding.loop.advanceTo(this.#openedMs);
    host.flush(lane, Infinity);
    for (const order of orders.all) if (order.state !== "done" && !onlyReduces(order)) desk.note("ended");
    orders.closeOut(holding.markTicks, terms.kind === "future" ? "expiry" : "delisting");
    desk.cancelAll();
    orders.sweep();
    this.#account.value(holding);
  }

  /** A broker closes positions until the rest is covered, the worst loser first. */
  #callMargin(): void {
    const account = this.#account;
    const gainOf = (each: Holding): number => each.value - (each.account.costUnits * each.rate) / each.unitsPerMoney;
    const held = this.holdings.filter((each) => each.account.lots !== 0 && each.account.terms.hasMarginCalls);
    for (const each of held.sort((a, b) => gainOf(a) - gainOf(b))) {
      if (account.isBelowMargin) this.#closeOut(each);
      account.value(each);
    }
    if (account.isBelowMargin) this.#liquidate();
  }

  #liquidate(): void {
    this.#isOver = true;
    for (const each of this.holdings) {
      each.loop.isRuined = true;
      this.#account.share(each);
      if (each.account.lots !== 0) this.#closeOut(each);
      this.#account.value(each);
    }
  }

  #closeOut({ loop, sleeve, markTicks }: Holding): void {
    if (loop.nowMs < this.#openedMs) loop.advanceTo(this.#openedMs);
    sleeve.desk.venue.orders.liquidate(markTicks);
  }

  #weigh(): void {
    const { equity } = this.#account;
    const row = this.holdings.map(({ value }) => (equity > 0 ? Math.round((1e6 * value) / equity) / 1e6 + 0 : 0));
    if (this.#weights.push({ timeMs: this.#closedMs, row }) <= WEIGHT_ROWS_MAX) return;
    this.#weights = this.#weights.filter((_, at) => at % 2 === 0);
    this.#closesPerWeight *= 2;
  }
}

/** Rows of one length that open together close together: a short day or month shows only in a series that has a next row. */
function setCloses(due: readonly Holding[]): void {
  for (const first of due) {
    if (first.closeMs < Infinity) continue;
    const { intervalMs } = first.cursor;
    let closeMs = Infinity;
    for (const { cursor } of due) if (cursor.intervalMs === intervalMs) closeMs = Math.min(closeMs, cursor.closeMs);
    for (const each of due) if (each.cursor.intervalMs === intervalMs) each.closeMs = closeMs;
  }
}
