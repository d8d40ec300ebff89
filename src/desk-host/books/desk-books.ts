import { fullName } from "../../agents/market-name.ts";
import type { Market } from "../../agents/market.ts";
import type { BookPort, BookRequest } from "../../agents/strategy/books/book-port.ts";
import { type Lots, type Ticks } from "../../core/units.ts";
import type { RestingStops } from "../../desk/contingent/resting-stops.ts";
import { QuotePace } from "../../desk/execution/quote-pace.ts";
import type { RateLimit } from "../../desk/execution/send-budget.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { isQuote } from "../../desk/model/order-label.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import { leastPlainLots } from "../../desk/order-path/opposite-holders.ts";
import { leastLotsAt } from "../../desk/risk/risk-desk.ts";
import { Side } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import { OthersBook } from "./others-book.ts";
import { obstacleToQuotes } from "./quote-obstacles.ts";
import { type Takers, WayForTakers } from "./way-for-takers.ts";

/** Runs code in one life of an agent, after all earlier reports. */
type InLife = (run: () => void) => void;

/** One life of a strategy on order books. */
interface Reader extends Omit<BookRequest, "markets"> {
  readonly markets: readonly number[];
  readonly tell: () => void;
  /** Whether it is about to be told. All changes of one instant make one call. */
  isDue: boolean;
}

/** What a desk does for its strategies on order books. It costs nothing until one of them starts. */
export class DeskBooks implements DeskObserver {
  readonly way: WayForTakers;
  readonly #desk: DeskAgentsDependencies;
  readonly #stops: RestingStops;
  /** By market. */
  readonly #books = new Map<number, OthersBook>();
  /** By agent. */
  readonly #readers = new Map<number, Reader>();
  /** By venue, with the limits that each was made for. */
  readonly #paces = new Map<number, { readonly limits: readonly RateLimit[]; readonly pace: QuotePace }>();

  constructor(desk: DeskAgentsDependencies, stops: RestingStops, takers: Takers) {
    this.way = new WayForTakers(desk, takers);
    this.#desk = desk;
    this.#stops = stops;
    // Once the quotes are gone for good, the stop can have its lots.
    stops.leavesLotsToQuotes = (agent) => this.#readers.get(agent)?.stopsAtDesk === true && !desk.kill.isShuttingDown;
  }

  portOf(agent: number, presentLife: () => InLife): BookPort {
    const { options, timers, strategies } = this.#desk;
    const numberOf = (market: Market): number => options.markets.indexOf(market);
    return {
      follow: (request, onChange) => this.#follow(agent, request, presentLife().bind(undefined, onChange)),
      isTrusted: (market) => this.#books.get(numberOf(market))?.isTrusted === true,
      bestTicks: (market, side) => this.#books.get(numberOf(market))?.bestTicks(Side[side]) ?? 0,
      levels: (market, side, count) => this.#books.get(numberOf(market))?.levels(Side[side], count) ?? [],
      obstacle: (market, side) => this.#obstacle({ agent, market: numberOf(market), side: Side[side] }),
      allowance: (market) => this.#allowance({ agent, market: numberOf(market) }),
      moves: (market) => strategies.pathOf(agent).risk.desk.rules[numberOf(market)]?.moves,
      leastLots: (market, priceTicks) => this.#leastLots(numberOf(market), priceTicks),
      after: (delayNs, run) => void timers.after(delayNs, presentLife().bind(undefined, run)),
    };
  }

