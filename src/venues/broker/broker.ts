import { DeltaWord } from "../../model/book-delta.ts";
import { sideOf } from "../../model/order-flags.ts";
import { Reason } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { ReportWord, TradeWord } from "../../model/report.ts";
import { Side } from "../../model/side.ts";
import type { VenueActor } from "../simulated/venue-actor.ts";
import type { Amount } from "./amount.ts";
import { refuse } from "./api-error.ts";
import type { Product } from "./broker-market.ts";
import { BrokerMarket } from "./broker-market.ts";
import type { ClientFill, ClientOrder, EndStatus, Match } from "./client-order.ts";
import type { Params } from "./params.ts";
import { VenueLink } from "./venue-link.ts";

/** The market's calendar. */
export interface MarketClock {
  /** Unix time in milliseconds. */
  readonly now: number;
  /** Market time per real time. */
  readonly pace: number;
}

export interface BrokerTerms {
  readonly makerBps: number;
  readonly takerBps: number;
  readonly minNotional: string;
  readonly madeUpPast?: boolean | undefined;
  /** Of a new account, by asset. */
  readonly balances: Readonly<Record<string, string>>;
}

export interface BrokerSite {
  readonly actor: VenueActor;
  readonly house: number;
  readonly clock: MarketClock;
}

/** Receives an account's user data events. */
export type UserListener = (event: object) => void;

/** One step in an order's life, in the words of Binance's spot reports. */
export interface OrderChange<Order = ClientOrder> {
  readonly order: Order;
  readonly execution: string;
  readonly fill?: ClientFill<Order> | undefined;
}

/** Follows clients' orders through a simulated venue. A subclass adds the accounts and rules of a product. */
export abstract class Broker<Order extends ClientOrder = ClientOrder> {
  readonly actor: VenueActor;
  readonly link: VenueLink;
  readonly clock: MarketClock;
  readonly terms: BrokerTerms;
  readonly markets: readonly BrokerMarket[];
  readonly makerRate: Amount;
  readonly takerRate: Amount;
  /** Hears of all accounts' orders. The venue is in the middle of a command then. */
  watcher: { onChange(change: OrderChange<Order>): void } | undefined;
  /** The order that the book is executing. */
  protected taker: Order | undefined;
  readonly #bySymbol: ReadonlyMap<string, BrokerMarket>;
  readonly #working = new Map<number, Order>();
  readonly #deferred: (() => void)[] = [];
  #orders = 0;
  #clientIds = 0;
  #commands = 0;
  #refusal: number = Reason.none;
  #cancelsAs: EndStatus = "EXPIRED";

