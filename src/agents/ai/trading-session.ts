import { assert } from "../../core/assert.ts";
import { RollingHash } from "../../core/hash.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { AgentAccount } from "../agent-account.ts";
import type { AgentDesk, AgentSignal } from "../agent-desk.ts";
import type { DecisionBegun, DecisionStep, Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import type { AgentSetup, RunningAgent } from "../port.ts";
import type { Bar } from "../bar.ts";
import type { Adjustment } from "../strategy/adjustment.ts";
import { lotsOf, priceOf, qtyOf } from "../strategy/plain-numbers.ts";
import type { HostedFill } from "../strategy/working-orders.ts";
import { Charts } from "./charts.ts";
import { Lessons } from "./lessons.ts";
import { Periods } from "./periods.ts";
import { Scorekeeper } from "./scorekeeper.ts";
import { TradeJournal } from "./trade-journal.ts";
import type { Remembered } from "./trader-memory.ts";
import { TraderMemory } from "./trader-memory.ts";
import { WakeWatch } from "./wake-watch.ts";
import { bps, Notation } from "./notation.ts";
import { OwnOrders } from "./own-orders.ts";
import { Scheduler } from "./scheduler.ts";
import type { SessionCore } from "./session-core.ts";
import type { RunFacts, TraderSettings } from "./settings.ts";
import { TradeTape } from "./trade-tape.ts";
import type { HistoryStamp } from "./history.ts";
import { historyStamp } from "./history.ts";
import { ColumnFacts } from "./column-facts.ts";

/** Positions need decisions even if the exchange withholds its candles. */
const HISTORY_WAIT_NS = NS_PER_MINUTE;

interface MarketMemory {
  readonly tape: TradeTape;
  /** The product of its splits so far. */
  splits: number;
  /** The decision that last added to the position or moved its exits. */
  decision: string | undefined;
}

export function marketsOf({ parameters: { symbols }, market, markets }: AgentSetup<TraderSettings>): readonly Market[] {
  return symbols.length === 0
    ? [market]
    : markets.filter(({ venue, symbol }) => venue === market.venue && symbols.includes(symbol));
}

/** The state that an agent's tools work on, whichever model or client calls them. It lasts from decision to decision. */
export class TradingSession implements SessionCore {
  readonly agent: RunningAgent;
  readonly desk: AgentDesk;
  readonly account: AgentAccount;
  readonly settings: TraderSettings;
  readonly mode: RunFacts["mode"];
  readonly candles: RunFacts["candles"];
  readonly startedNs: Nanos;
  readonly endNs: Nanos;
  /** Undefined unless the market is a recording. */
  readonly history: HistoryStamp | undefined;
  readonly markets: readonly Market[];
  readonly notation: Notation;
  readonly scheduler: Scheduler;
  readonly orders = new OwnOrders();
  readonly memory: TraderMemory;
  readonly state: Remembered;
  readonly charts: Charts;
  readonly columns: ColumnFacts;
  readonly periods: Periods;
  readonly lessons: Lessons;
  readonly wake: WakeWatch;
  readonly trades: TradeJournal = new TradeJournal(this);
  readonly scores: Scorekeeper = new Scorekeeper(this);
  /** The signals that have called for the next decision. They may expire before it. */
  readonly heard: AgentSignal[] = [];
  /** By `group.parameter`: when it was last leased. */
  readonly leasedNs = new Map<string, Nanos>();
  /** Called whenever a decision could begin: at each close on candles, and otherwise once a second. */
  onLook: (() => void) | undefined;
  #closeMs: number | undefined;
  readonly #atCloses: { readonly dueMs: number; readonly run: () => void }[] = [];
  readonly #promptHashes = new WeakMap<object, string>();
  readonly #longOnly: readonly string[];
  readonly #memory: readonly MarketMemory[];

  constructor(agent: RunningAgent, setup: AgentSetup<TraderSettings>, run: RunFacts) {
    const { parameters } = setup;
    assert(agent.desk?.account !== undefined, "an AI trader trades on a desk");
    this.agent = agent;
    this.desk = agent.desk;
    this.account = agent.desk.account;
    this.settings = parameters;
    this.mode = run.mode;
    this.endNs = run.endNs ?? Infinity;
    this.candles = run.candles;
    this.startedNs = agent.nowNs;
    this.history = run.history && historyStamp(parameters.model, run.history);
    this.markets = marketsOf(setup);
    this.notation = new Notation(this.markets, this.account, run);
    this.scheduler = new Scheduler(agent);
    this.#memory = this.markets.map(() => ({ tape: new TradeTape(), splits: 1, decision: undefined }));
    this.memory = new TraderMemory(this.account.port.store);
    this.state = this.memory.state;
    this.charts = new Charts(this);
    this.columns = new ColumnFacts(this, run.history?.disguise !== undefined);
    this.periods = new Periods(this);
    this.lessons = new Lessons(this);
    this.wake = new WakeWatch(this, (timeframe) => this.charts.lastCloseMs(timeframe));
    this.#longOnly = run.longOnly ?? [];
  }

  start(): void {
    const { account, agent, charts, markets, memory } = this;
    for (const fill of memory.missedFills) {
      const market = markets.find(({ symbol }) => symbol === fill.symbol);
      if (market !== undefined && this.state.open[fill.symbol] !== undefined) this.trades.onFill(market, fill);
      this.wake.add("exit");
      memory.save({ symbol: fill.symbol, side: fill.side, tradeId: fill.tradeId });
    }
    this.trades.settle();
    const follow = (): void =>
      charts.follow({
        onBars: (bars) => this.#onBars(bars),
        onAdjustment: (market, adjustment) => this.#adjust(market, adjustment),
      });
    if (account.port.store === undefined) follow();
    else account.port.store.whenReady(markets, follow);
    if (this.candles !== undefined) return;
    for (const market of markets) for (const depth of ["trades", "levels"] as const) agent.subscribe(market, { depth });
    account.followStatistics?.(markets);
    this.#every(NS_PER_MINUTE, () => this.periods.advance());
    this.#every(NS_PER_SECOND, () => {
      for (const market of markets) this.wake.onPrices(market, priceOf(market, this.midTicks(market)));
      if (charts.isLoaded || agent.nowNs >= this.startedNs + HISTORY_WAIT_NS) this.onLook?.();
    });
  }

  get isClient(): boolean {
    return this.settings.model.provider === "mcp";
  }

  get nowMs(): number {
    return this.account.originMs + Math.floor(this.agent.nowNs / NS_PER_MILLISECOND);
  }

  /** The time of the prices. Waits count from it, so that on candles a model's latency does not make them miss a close. */
  get seenMs(): number {
    return this.#closeMs ?? this.nowMs;
  }

  /** Runs code with the first prices after a delay. */
  later(delayNs: Nanos, run: () => void): void {
    if (this.candles === undefined) this.scheduler.after(delayNs, run);
    else this.#atCloses.push({ dueMs: this.seenMs + delayNs / NS_PER_MILLISECOND, run });
  }

  canShort(market: Market): boolean {
    return this.account.port.canShort?.(market) ?? !this.#longOnly.includes(market.symbol);
  }

  memoryOf(market: Market): MarketMemory {
    return this.#memory[this.markets.indexOf(market)];
  }

  /** NaN while a side is empty. */
  midTicks(market: Market): number {
    return this.account.market(market).basis.midHalfTicks / 2 || Number.NaN;
  }

  roundTripBps(market: Market): number | null {
    const { bidTicks, askTicks, takerFeeMillionths } = this.account.market(market);
    return bps((askTicks - bidTicks) / this.midTicks(market) + (2 * takerFeeMillionths) / 1e6);
  }

  /** What every snapshot and tool result carries. `sequence` grows with each market event that the desk has seen. */
  stamp(): Facts {
    const sequence = this.markets.reduce((sum, market) => sum + this.account.market(market).basis.sequence, 0);
    return { mode: this.mode, as_of: this.notation.time(this.agent.nowNs), sequence };
  }

  /** Records the first step of a decision. */
  begin(
    decision: string,
    { prompt, ...seen }: Pick<DecisionBegun, "wokenBy" | "snapshot" | "outsideTexts"> & { prompt: object },
  ): void {
    const { name, provider } = this.settings.model;
    this.record(decision, {
      kind: "begun",
      time: this.notation.time(this.agent.nowNs),
      model: name,
      isStandIn: provider === "standIn",
      ...seen,
      promptHash: this.#promptHashes.get(prompt) ?? this.#hashOf(prompt),
    });
  }

  record(decision: string, step: DecisionStep): void {
    const stamp = step.kind === "begun" && this.history !== undefined && { history: this.history };
    this.account.record({
      decision,
      agent: this.agent.name,
      atNs: this.agent.nowNs,
      ...step,
      ...stamp,
      ...(step.kind === "ended" && this.lessons.unrecorded()),
    });
  }

  /** @returns the decision whose order was filled; undefined for an exit */
  onFill(fill: HostedFill): string | undefined {
    const { market, side, qtyLots, priceTicks, fee = 0, exit } = fill;
    // An earlier epoch of the desk may have left exits in a market that the scenario names no more.
    if (!this.markets.includes(market)) return undefined;
    const { notation, account } = this;
    const order = this.orders.onFill(fill);
    const memory = this.memoryOf(market);
    if (order?.opens === true) memory.decision = order.decision;
    const trade = this.state.open[market.symbol];
    const heldLots = trade === undefined ? 0 : trade.sign * lotsOf(market, trade.entries.qty - trade.exits.qty);
    this.scores.onFill(fill, heldLots, order?.decision);
    this.trades.onFill(
      market,
      { side, price: priceOf(market, priceTicks), qty: qtyOf(market, qtyLots), fee, exit },
      order,
    );
    // The desk journals a fill only after it has reported it.
    account.port.store?.after(0, () => {
      this.trades.settle();
      this.memory.save({ symbol: market.symbol, side, tradeId: String(fill.tradeId) });
    });
    const decision = order?.decision ?? memory.decision;
    const traded = {
      symbol: notation.symbol(market),
      side,
      quantity: notation.quantity(market, qtyLots),
      price: notation.distance(market, priceTicks),
    };
    if (decision !== undefined) this.record(decision, { kind: "fill", ...traded, isExit: order === undefined });
    return order?.decision;
  }

  #hashOf(prompt: object): string {
    const hash = new RollingHash();
    hash.longText(JSON.stringify(prompt));
    const digest = hash.digest();
    this.#promptHashes.set(prompt, digest);
    return digest;
  }

  #every(intervalNs: Nanos, run: () => void): void {
    this.scheduler.after(intervalNs - (this.agent.nowNs % intervalNs), () => this.#every(intervalNs, run));
    run();
  }

  #onBars(bars: readonly Bar[]): void {
    if (this.candles === undefined) return;
    this.#closeMs = this.nowMs;
    for (const { market, high, low } of bars) this.wake.onPrices(market, high, low);
    this.periods.advance();
    while (this.#atCloses.length > 0 && this.#atCloses[0].dueMs <= this.#closeMs) this.#atCloses.shift()?.run();
    if (this.charts.isWarm) this.onLook?.();
    else this.columns.skipTexts();
  }

  #adjust(market: Market, adjustment: Adjustment): void {
    this.memoryOf(market).splits *= adjustment.split;
    this.trades.onSplit(market, adjustment.split);
    this.scores.onSplit(market, adjustment.split);
    this.orders.adjust(market, adjustment, this.agent.orders);
    this.wake.adjust(market, adjustment);
  }
}
