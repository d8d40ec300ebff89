import { TRADES_MAX } from "../../desk/model/entries/saved-strategy.ts";
import type { ClosedTrade, LoggedTrade, OpenTrade, SavedTrades } from "../../desk/model/entries/saved-strategy.ts";
import type { TradeResult } from "../../desk/model/trade-result.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import type { Adjustment } from "./adjustment.ts";
import { marketSavedAs } from "./plain-numbers.ts";

/** What an open trade learns from a bar. */
export type BarSpan = Pick<Bar, "market" | "openMs" | "closeMs" | "high" | "low">;

/** A change of a position. Money is in the account's currency. */
export interface TradeStep {
  readonly market: Market;
  /** The position afterwards, without what has gone as a fee or as dust. */
  readonly heldQty: number;
  readonly price: number;
  /** What a price of 1 is worth for a quantity of 1. */
  readonly pointValue: number;
  /** In the account's currency. */
  readonly fee: number;
  /** The start of the bar in which it happened. */
  readonly timeMs: number;
  /** For a fill at the close: the end of that bar, whose prices are no part of a trade that the fill opens. */
  readonly heldFromMs?: number;
  readonly orderId: number;
  /** Whether the order has had an earlier fill, with which it was counted among the entries. */
  readonly hasFilledBefore?: boolean;
  readonly tag?: string | undefined;
  /** Why it reduces the position; by default as the last reduction. */
  readonly exitReason?: string | undefined;
  /** Of its fill, if it has one. */
  readonly tradeId?: number;
  /** What 1 of the quote asset is worth, where the host's results are in that and the account is not. */
  readonly rate?: number | undefined;
  /** When that bar has really opened, if the market had been shut since `timeMs`. */
  readonly reopenedMs?: number | undefined;
}

/** The latest closed trades of a market by the host's books, oldest first. */
export type ResultsOf = (market: Market) => readonly TradeResult[];

export const NO_PROFIT_TEXT = "trades: a trade has no profit: read net, which is its result after all costs";

const NO_PROFIT: PropertyDescriptor = {
  get(): never {
    throw new TypeError(NO_PROFIT_TEXT);
  },
};

/** A strategy's trades from flat to flat: the open ones for `holding`, and the last closed ones for `trades`. */
export class TradeLog {
  /** Whether any trade is open. */
  isHolding = false;
  hasChanges = false;
  readonly #open = new Map<Market, OpenTrade>();
  /** The market that was last asked for, and its trade. Each bar asks several times. */
  #askedMarket: Market | undefined;
  #askedTrade: OpenTrade | undefined;
  readonly #closed = new Map<Market, LoggedTrade[]>();
  /** Undefined where nothing is saved. */
  #unsaved: SavedTrades["closed"][number][] | undefined;
  readonly #resultsOf: ResultsOf;

  constructor(resultsOf: ResultsOf) {
    this.#resultsOf = resultsOf;
  }

  restore(saved: SavedTrades | undefined, markets: readonly Market[]): void {
    for (const { trade, ...name } of saved?.open ?? []) {
      const market = marketSavedAs(name, markets);
      if (market !== undefined) this.setOpen(market, { ...trade });
    }
    for (const { trade, ...name } of saved?.closed ?? []) {
      const market = marketSavedAs(name, markets);
      if (market !== undefined) this.#keep(market, trade);
    }
    this.#unsaved = [];
    this.hasChanges = saved === undefined;
  }

