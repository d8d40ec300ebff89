import type { MadeAgent } from "../agents/made-agent.ts";
import { assert } from "../core/assert.ts";
import { NS_PER_SECOND } from "../core/units.ts";
import type { Nanos, Units } from "../core/units.ts";
import type { Ingest } from "../desk/ingest/ingest.ts";
import { BustedExits } from "../desk/contingent/busted-exits.ts";
import type { FeedReport } from "../desk/ingest/feed-provider.ts";
import { DeskIdentity } from "../desk/journal/desk-identity.ts";
import { DeskMemory } from "../desk/journal/desk-memory.ts";
import { KeptSessions } from "../desk/journal/kept-sessions.ts";
import { DeskObservers } from "../desk/model/desk-observer.ts";
import type { DeskEntry } from "../desk/model/entries/desk-entry.ts";
import type { LimitChange, LimitSetting } from "../desk/model/limits.ts";
import type { VenuePort } from "../desk/model/venue-port.ts";
import type { AlertCause } from "../desk/monitor/alert-book.ts";
import { DeskEquity } from "../desk/monitor/desk-equity.ts";
import { DeskMonitor } from "../desk/monitor/desk-monitor.ts";
import { KillSwitch } from "../desk/monitor/kill-switch.ts";
import { PassingHalts } from "../desk/monitor/passing-halts.ts";
import { isSettled } from "../desk/model/order-status.ts";
import { SalesByHand } from "../desk/monitor/sales-by-hand.ts";
import { SharedAccountAlerts } from "../desk/monitor/shared-account-alerts.ts";
import { EarlierFills } from "../desk/journal/earlier-fills.ts";
import { LateOrders } from "../desk/monitor/late-orders.ts";
import { SplitGuard } from "../desk/monitor/split-guard.ts";
import { SplitWatch } from "../desk/monitor/split-watch.ts";
import { PositionAlerts } from "../desk/monitor/position-alerts.ts";
import { RestingRisk } from "../desk/monitor/resting-risk.ts";
import { WindowEnd } from "../desk/monitor/window-end.ts";
import type { OrderPath } from "../desk/order-path/order-path.ts";
import { Expenses } from "../desk/portfolio/expenses.ts";
import { Portfolio } from "../desk/portfolio/portfolio.ts";
import { EquityMemory } from "../desk/risk/equity-memory.ts";
import { LimitBook } from "../desk/risk/limit-book.ts";
import { openRiskDesk } from "../desk/risk/risk-desk.ts";
import { VolatilityWatch } from "../desk/risk/volatility-watch.ts";
import { ALLOCATED, Allocation } from "../desk/strategies/allocation.ts";
import type { AllocationPolicy } from "../desk/strategies/allocation.ts";
import { SwitchAlerts } from "../desk/strategies/switch-alerts.ts";
import type { Strategies } from "../desk/strategies/strategies.ts";
import type { ActorContext } from "../kernel/actor.ts";
import { DeskAgents } from "./agents/desk-agents.ts";
import { DeskIntents } from "./agents/desk-intents.ts";
import { DecisionLog } from "./decision-log.ts";
import { MovedMoney } from "./moved-money.ts";
import { ModelWatch } from "./model-watch.ts";
import type { DeskDependencies } from "./desk-dependencies.ts";
import { DeskFeed } from "./desk-feed.ts";
import { DeskHistory } from "./desk-history.ts";
import type { DeskOptions } from "./desk-options.ts";
import { aboutPosition } from "../desk/monitor/market-text.ts";
import { DeskRecord } from "./desk-record.ts";
import { DeskSignals } from "./desk-signals.ts";
import { DeskTimers } from "./desk-timers.ts";
import { openPath, openVenues } from "./open-path.ts";
import { openStrategies } from "./open-strategies.ts";
import type { VenueAdapter } from "./venue-adapter.ts";
import { isDivided } from "../desk/risk/budget.ts";
import { isTryingToClose, savedOrdersEndedBy } from "./orders-at-desk.ts";

/** How often the desk values what it holds. */
export const VALUE_NS = NS_PER_SECOND;
const LISTED_MAX = 200;

/**
 * A desk of a run: its six stages, each made of those before it, and the agents that it hosts. The venues know nothing but
 * the desk's account. It acts only while it handles an event; `DeskActor` hands it one after the other.
 */
