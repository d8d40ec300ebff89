import type { MadeAgent } from "../../agents/made-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { OrderRequest } from "../../agents/order-request.ts";
import { priceOf } from "../../agents/strategy/plain-numbers.ts";
import type {
  BarListener,
  BarRequest,
  Copies,
  HandlerStopwatch,
  ModelInUse,
  StrategyPort,
  StrategyStore,
} from "../../agents/strategy/strategy-port.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND, type Ticks } from "../../core/units.ts";
import { nearestOf } from "../../desk/model/exit-prices.ts";
import type { SavedStrategy, StrategyChange } from "../../desk/model/entries/saved-strategy.ts";
import { goingTicks } from "../../desk/model/going-price.ts";
import { quoting } from "../../desk/model/order-record.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import type { ExitUpdate } from "../../desk/model/position-plan.ts";
import { midHalfTicks } from "../../desk/model/reference.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import { endsPurchases } from "../../desk/monitor/kill-sources.ts";
import { entryBoundTicks, isTaking, reachMillionths } from "../../desk/risk/exit-price.ts";
import { lastMidTicks, leastLotsAt, sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { Side, type SideName } from "../../model/side.ts";
import { nextDayEndNs } from "../../model/trading-day.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskAccount } from "./desk-account.ts";
import { type DeskCopies, tradeResultsOf } from "./desk-copies.ts";
import type { DeskBars } from "./desk-bars.ts";
import { ownBudgetOf } from "../../desk/risk/budget.ts";
import { cashFlowOf, lackingCashFor, startingCashFor, shortfallTexts } from "./own-cash.ts";
import { handlerStopwatch } from "./handler-stopwatch.ts";
import type { StrategyMemory } from "./strategy-memory.ts";
import { serve } from "./supervised-handlers.ts";
import { isAtLossLimit } from "../../desk/risk/loss-limit.ts";
import type { OpenColumn, OpenTexts } from "../../agents/strategy/own-column.ts";
import type { DeskOwnData } from "../own-data/desk-own-data.ts";
import type { DeskSwarm } from "../swarm/desk-swarm.ts";
import type { MemberSeat } from "../swarm/member-seat.ts";
import type { HedgePort } from "../../agents/strategy/hedge-rules.ts";
import type { BookPort } from "../../agents/strategy/books/book-port.ts";
import type { WayForTakers } from "../books/way-for-takers.ts";
import type { DeskHolds } from "./desk-holds.ts";
import { isQuote } from "../../desk/model/order-label.ts";
import { aboutPosition } from "../../desk/monitor/market-text.ts";

const LOOK_MS = 50;
/** A start waits this long for prices, and says after it what else it waits for. */
const PATIENCE_NS = 10 * NS_PER_SECOND;

/** Sees what agents on bars get and send. */
export interface BarWitness {
  onStart(agent: number, universe: Pick<BarRequest, "markets" | "intervalMs">): void;
  /** @param isFresh whether the agent may trade on the latest close */
  onBars(agent: number, bars: Parameters<BarListener["onPast"]>[0], isFresh: boolean): void;
  onOrder(agent: number, market: Market, request: OrderRequest): void;
}

export interface PortParts {
  readonly witness: () => BarWitness | undefined;
  readonly desk: DeskAgentsDependencies;
  readonly account: DeskAccount;
  readonly bars: DeskBars;
  readonly ownData: DeskOwnData;
  readonly swarm: DeskSwarm | undefined;
  readonly memory: StrategyMemory;
  readonly copies: DeskCopies;
  readonly hedges: HedgePort;
  readonly books: BookPort;
  readonly way: WayForTakers;
  readonly holds: DeskHolds;
  readonly openAdvice: StrategyPort["openAdvice"];
  readonly restate: StrategyStore["restate"];
  /** Binds code to the agent's present life: it runs after all earlier reports, and its errors are the agent's. */
  readonly inLife: () => (run: () => void) => void;
}

/** A desk as the strategy layer sees it, for one agent. */
export class DeskPort implements StrategyPort, StrategyStore {
  readonly markets: readonly Market[];
  /** Weights have no bound where a margin decides what can be held. */
  readonly leverage: number;
  readonly ownLeverage: number;
  readonly store = this;
  readonly sharesFeatures = true;
  readonly copies: Copies | undefined;
  readonly hedges: HedgePort;
  readonly books: BookPort;
  readonly openAdvice: StrategyPort["openAdvice"];
  readonly tradeResults: StrategyPort["tradeResults"];
  /** Of a strategy's orders that the desk has taken and not reported as ended. */
  readonly ids = new Set<number>();
  /** Whether the strategy has yet to take up its saved orders. It places those again that the desk no longer has by then. */
  isStarting = true;
  stopwatch: HandlerStopwatch | undefined;
  /** Has the strategy's present life look at its waiting orders, after a kill. */
  wakeOrders: (() => void) | undefined;
  readonly #agent: number;
  readonly #made: MadeAgent;
  readonly #parts: PortParts;
  readonly #seat: MemberSeat | undefined;
  #startingUnits = 0;
  /** How many assets of `holds` those include. */
  #holdsCount = 0;
  /** How many deposits and withdrawals they include. */
  #movesCount = 0;
  /** Of a member: its part of what the account lacks of the desk's budget. */
  #lackingUnits: number | undefined;

  constructor(agent: number, made: MadeAgent, parts: PortParts) {
    this.#agent = agent;
    this.#made = made;
    this.#parts = parts;
    this.#seat = parts.swarm?.seat(agent, made);
    this.markets = parts.desk.options.markets;
    this.copies = parts.copies.seenBy(agent);
    this.hedges = parts.hedges;
    this.books = parts.books;
    this.openAdvice = parts.openAdvice;
    this.tradeResults = tradeResultsOf(parts.desk, agent);
    this.ownLeverage = made.leverage ?? 1;
    const hasMargins = parts.desk.options.listing.markets.some(({ terms }) => terms?.initial !== undefined);
    this.leverage = hasMargins ? Infinity : this.ownLeverage;
  }

  get isEnding(): boolean {
    return this.#parts.desk.kill.isShuttingDown;
  }

  get originMs(): number {
    return this.#parts.account.originMs;
  }

  cash(): number {
    const { desk, account, copies, holds } = this.#parts;
    if (holds.count !== this.#holdsCount) this.#startingUnits = 0;
    this.#holdsCount = holds.count;
    if (desk.movesCount() !== this.#movesCount) {
      this.#movesCount = desk.movesCount();
      this.#startingUnits = 0;
      this.#lackingUnits = undefined;
    }
    const scale = powerOfTen(account.currency.decimals);
    if (this.#seat !== undefined && account.isOpen) {
      // A member's budget changes with each transfer.
      this.#lackingUnits ??= lackingCashFor(desk, this.#agent);
      this.#startingUnits = (ownBudgetOf(desk.path.risk.desk, this.#agent)?.units ?? 0) - this.#lackingUnits;
    } else if (this.#startingUnits <= 0 && account.isOpen) this.#startingUnits = startingCashFor(desk, this.#agent);
    const books = desk.strategies.shadowOf(this.#agent) ?? desk;
    const flow = copies.sharersOf(this.#agent).reduce((sum, agent) => sum + cashFlowOf(books, agent), 0);
    return ((this.#made.capital === undefined ? this.#startingUnits : this.#made.capital * scale) + flow) / scale;
  }

  price(market: Market): number {
    const { desk } = this.#parts.desk.path.risk;
    const { references } = desk;
    const at = this.markets.indexOf(market);
    const knownTicks = midHalfTicks(references[at]) / 2 || references[at].lastTicks || lastMidTicks(desk, at);
    return priceOf(market, knownTicks || desk.lastPrices[at] || this.holding(market).averageTicks);
  }

  rate({ instrument }: Market): number {
    const { desk, account } = this.#parts;
    if (instrument.quote === account.currency.code) return 1;
    const { listing, valuation } = desk.path.risk.desk;
    const asset = listing.assets.indexOf(instrument.quote);
    const units = valuation.unitsOf(asset, powerOfTen(listing.assets.assets[asset].decimals));
    return units === Infinity ? NaN : units / powerOfTen(account.currency.decimals);
  }

  resultRate(market: Market): number | undefined {
    const isForeign = this.tradeResults !== undefined && market.instrument.quote !== this.#parts.account.currency.code;
    return isForeign ? this.rate(market) || undefined : undefined;
  }

  holding(market: Market): ReturnType<StrategyPort["holding"]> {
    const { averageTicks, exits, lots } = this.#parts.account.holding(market);
    return { averageTicks, ...nearestOf(exits, lots) };
  }

  canShort(market: Market): boolean {
    return !sellsOwnCoinsOnly(this.#parts.desk.path.risk.desk, this.markets.indexOf(market));
  }

  feeRate(market: Market): number {
    return this.#parts.account.market(market).takerFeeMillionths / 1e6;
  }

  leastLots(market: Market, priceTicks?: number): number {
    const { desk } = this.#parts.desk.path.risk;
    const at = this.markets.indexOf(market);
    return leastLotsAt(desk, at, priceTicks ?? desk.references[at].bidTicks);
  }

  setExits(market: Market, update: ExitUpdate): void {
    if (!this.#parts.account.updateExits(market, update) && Object.keys(update.exits).length > 0)
      this.notice(`the exits of ${market.symbol} were not set: the position is being closed`);
  }

  age(market: Market, ageMs: number): void {
    this.#parts.account.age(market, ageMs);
  }

  prepare(universe: Pick<BarRequest, "markets" | "watched" | "intervalMs">): void {
    this.#parts.witness()?.onStart(this.#agent, universe);
    const feed = this.#parts.bars.feedOf(universe);
    feed.watch([...universe.markets, ...(universe.watched ?? [])]);
    this.#parts.copies.place(this.#agent, { markets: universe.markets, feed });
    this.#seat?.onLife(feed);
  }

  readonly onHeld = (market: Market, request: OrderRequest): void =>
    this.#parts.witness()?.onOrder(this.#agent, market, request);

  readonly openColumn: OpenColumn = (request) =>
    this.#parts.swarm?.columns.open(this.#agent, request) ?? this.#parts.ownData.open(this.#made.name, request);

  readonly openTexts: OpenTexts = (request) => this.#parts.ownData.openTexts(this.#made.name, request);

  listColumns(_words: readonly string[], onNames: (names: readonly string[]) => void): void {
    const run = this.#parts.inLife();
    this.#parts.ownData.listColumns(this.#made.name, (names) => run(() => onNames(names)));
  }

  follow(request: BarRequest, listener: BarListener): void {
    const { desk, ownData, bars, account, inLife } = this.#parts;
    if (!ownData.isReadBy(this.#made.name)) return this.#followBars(request, listener);
    const run = inLife();
    ownData.load(this.#made.name, {
      window: () => bars.windowOf({ ...request, sinceMs: this.load()?.closeMs }),
      // The clock of an earlier leader may have been ahead of this one's.
      seenMs: () => Math.max(bars.nowMs(), request.sinceMs ?? -Infinity),
      isExposed: () => this.ids.size > 0 || request.markets.some((market) => account.holding(market).lots !== 0),
      start: () => void desk.timers.after(0, () => run(() => this.#followBars(request, listener))),
    });
  }

  #followBars(request: BarRequest, listener: BarListener): void {
    const { desk, bars, account, inLife, witness, swarm } = this.#parts;
    const run = inLife();
    this.#tellIfShortOfBudget();
    // On a desk, `onBar` has always implied this subscription.
    if (this.#made.onBars === "plain" && this.#made.handlers.onTrade !== undefined)
      desk.feed.subscribe(this.#agent, request.markets[0], { depth: "trades" });
    this.#openStopwatch(request);
    const withRates = bars.fundingFor(request);
    const own: BarListener = {
      onPast: (given) =>
        run(() => {
          const past = { ...given, bars: withRates(given.bars) };
          witness()?.onBars(this.#agent, past, past.isMadeUp !== true && past.closeMs > (request.sinceMs ?? Infinity));
          listener.onPast(past);
        }),
      onBars: (given, closeMs) =>
        run(() => {
          const closed = withRates(given);
          // The host may begin to measure after the agents have started.
          this.#openStopwatch(request);
          witness()?.onBars(this.#agent, { bars: closed, closeMs }, account.isOpen && !this.isEnding);
          // Without the account, no bar is fit for a decision.
          const give = (): void => listener.onBars(closed, account.isOpen && !this.isEnding ? closeMs : Infinity);
          if (this.#made.onBars === "plain" && this.stopwatch !== undefined) {
            // Its orders leave while its handler runs.
            this.stopwatch.began("onBar");
            this.stopwatch.ended(give);
          } else give();
          this.#commitIfPlain(true);
        }),
    };
    bars.feedOf(request).follow(this.#agent, request, this.#seat?.follow(request, own, run) ?? own);
    swarm?.tellIfTooSmall(this.#agent, account, request.markets);
  }

  #openStopwatch(request: BarRequest): void {
    const { stopwatch } = this.#parts.desk.observers;
    this.stopwatch ??= stopwatch && handlerStopwatch(stopwatch, this.#agent, request, this.markets);
  }

  plot(name: string, timeMs: number, value: number): void {
    this.#parts.desk.record.plot({ agent: this.#made.name, name, timeMs, value });
    this.#seat?.plot(name, timeMs, value);
    if (this.#seat !== undefined && this.#made.onBars === "plain") this.after(0, () => this.#commitIfPlain(false));
  }

  onCommit(isAtClose: boolean): void {
    serve(() => this.#seat?.onCommit(isAtClose));
  }

  /** An agent that is no strategy has no transactions, so its plots count if it has survived its handler. */
  #commitIfPlain(isAtClose: boolean): void {
    if (this.#made.onBars === "plain" && this.#made.guard?.isOut !== true) this.onCommit(isAtClose);
  }

  onForecasts(forecaster: ModelInUse): void {
    this.#parts.desk.models.forecasts.report(this.#made.name, forecaster);
  }

  notice(text: string): void {
    this.#parts.desk.record.notice(`${this.#parts.desk.options.roster.names[this.#agent].title}: ${text}`);
  }

  whenReady(markets: readonly Market[], run: () => void): void {
    const { desk, account, bars } = this.#parts;
    const { risk, execution } = desk.path;
    const untilNs = desk.nowNs() + PATIENCE_NS;
    let hasTold = false;
    this.isStarting = true;
    const look = (): void => {
      const isLate = desk.nowNs() >= untilNs;
      // As on a running desk, a strategy at several exchanges goes on while one of them is silent.
      const reached = markets.filter((market) => !bars.isAwaited(market));
      const isInDoubt = execution.orders.working.some((order) => {
        const { agent, market } = order.plan;
        return (
          agent === this.#agent && (!isSettled(order) || order.isUnwanted) && !bars.isAwaited(this.markets[market])
        );
      });
      // A balance in doubt must not keep it from closing its positions.
      const arePositionsKnown = risk.desk.health.every(
        ({ state }, venue) => state.account !== "reconciling" || risk.desk.arePositionsKnown[venue],
      );
      const isReached = reached.length > 0 || markets.length === 0;
      const isKnown = account.isOpen && arePositionsKnown && isReached && !isInDoubt && !this.isEnding;
      const hasPrices = reached.every((market) => this.#hasPrices(market) || bars.isSuspended(market));
      // If the desk then refused to start, the orders of a strategy that had already run would be sent at the next start.
      const mayBeRefused = desk.strategies.awaitsRemovals();
      const isReady = isKnown && !mayBeRefused && (isLate || (hasPrices && !desk.passingHalts.isRecovering));
      if (isReady && this.#parts.holds.give(this.#agent, markets)) {
        this.isStarting = false;
        return run();
      }
      if (isLate && !hasTold)
        this.notice("it starts only once the desk has compared its balances and orders with the exchange's");
      hasTold = isLate;
      this.after(LOOK_MS, look);
    };
    this.after(0, look);
  }

  load(): SavedStrategy | undefined {
    return this.#parts.memory.of(this.#made.name);
  }

  save(change: StrategyChange): void {
    serve(() => this.#parts.desk.write({ kind: "strategySaved", agent: this.#made.name, ...change }));
  }

  workingIds(): ReadonlySet<number> {
    return this.ids;
  }

  restate(orderId: number, knownLots: number | undefined): void {
    this.#parts.restate(orderId, knownLots);
  }

  mayTrade(market: Market, purpose: "exit" | "other"): boolean {
    const { scopes, trading, holdsCloses, health, arePositionsKnown, listing } = this.#parts.desk.path.risk.desk;
    const { number: at, venue } = listing.markets[this.markets.indexOf(market)];
    const isExit = purpose === "exit";
    if (!isExit && this.isSuspended(market)) return false;
    const isHalted = scopes
      .of(at, this.#agent)
      .some(({ number }) => trading[number] === "halted" && (!isExit || holdsCloses[number]));
    return !isHalted && (health[venue].isReconciled || (isExit && arePositionsKnown[venue])) && this.#hasPrices(market);
  }

  isStopping(market: Market, side: SideName): boolean {
    const { exits } = this.#parts.desk.strategies.pathOf(this.#agent);
    return exits.isStopping({ agent: this.#agent, market: this.markets.indexOf(market), side: Side[side] });
  }

  facesTaker(market: Market, side: SideName): boolean {
    const { execution, risk } = this.#parts.desk.strategies.pathOf(this.#agent);
    const number = this.markets.indexOf(market);
    const isFacing = execution.orders.working.some(({ plan, isUnwanted }) => {
      const isAgainst = plan.market === number && plan.side !== Side[side];
      if (isQuote(plan)) return isAgainst && isUnwanted;
      const isOwnOrder = plan.agent === this.#agent && plan.part === undefined;
      return isAgainst && !isOwnOrder && (!mayRest(plan) || isTaking(plan, risk.desk));
    });
    return isFacing || this.#parts.way.wasClearedFor({ agent: this.#agent, market: number, side: Side[side] });
  }

  endsPurchase(market: Market, orderId: number): boolean {
    return this.isHalted(market, "entry") || this.#parts.memory.orderOf(this.#made.name, orderId)?.isKilled === true;
  }

  wasCanceled(orderId: number): boolean {
    return this.#parts.memory.orderOf(this.#made.name, orderId)?.isCanceled === true;
  }

  isHalted(market: Market, purpose: "entry" | "exit"): boolean {
    const { kill, path } = this.#parts.desk;
    const scopes = path.risk.desk.scopes.of(this.markets.indexOf(market), this.#agent);
    const kills = kill.engaged.filter((each) => scopes.includes(each.scope) && endsPurchases(each));
    if (purpose === "exit") return kills.some(({ grade }) => grade !== "reduceOnly");
    return kills.length > 0 || scopes.some((scope) => isAtLossLimit(path.risk.desk, scope));
  }

  haltedMs(market: Market): number {
    const holder = { agent: this.#agent, market: this.markets.indexOf(market) };
    return this.originMs + this.#parts.desk.kill.haltedNs(holder) / NS_PER_MILLISECOND;
  }

  onKill(run: () => void): void {
    const inLife = this.#parts.inLife();
    this.wakeOrders = () => inLife(run);
  }

  isSuspended(market: Market): boolean {
    return this.#parts.bars.isSuspended(market);
  }

  touchTicks(market: Market, side: SideName): Ticks {
    const { bidTicks, askTicks } = this.#parts.desk.path.risk.desk.references[this.markets.indexOf(market)];
    return side === "buy" ? askTicks : bidTicks;
  }

  dayEndAfter(market: Market, timeMs: number): number {
    const { listing, dayEndNs } = this.#parts.desk.options;
    const dayEnd = listing.markets[this.markets.indexOf(market)].terms?.dayEnd ?? dayEndNs;
    return this.originMs + nextDayEndNs((timeMs - this.originMs) * NS_PER_MILLISECOND, dayEnd) / NS_PER_MILLISECOND;
  }

  canValue(market: Market): boolean {
    const { references, exposure, scopes, lastPrices } = this.#parts.desk.path.risk.desk;
    return this.markets.every(
      (each, at) =>
        midHalfTicks(references[at]) > 0 ||
        (each !== market && (lastPrices[at] > 0 || exposure.held(scopes.portfolio.row, at) === 0)),
    );
  }

  goingTicks(market: Market): Ticks {
    return Math.round(goingTicks(this.#parts.desk.path.risk.desk.references[this.markets.indexOf(market)]));
  }

  entryBoundTicks(market: Market, side: SideName, decidedTicks: Ticks): Ticks | undefined {
    const order = { agent: this.#agent, market: this.markets.indexOf(market), side: Side[side] };
    return entryBoundTicks(this.#parts.desk.path.risk.desk, order, decidedTicks);
  }

  collar(market: Market): number {
    return reachMillionths(this.#parts.desk.path.risk.desk, this.markets.indexOf(market), this.#agent) / 1e6;
  }

  alert(name: "orderGivenUp" | "exitBlocked", market: Market, cause: string, orderId?: number): void {
    const { desk, memory } = this.#parts;
    const holder = { agent: this.#agent, market: this.markets.indexOf(market) };
    const detail = quoting(cause, desk.record.refusalWords(holder));
    const about = aboutPosition(desk.path.risk.desk, holder.agent, holder.market);
    const agent = this.#made.name;
    const lasting = orderId !== undefined && { isOver: (): boolean => memory.orderOf(agent, orderId) === undefined };
    // It is raised in shadow too, because agents read the desk's alerts.
    const isInShadow = name === "orderGivenUp" && desk.strategies.shadowOf(this.#agent) !== undefined;
    desk.alerts.raise({ name, ...about, detail, isInShadow, ...lasting }, desk.nowNs());
  }

  after(delayMs: number, run: () => void): void {
    const inLife = this.#parts.inLife();
    this.#parts.desk.timers.after(delayMs * NS_PER_MILLISECOND, () => inLife(run));
  }

  #tellIfShortOfBudget(): void {
    const { desk, account } = this.#parts;
    if (account.isOpen) for (const text of shortfallTexts(desk, this.#agent)) this.notice(text);
  }

  #hasPrices(market: Market): boolean {
    const reference = this.#parts.desk.path.risk.desk.references[this.markets.indexOf(market)];
    return !reference.isDegraded && reference.bidTicks + reference.askTicks > 0;
  }
}