  /** All open trades, and those that have closed since the last call. */
  changes(): SavedTrades {
    const open = Array.from(this.#open, ([{ venue, symbol }, trade]) => ({ venue, symbol, trade: { ...trade } }));
    this.hasChanges = false;
    return { open, closed: this.#unsaved?.splice(0) ?? [] };
  }

  openIn(market: Market): OpenTrade | undefined {
    if (market !== this.#askedMarket) {
      this.#askedMarket = market;
      this.#askedTrade = this.#open.get(market);
    }
    return this.#askedTrade;
  }

  /** @param trade undefined once the market is flat */
  setOpen(market: Market, trade: OpenTrade | undefined): void {
    if (trade === undefined) this.#open.delete(market);
    else this.#open.set(market, trade);
    this.#askedMarket = market;
    this.#askedTrade = trade;
    this.isHolding = this.#open.size > 0;
  }

  heldQty(market: Market): number {
    return this.openIn(market)?.qty ?? 0;
  }

  /** Oldest first. */
  last(market: Market, count = TRADES_MAX): ClosedTrade[] {
    const closed = this.#closed.get(market) ?? [];
    const wanted = closed.slice(Math.max(0, closed.length - Math.min(count, TRADES_MAX)));
    const results = wanted.length === 0 ? [] : this.#resultsOf(market);
    // Funding may have been listed since the exit.
    return wanted.map((trade) =>
      refusingProfit(
        withNet(
          trade,
          results.findLast(({ id }) => id === trade.result?.id),
        ),
      ),
    );
  }

  add(step: TradeStep): void {
    const { market, heldQty, price, pointValue, fee, timeMs, orderId } = step;
    const beforeQty = this.heldQty(market);
    if (beforeQty * heldQty < 0) {
      const exitFee = (fee * beforeQty) / (beforeQty - heldQty);
      this.add({ ...step, heldQty: 0, fee: exitFee });
      return this.add({ ...step, fee: fee - exitFee });
    }
    if (beforeQty === heldQty) return;
    const trade = this.openIn(market) ?? openedBy(step);
    const tradedQty = heldQty - beforeQty;
    if (Math.abs(heldQty) > Math.abs(beforeQty)) {
      trade.entryPrice += ((price - trade.entryPrice) * tradedQty) / heldQty;
      if (orderId !== trade.orderId && step.hasFilledBefore !== true) trade.entries++;
      trade.orderId = orderId;
    } else {
      trade.profit += tradedQty * (trade.entryPrice - price) * pointValue;
      trade.exitReason = step.exitReason ?? trade.exitReason;
    }
    trade.profit -= fee;
    if (step.rate !== undefined) addForeign(trade, 0 - tradedQty * price * pointValue - fee, step.rate);
    trade.qty = heldQty;
    this.hasChanges = true;
    this.setOpen(market, heldQty === 0 ? undefined : trade);
    if (heldQty !== 0) return;
    const { profit, exitReason, tag, foreign } = trade;
    const { reopenedMs = -Infinity, rate } = step;
    const side = beforeQty > 0 ? "long" : "short";
    const entryMs = trade.barsHeld === 0 ? Math.max(trade.entryMs, reopenedMs) : trade.entryMs;
    const result = this.#resultClosedBy(market, String(step.tradeId));
    this.#keep(market, {
      side,
      entryMs,
      exitMs: Math.max(entryMs, timeMs, reopenedMs),
      profit,
      exitReason,
      tag,
      ...(result && { result }),
      ...(foreign && rate !== undefined && { foreign: { rate, gain: foreign.worth - rate * foreign.received } }),
    });
  }

  /** @param count of the bars that it spans */
  onBar(bar: BarSpan, count = 1): void {
    const trade = this.openIn(bar.market);
    if (trade === undefined || bar.closeMs <= trade.seenMs) return;
    addBar(trade, bar);
    trade.barsHeld += count - 1;
    this.hasChanges = true;
  }

  /** The open trade as it will be once the log has had this bar. */
  openAfter(bar: Bar): OpenTrade | undefined {
    const trade = this.openIn(bar.market);
    if (trade === undefined || bar.closeMs <= trade.seenMs) return trade;
    const coming = { ...trade };
    addBar(coming, bar);
    return coming;
  }

