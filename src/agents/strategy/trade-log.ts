import { TRADES_MAX } from "../../desk/model/entries/saved-strategy.ts";
import type { ClosedTrade, OpenTrade, SavedTrades } from "../../desk/model/entries/saved-strategy.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import type { Adjustment } from "./adjustment.ts";
import { marketSavedAs } from "./plain-numbers.ts";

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
}

/** A strategy's trades from flat to flat: the open ones for `holding`, and the last closed ones for `trades`. */
export class TradeLog {
  /** Whether any trade is open. */
  isHolding = false;
  hasChanges = false;
  readonly #open = new Map<Market, OpenTrade>();
  /** The market that was last asked for, and its trade. Each bar asks several times. */
  #askedMarket: Market | undefined;
  #askedTrade: OpenTrade | undefined;
  readonly #closed = new Map<Market, ClosedTrade[]>();
  /** Undefined where nothing is saved. */
  #unsaved: SavedTrades["closed"][number][] | undefined;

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
    return closed
      .slice(Math.max(0, closed.length - Math.min(count, TRADES_MAX)))
      .map((trade) => Object.assign({}, trade));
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
    trade.qty = heldQty;
    this.hasChanges = true;
    this.setOpen(market, heldQty === 0 ? undefined : trade);
    if (heldQty !== 0) return;
    const { entryMs, profit, exitReason, tag } = trade;
    const side = beforeQty > 0 ? "long" : "short";
    this.#keep(market, { side, entryMs, exitMs: Math.max(entryMs, timeMs), profit, exitReason, tag });
  }

  onBar(bar: Bar): void {
    const trade = this.openIn(bar.market);
    if (trade === undefined || bar.closeMs <= trade.seenMs) return;
    addBar(trade, bar);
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

  /** @param heldQty the position in the new terms */
  adjust(market: Market, { factor, shift, split }: Adjustment, heldQty: number): void {
    const trade = this.openIn(market);
    if (trade === undefined) return;
    trade.qty = heldQty;
    trade.entryPrice = trade.entryPrice / split + shift;
    trade.bestPrice = trade.bestPrice * factor + shift;
    if (heldQty === 0) this.setOpen(market, undefined);
  }

  #keep(market: Market, trade: ClosedTrade): void {
    const closed = this.#closed.get(market) ?? [];
    this.#closed.set(market, closed);
    if (closed.push(trade) > 2 * TRADES_MAX) closed.splice(0, TRADES_MAX);
    this.#unsaved?.push({ venue: market.venue, symbol: market.symbol, trade });
  }
}

function addBar(trade: OpenTrade, { openMs, closeMs, high, low }: Bar): void {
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