  constructor(product: Product, { actor, house, clock }: BrokerSite, terms: BrokerTerms) {
    this.actor = actor;
    this.link = new VenueLink(actor, house);
    this.clock = clock;
    this.terms = terms;
    const { listed, books } = actor.venue;
    this.markets = listed.map((each) => new BrokerMarket(each, books[each.index], { ...terms, product }));
    this.#bySymbol = new Map(this.markets.map((market) => [market.symbol, market]));
    this.makerRate = BigInt(Math.round(terms.makerBps * 10_000));
    this.takerRate = BigInt(Math.round(terms.takerBps * 10_000));
    actor.listeners.add({ happened: (words, doubles, at) => this.#onRecord(words, doubles, at) });
  }

  // The venue is in the middle of a command during these calls: further commands go through `defer`.
  protected abstract onAccepted(order: Order): void;
  protected abstract onFill(order: Order, match: Match): void;
  protected abstract onReplaced(order: Order): void;
  protected abstract onPrevented(order: Order, lots: number): void;
  protected abstract onEnded(order: Order): void;
  protected abstract onPrice(market: BrokerMarket, ticks: number): void;

  get listedMarkets(): readonly BrokerMarket[] {
    return this.markets.filter(({ listing }) => listing !== "delisted");
  }

  findMarket(symbol: string): BrokerMarket | undefined {
    const market = this.#bySymbol.get(symbol);
    return market?.listing === "delisted" ? undefined : market;
  }

  marketOf(params: Params): BrokerMarket {
    const market = this.findMarket(params.text("symbol") ?? "");
    if (market !== undefined) return market;
    const symbol =
      this.markets[0].product === "spot"
        ? params.matching("symbol", /^[A-Z0-9-_.]{1,20}$/)
        : params.text("symbol")?.toUpperCase();
    return this.findMarket(symbol ?? params.missing("symbol")) ?? refuse(-1121, "Invalid symbol.");
  }

  /** The request's symbol, or all if it names none. */
  marketsOf(params: Params): readonly BrokerMarket[] {
    return params.has("symbol") ? [this.marketOf(params)] : this.listedMarkets;
  }

  /** For a request that brings no id. Like Binance's, it has 22 characters. */
  newClientId(): string {
    return `simulated${String(++this.#clientIds).padStart(13, "0")}`;
  }

  identify(order: Order): void {
    order.id = ++this.#orders;
    order.clientId ||= this.newClientId();
    order.time = order.updateTime = this.clock.now;
  }

  /** @returns the venue's reason for refusing the order, or `Reason.none` */
  submit(order: Order): number {
    this.#working.set(order.id, order);
    this.#refusal = Reason.none;
    this.taker = order;
    this.link.submit(order);
    this.taker = undefined;
    if (order.workingTime < 0) this.#working.delete(order.id);
    return this.#refusal;
  }

  /** @returns the venue's reason for refusing the change, or `Reason.none` */
  replace(order: Order, change: Pick<ClientOrder, "ticks" | "lots">): number {
    this.#refusal = Reason.none;
    if (order.workingTime >= 0) this.link.replace(order, change);
    else {
      [order.ticks, order.lots, order.updateTime] = [change.ticks, change.lots, this.clock.now];
      this.onReplaced(order);
    }
    return this.#refusal;
  }

  /** Ends an order if it is open, in the book or not. */
  end(order: Order, status: EndStatus): void {
    if (!order.isOpen) return;
    if (order.workingTime < 0) return this.#close(order, status);
    this.#cancelsAs = status;
    this.link.cancel(order);
    this.#cancelsAs = "EXPIRED";
  }

  fill(order: Order, match: Match): void {
    order.filledLots += match.lots;
    order.filledQuote += order.market.notional(match.ticks, match.lots);
    order.status = order.leavesLots === 0 ? "FILLED" : "PARTIALLY_FILLED";
    order.updateTime = this.clock.now;
    if (!order.isOpen) this.#working.delete(order.id);
    this.onFill(order, match);
  }

  defer(action: () => void): void {
    this.#deferred.push(action);
  }

  /** Runs the deferred actions, and those that they defer in turn. */
  settle(): void {
    if (this.#deferred.length === 0) return;
    for (const action of this.#deferred) action();
    this.#deferred.length = 0;
  }

  #close(order: Order, status: EndStatus): void {
    order.status = status;
    order.updateTime = this.clock.now;
    this.#working.delete(order.id);
    this.onEnded(order);
  }

  #onRecord(words: Int32Array, doubles: Float64Array, at: number): void {
    const kind = words[at];
    if (kind < RecordKind.orderAccepted) this.#commands++;
    else if (kind === RecordKind.trade) this.#onTrade(words, at);
    else if (kind <= RecordKind.requestRejected) this.#onReport(words, at);
    else if (kind >= RecordKind.orderAdded && kind <= RecordKind.phaseEntered)
      this.markets[words[at + DeltaWord.instrument]].sequence = doubles[(at + DeltaWord.sequence) >> 1];
  }

  #onTrade(words: Int32Array, at: number): void {
    const market = this.markets[words[at + TradeWord.instrument]];
    const id = market.tape.nextId();
    const ticks = words[at + TradeWord.priceTicks];
    const lots = words[at + TradeWord.qtyLots];
    const isBuyerMaker = sideOf(words[at + TradeWord.takerFlags]) === Side.sell;
    market.tape.add(
      { id, time: this.clock.now, ticks, lots, isBuyerMaker },
      market.notional(ticks, lots),
      this.#commands,
    );
    const maker = this.#working.get(words[at + TradeWord.makerOrderId]);
    if (maker?.owner === words[at + TradeWord.makerOwner]) this.fill(maker, { id, ticks, lots, isMaker: true });
    const taker = this.#working.get(words[at + TradeWord.takerOrderId]);
    if (taker?.owner === words[at + TradeWord.takerOwner]) this.fill(taker, { id, ticks, lots, isMaker: false });
    this.onPrice(market, ticks);
  }

  #onReport(words: Int32Array, at: number): void {
    const order = this.#working.get(words[at + ReportWord.orderId]);
    if (order?.owner !== words[at + ReportWord.owner]) return;
    const kind = words[at];
    const reason = words[at + ReportWord.reason];
    const lots = words[at + ReportWord.qtyLots];
    const isDone = words[at + ReportWord.leavesLots] === 0;
    if (kind === RecordKind.orderRejected || kind === RecordKind.requestRejected) {
      this.#refusal = reason;
      return;
    }
    order.updateTime = this.clock.now;
    if (kind === RecordKind.orderAccepted) {
      order.workingTime = order.updateTime;
      this.onAccepted(order);
    } else if (kind === RecordKind.orderReplaced) {
      order.ticks = words[at + ReportWord.priceTicks];
      order.lots = lots + order.preventedLots;
      this.onReplaced(order);
    } else if (reason >= Reason.selfTradeTaker && reason <= Reason.selfTradeDecrement) {
      order.preventedLots += lots;
      this.onPrevented(order, lots);
      if (isDone) this.#close(order, "EXPIRED_IN_MATCH");
    } else if (isDone) this.#close(order, this.#cancelsAs);
    // The book has cut a reduce-only order down to the position.
    else order.lots -= lots;
  }
}