export class Desk {
  readonly name: string;
  readonly options: DeskOptions;
  /** The event that it handles; undefined before the run begins. */
  context: ActorContext | undefined = undefined;
  readonly timers = new DeskTimers(() => this.acting);
  /** Observers, in order of notification. */
  readonly observers = new DeskObservers();
  /** Durable state; `follow` keeps a standby up with the desk that trades. */
  readonly memory: DeskMemory;
  readonly sessions = new KeptSessions();
  readonly record: DeskRecord;
  readonly expenses: Pick<Expenses, "millionthsOf">;
  readonly decisions = new DecisionLog();
  readonly models: ModelWatch = new ModelWatch(
    (cause) => this.monitor.alerts.raise(cause, this.acting.nowNs),
    () => this.acting.nowNs,
  );
  readonly history: DeskHistory;
  readonly feed: DeskFeed;
  readonly signals: DeskSignals;
  readonly strategies: Strategies;
  readonly limits: LimitBook;
  /** The way from an intent to the venues: risk, execution, portfolio. */
  readonly path: OrderPath;
  readonly venues: readonly VenueAdapter[];
  readonly equity: DeskEquity;
  readonly kill: KillSwitch;
  readonly passingHalts: PassingHalts;
  readonly windowEnd: WindowEnd;
  readonly restingRisk: RestingRisk;
  readonly monitor: DeskMonitor;
  readonly agents: DeskAgents;
  readonly splitGuard: SplitGuard;
  readonly earlierFills: EarlierFills;
  /** Callbacks to run after the current event. */
  readonly #next: (() => void)[] = [];
  /** By venue: the desk's account in the run's ledger. */
  readonly accounts: number[] = [];
  /** How far its time is behind the clock, in a process that goes by one. */
  trailNs: () => Nanos = () => 0;
  readonly #identity: DeskIdentity;
  #providerReports = (): readonly FeedReport[] => [];