  /** Nobody keeps the quotes of an agent that has failed, so they go even where its other orders may stay. */
  onFailed(agent: number): void {
    if (!this.#readers.delete(agent)) return;
    const { execution } = this.#desk.strategies.pathOf(agent);
    for (const { plan } of execution.orders.working)
      if (plan.agent === agent && isQuote(plan)) execution.cancel(plan.number);
  }

  onMarketEvent({ kind, market, eventNs }: MarketEvent): void {
    const book = this.#books.get(market);
    if (book === undefined) return;
    if (kind === "bookDelta" || kind === "bookSnapshot") book.frameNs = eventNs;
    else if (kind !== "quote") return;
    this.#onChange(market, kind === "bookSnapshot");
  }

  onFeedState(market: number): void {
    this.#onChange(market, true);
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    if (outcome.kind === "denied") {
      if (outcome.reason === "selfCross") this.way.onDenied(intent);
      return;
    }
    this.#paceAt(intent.market).onOrder(this.#ladderOf(intent), this.#desk.nowNs());
    this.#onOrder(outcome.order);
  }

  onAccepted(order: OrderRecord): void {
    // A resting stop has had no intent.
    if (order.plan.stop !== undefined) this.#paceAt(order.plan.market).onOrder(undefined, this.#desk.nowNs());
    this.#onOrder(order);
  }

  onFill(_fill: VenueFill, order: OrderRecord | undefined): void {
    if (order !== undefined) this.#onOrder(order);
  }

  onReplaced(order: OrderRecord): void {
    this.#bookWith(order)?.own.onMoved(order);
  }

  onFinal(order: OrderRecord): void {
    this.#onOrder(order);
  }

  /** An empty side can fill without a snapshot, also by time alone, once a canceled order of the desk's no longer counts. */
  onValued(): void {
    for (const book of this.#books.values()) book.own.tidy();
    for (const reader of this.#readers.values()) if (!reader.wantsEachChange) this.#tellSoon(reader);
  }

  #obstacle(quote: Pick<Intent, "agent" | "market" | "side">): string | undefined {
    return this.way.keepsAway(quote)
      ? "another strategy of the desk trades at the market"
      : obstacleToQuotes(this.#desk, this.#stops, quote);
  }

  #onOrder(order: OrderRecord): void {
    this.#bookWith(order)?.own.onChange(order);
  }

  /** Orders on paper or in shadow are in no feed. */
  #bookWith({ plan }: OrderRecord): OthersBook | undefined {
    const { options, strategies, path } = this.#desk;
    const isPublic = options.isPaper !== true && strategies.pathWith(plan.number) === path;
    return isPublic ? this.#books.get(plan.market) : undefined;
  }

  #follow(agent: number, request: BookRequest, onChange: () => void): void {
    const markets = request.markets.map((market) => this.#open(market));
    const tell = (): void => {
      reader.isDue = false;
      onChange();
    };
    const reader: Reader = { ...request, markets, tell, isDue: false };
    this.#readers.set(agent, reader);
  }

  /** @returns the market's number @throws {TypeError} if it has no book */
  #open(market: Market): number {
    const { options, feed, nowNs, observers, path } = this.#desk;
    const number = options.markets.indexOf(market);
    if (this.#books.has(number)) return number;
    if (!feed.followBook(number))
      throw new TypeError(`books: ${fullName(market)} has no order book: ${feed.whyNoBook(number)}`);
    if (this.#books.size === 0) observers.add(this);
    this.#books.set(number, new OthersBook(number, feed, nowNs));
    for (const order of path.execution.orders.unfinished) if (order.plan.market === number) this.#onOrder(order);
    return number;
  }

  /** @param isForAll whether those are told too who look at intervals */
  #onChange(market: number, isForAll: boolean): void {
    for (const reader of this.#readers.values())
      if ((isForAll || reader.wantsEachChange) && reader.markets.includes(market)) this.#tellSoon(reader);
  }

  #tellSoon(reader: Reader): void {
    if (!reader.isDue) this.#desk.timers.after(0, reader.tell);
    reader.isDue = true;
  }

  #allowance(holder: Holder): number {
    const { strategies, nowNs, isJournalBehind } = this.#desk;
    const { scopes, rates, health, listing } = strategies.pathOf(holder.agent).risk.desk;
    // A quote that had to wait for the disk would be stale when it left.
    if (isJournalBehind()) return 0;
    // Doubt about a balance mostly passes in a moment, so the quotes that rest keep their places.
    if (!health[listing.markets[holder.market].venue].isReconciled) return 0;
    let allowance = this.#paceAt(holder.market).allowance(this.#ladderOf(holder), nowNs());
    for (const { number, limits } of scopes.of(holder.market, holder.agent))
      if (limits.ordersPerSecondMax !== undefined)
        allowance = Math.min(allowance, rates.room(number, limits.ordersPerSecondMax, nowNs()));
    return allowance;
  }

  #ladderOf({ agent, market }: Holder): number {
    return agent * this.#desk.options.markets.length + market;
  }

  #paceAt(market: number): QuotePace {
    const { venue } = this.#desk.options.listing.markets[market];
    const limits = this.#desk.path.execution.orderLimits(venue);
    const known = this.#paces.get(venue);
    if (known?.limits === limits) return known.pace;
    const pace = new QuotePace(limits);
    this.#paces.set(venue, { limits, pace });
    return pace;
  }

  #leastLots(market: number, priceTicks: Ticks): Lots {
    const { desk } = this.#desk.path.risk;
    const rules = desk.rules[market];
    if (rules?.exemptsReduceOnly !== true) return leastLotsAt(desk, market, priceTicks);
    const unitsOfLot = priceTicks * desk.listing.markets[market].listed.tickLotUnits;
    return leastPlainLots(rules, unitsOfLot);
  }
}