  /** @param heldQty the position in the new terms @param timeMs the start of the bar with which they begin */
  adjust(market: Market, { factor, shift, split }: Adjustment, heldQty: number, timeMs: number): void {
    const trade = this.openIn(market);
    if (trade === undefined) return;
    if (heldQty === 0) this.#keepPaidOut(market, trade, timeMs);
    trade.qty = heldQty;
    trade.entryPrice = trade.entryPrice / split + shift;
    trade.bestPrice = trade.bestPrice * factor + shift;
    if (heldQty === 0) this.setOpen(market, undefined);
  }

  /** A reverse split has left less than a lot, which was paid out in cash without a fill. */
  #keepPaidOut(market: Market, { qty, entryMs, tag }: OpenTrade, exitMs: number): void {
    const result = this.#resultClosedBy(market, "");
    if (result?.net === undefined) return;
    const profit = result.net + result.funding - result.dividends;
    this.#keep(market, { side: qty > 0 ? "long" : "short", entryMs, exitMs, profit, exitReason: "split", tag, result });
  }

  /** The host may have booked further trades by now. One that has ended without a fill is its latest. */
  #resultClosedBy(market: Market, tradeId: string): TradeResult | undefined {
    const results = this.#resultsOf(market);
    const lastId = this.#closed.get(market)?.at(-1)?.result?.id ?? -Infinity;
    const unseen = results.slice(results.findLastIndex(({ id }) => id <= lastId) + 1);
    // Some exchanges give fills no numbers, and the books may hold trades that an earlier release has logged without theirs.
    const fitting = unseen.filter(({ closedBy }) => closedBy === tradeId);
    return fitting.at(lastId === -Infinity ? -1 : 0) ?? unseen.at(-1);
  }

  #keep(market: Market, trade: LoggedTrade): void {
    const closed = this.#closed.get(market) ?? [];
    this.#closed.set(market, closed);
    if (closed.push(trade) > 2 * TRADES_MAX) closed.splice(0, TRADES_MAX);
    this.#unsaved?.push({ venue: market.venue, symbol: market.symbol, trade });
  }
}

/** @param latest the host's record of it, if it still has one */
function withNet({ result, foreign, profit, ...trade }: LoggedTrade, latest = result): ClosedTrade {
  const { net, funding = 0, dividends = 0 } = latest ?? {};
  if (net === undefined) return { ...trade, net: profit - funding, funding, dividends };
  if (foreign === undefined) return { ...trade, net, funding, dividends };
  return { ...trade, net: foreign.rate * (net + funding) + foreign.gain - funding, funding, dividends };
}

/** A trade's `profit` would be undefined, and so never below 0. The getter is not enumerable, so copies and JSON skip it. */
function refusingProfit(trade: ClosedTrade): ClosedTrade {
  return Object.defineProperty(trade, "profit", NO_PROFIT);
}

/** @param worth what a fill has brought in, in the account's currency */
function addForeign(trade: OpenTrade, worth: number, rate: number): void {
  const before = trade.foreign ?? { received: 0, worth: 0 };
  trade.foreign = { received: before.received + worth / rate, worth: before.worth + worth };
}

function addBar(trade: OpenTrade, { openMs, closeMs, high, low }: BarSpan): void {
  // After a night or a weekend, the bar of the entry opens later than the last one closed.
  if (trade.barsHeld++ === 0) trade.entryMs = Math.max(trade.entryMs, openMs);
  trade.bestPrice = trade.qty > 0 ? Math.max(trade.bestPrice, high) : Math.min(trade.bestPrice, low);
  trade.seenMs = closeMs;
}

function openedBy({ price, timeMs, heldFromMs = timeMs, orderId, tag }: TradeStep): OpenTrade {
  return {
    qty: 0,
    entryPrice: price,
    bestPrice: price,
    entryMs: heldFromMs,
    seenMs: heldFromMs,
    barsHeld: 0,
    entries: 1,
    orderId,
    profit: 0,
    exitReason: "outside",
    tag,
  };
}