  constructor(options: DeskOptions) {
    const { listing, roster, reportingAsset, dayEndNs, journal } = options;
    this.name = options.name;
    this.options = options;
    const { timers, observers } = this;
    const nowNs = (): Nanos => this.acting.nowNs;
    const write = (entry: DeskEntry): number => this.#write(entry);
    const raise = (cause: AlertCause): void => this.monitor.alerts.raise(cause, nowNs());
    const context = (): ActorContext => this.acting;
    this.venues = openVenues(options, context);
    const dependencies: DeskDependencies = { options, venues: this.venues, context, nowNs, timers, observers, write };
    this.memory = new DeskMemory(journal, nowNs);
    this.#identity = new DeskIdentity({
      roster,
      listing,
      reportingAsset,
      write,
      folder: options.folder,
      remembered: () => this.memory.entries(),
      followsAccounts: listing.markets.every(({ listed }) => listed.instrument.isExternal === true),
    });
    const awaitsRemovals = (): boolean => this.#identity.awaitsRemovals;
    this.record = new DeskRecord(
      roster.agents.length,
      ({ agent, market }) => aboutPosition(risk, agent, market).subject,
    );
    const risk = openRiskDesk({
      dayEndNs,
      listing,
      roster,
      reportingAsset,
      sellsHoldings: options.sellsHoldings,
      sharesAccount: options.sharesAccount,
      budgetUnits: options.budgetUnits,
      ownBudgets: options.ownBudgets,
      division: options.division,
    });
    const isByVenue = isDivided(risk) || options.spansVenues === true;
    const portfolio = new Portfolio({ listing, subAccounts: roster.agents.slice(1), isDivided: isByVenue });

    this.feed = new DeskFeed({
      ...dependencies,
      references: risk.references,
      members: () => this.agents.members,
      write: (entry) => this.memory.write(entry),
    });
    this.signals = new DeskSignals({ ...options, nowNs, soon: (run) => void timers.after(0, run), feed: this.feed });

    this.limits = new LimitBook(risk.scopes, { settings: options.limits, nowNs, write, changesMax: this.#listedMax });
    const path = openPath({ ...dependencies, risk, portfolio });
    this.path = path;
    journal.onDurable = (entry) => this.onDurable(entry);

    const expenses = new Expenses(listing.assets.assets[reportingAsset].decimals, write);
    this.expenses = expenses;
    this.equity = new DeskEquity({ desk: risk, expenses, portfolio });
    this.kill = new KillSwitch(path, write);
    this.windowEnd = new WindowEnd(path, raise);
    this.restingRisk = new RestingRisk(path, this.limits, () => this.equity.isOpen);
    const { equity, kill } = this;
    this.passingHalts = new PassingHalts({ path, kill, write, recoveriesMax: options.recoveriesMax });
    // A halt must not queue behind pending events, as a timer would.
    const soon = (run: () => void): void => void this.#next.push(run);
    const watched = { path, kill, equity, journal: this.memory.lag, nowNs, soon, write, valuedEveryNs: VALUE_NS };
    this.monitor = new DeskMonitor(watched, options.monitor(risk.scopes));
    this.history = new DeskHistory(risk.scopes, this.monitor.standings);
    const equityMemory = new EquityMemory(risk, write);

    const moved = new MovedMoney({ path, equity, options });
    observers.add(moved.early);
    for (const observer of [this.signals, this.record, equity, new VolatilityWatch(risk.references)])
      observers.add(observer);
    observers.add(moved);
    this.memory.listeners.add((entry) => moved.onWritten(entry));
    const toAgents = new DeskObservers();
    observers.addActing(toAgents);
    this.strategies = openStrategies({
      ...dependencies,
      path,
      toAgents,
      profitOf: (agent) => equity.profitOf(agent),
      isValued: () => equity.isOpen,
      awaitsRemovals,
      followTrades: () => this.signals.followTrades(),
      onShadow: (shadow) => this.agents.openShadow(shadow),
    });
    const { strategies, feed, record, signals } = this;
    const intents = new DeskIntents({ ...dependencies, strategies, feed });
    const books = {
      equity,
      expenses,
      kill,
      passingHalts: this.passingHalts,
      alerts: this.monitor.alerts,
      decisions: this.decisions,
      models: this.models,
    };
    // It counts before the keepers cancel their orders, which would then look like saved ones.
    kill.waitingCancelers.add((engaged) => savedOrdersEndedBy(engaged, this));
    this.agents = new DeskAgents({
      ...dependencies,
      ...books,
      strategies,
      feed,
      intents,
      record,
      signals,
      path,
      toAgents,
      lateness: () => this.monitor.health.lateness(this.trailNs()),
      isOutForGood: (agent) => this.monitor.agentFailures.get(agent)?.untilNs === Infinity,
      movesCount: () => moved.count,
      isJournalBehind: () => this.monitor.health.isJournalBehind,
    });
    observers.add(new PositionAlerts(path, this.agents.contingent, raise));
    observers.add(new LateOrders(path, this.agents.contingent, raise));
    this.splitGuard = new SplitGuard(path, this.agents.contingent, {
      nowNs,
      raise,
      isClosing: (holder) => isTryingToClose(this, holder),
    });
    observers.add(this.splitGuard);
    observers.add(new SplitWatch(path.risk.desk, this.agents.contingent, raise));
    if (risk.sharesAccount) observers.add(new SharedAccountAlerts(path, raise, this.monitor.alerts));
    observers.add(new SwitchAlerts(risk, strategies.switches, raise));
    for (const observer of [this.restingRisk, this.passingHalts, this.monitor, this.history, equityMemory])
      observers.add(observer);
    if (options.allocation !== undefined) this.#allocateBy(options.allocation);

    const salesByHand = risk.sharesAccount ? [new SalesByHand(path, raise)] : [];
    for (const watch of salesByHand) {
      observers.add(watch);
      this.memory.listeners.add((entry) => watch.follow(entry, nowNs()));
    }

    this.earlierFills = new EarlierFills({
      planOf: (clientOrderId) => path.execution.orders.of(clientOrderId)?.plan,
      innerFillOf: (entry, agent, atNs) => path.inner.fillOf(entry, agent, atNs),
    });
    const durable = [
      this.#identity,
      ...salesByHand,
      feed.ingest,
      strategies.scoreMemory,
      path.accounts.lostOrders,
      path.memory,
      this.earlierFills,
      path.accounts.unknownPast,
      ...this.agents.durable,
      this.limits,
      kill,
      this.passingHalts,
      this.monitor.breakers,
      equityMemory,
      expenses,
      strategies.switches,
      this.sessions,
      this.signals.kept,
      new BustedExits(this.agents.contingent, { path, write, observers }),
    ];
    for (const stage of durable) this.memory.add(stage);
    this.memory.listeners.add((entry) => this.agents.onBars.memory.follow(entry));
  }

  /** Adds to `feedReports` the providers among which its lines choose. The desk never acts on them. */
  showProviders(reports: () => readonly FeedReport[]): void {
    this.#providerReports = reports;
  }

  /** By venue, and then the providers behind them. A feed without prices does not count as available. */
  feedReports(): readonly FeedReport[] {
    const ofVenues = this.ingest.reports().map((report, venue) => ({
      ...report,
      availability: Math.min(report.availability, this.monitor.health.pricedShare(venue)),
    }));
    return [...ofVenues, ...this.#providerReports()];
  }

  /** The event that is being handled. */
  get acting(): ActorContext {
    assert(this.context !== undefined, "a desk acts only while it handles an event");
    return this.context;
  }

  /** By venue. */
  get ports(): readonly VenuePort[] {
    return this.venues.map(({ port }) => port);
  }

  get roster(): DeskOptions["roster"] {
    return this.options.roster;
  }

  /** The desk's market state and feed health. */
  get ingest(): Ingest {
    return this.feed.ingest;
  }

  /** Takes an agent of the roster in, before the run begins. */
  host(agent: MadeAgent): void {
    this.agents.host(agent);
  }

  /** How far below 0 a venue lets the desk's account go. */
  setCredit(venue: number, asset: number, units: Units): void {
    this.path.risk.desk.funds.setCredit(venue, asset, units);
  }

  /** Changes limits while the desk trades. @throws {UserError} with every problem at once; nothing is changed then */
  changeLimits(settings: readonly LimitSetting[], by: string): LimitChange {
    const change = this.limits.change(settings, { by, atNs: this.acting.nowNs });
    this.memory.write({ kind: "limitsChanged", change });
    this.feed.followFor(this.path.risk.desk.scopes);
    this.restingRisk.tick(this.acting.nowNs);
    return change;
  }

  /** The journal holds everything up to that entry: messages that waited for it may be sent. */
  onDurable(entry: number): void {
    this.memory.onDurable(entry);
    this.path.onDurable(entry);
    this.sessions.onDurable(entry);
  }

  /** The present event has been dealt with. */
  settle(): void {
    this.restingRisk.settle(this.acting.nowNs);
    while (this.#next.length > 0) this.#next.shift()?.();
  }

  /** Asks all venues for the desk's accounts there, and compares them with its books. */
  reconcile(): void {
    for (const venue of this.venues.keys()) this.path.requestAccount(venue);
  }

  /** Values what it holds, and does what is done at intervals. */
  value(): void {
    const { nowNs } = this.acting;
    this.#identity.confirmRemovals(nowNs, (left) => this.#isInDoubt(left));
    this.ingest.tick();
    this.memory.keep();
    this.record.forgetBeyond(this.#listedMax);
    this.path.accounts.tick(nowNs);
    this.equity.update(nowNs);
    this.observers.onValued(nowNs);
    this.kill.tick(nowNs);
    this.windowEnd.tick(nowNs);
    this.restingRisk.tick(nowNs);
    this.strategies.tick();
  }

  /** Whether the exchange has yet to tell of its account, or of an agent's order. */
  #isInDoubt({ agent, market }: { readonly agent: number; readonly market: number }): boolean {
    const { risk, execution } = this.path;
    if (!risk.desk.health[risk.desk.listing.markets[market].venue].isReconciled) return true;
    return execution.orders.unfinished.some((order) => order.plan.agent === agent && !isSettled(order));
  }

  /** How long its lists of past events may get. A desk at an exchange has no end, while a run reports them all. */
  get #listedMax(): number {
    return this.options.markets[0].instrument.isExternal ? LISTED_MAX : Infinity;
  }

  #allocateBy(policy: AllocationPolicy): void {
    const { roster, limits, strategies, equity } = this;
    const allocation = new Allocation(policy, {
      roster,
      limits,
      switches: strategies.switches,
      profitOf: (strategy) => (equity.isOpen ? strategies.profitOf(strategy) : undefined),
      changeLimits: (settings) => void this.changeLimits(settings, ALLOCATED),
    });
    this.observers.add({
      onValued: (nowNs) => allocation.tick(nowNs),
      onSwitched: ({ atNs }) => allocation.tick(atNs),
    });
  }

  /** An entry may result from the trades so far, so they are journaled first. */
  #write(entry: DeskEntry): number {
    this.ingest.checkpoint();
    return this.memory.write(entry);
  }
}
