import { assert } from "../../core/assert.ts";
import { RollingHash } from "../../core/hash.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { AgentAccount, AgentResult } from "../agent-account.ts";
import type { AgentDesk } from "../agent-desk.ts";
import type { DecisionBegun, DecisionStep, Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import type { AgentSetup, Fill, RunningAgent } from "../port.ts";
import { indicatorOf } from "./indicators.ts";
import { Notation } from "./notation.ts";
import { OwnOrders } from "./own-orders.ts";
import { Scheduler } from "./scheduler.ts";
import type { RunFacts, TraderSettings } from "./settings.ts";
import { TradeTape } from "./trade-tape.ts";
import type { HistoryStamp } from "./history.ts";
import { historyStamp } from "./history.ts";

export const MARK_FEATURE = "ai.markPrice";
export const FUNDING_FEATURE = "ai.fundingRate";

/** Results and mids at one moment, from which those of a period are computed. */
export interface ResultMark {
  readonly atNs: Nanos;
  readonly day: number;
  readonly result: AgentResult;
  /** Of the groups whose parameters the agent leases. */
  readonly groups: ReadonlyMap<string, AgentResult>;
  /** In the order of the session's markets; NaN where there was none. */
  readonly midTicks: number[];
}

interface MarketMemory {
  readonly tape: TradeTape;
  /** When the present position was opened, and the decision that last added to it or moved its exits. */
  openedNs: Nanos | undefined;
  decision: string | undefined;
}

/** The state that an agent's tools work on, whichever model or client calls them. It lasts from decision to decision. */
export class TradingSession {
  readonly agent: RunningAgent;
  readonly desk: AgentDesk;
  readonly account: AgentAccount;
  readonly settings: TraderSettings;
  readonly mode: RunFacts["mode"];
  /** Undefined unless the market is a recording. */
  readonly history: HistoryStamp | undefined;
  readonly markets: readonly Market[];
  readonly notation: Notation;
  readonly scheduler: Scheduler;
  readonly orders = new OwnOrders();
  /** When the last hour's entries were placed. */
  entriesNs: readonly Nanos[] = [];
  /** By `group.parameter`: when it was last leased. */
  readonly leasedNs = new Map<string, Nanos>();
  /** Where each period begins. */
  readonly marks: Record<"run" | "day" | "hour", ResultMark>;
  readonly #lastHour: ResultMark[] = [];
  readonly #memory: readonly MarketMemory[];

  constructor(agent: RunningAgent, { parameters, market, markets }: AgentSetup<TraderSettings>, run: RunFacts) {
    assert(agent.desk?.account !== undefined, "an AI trader trades on a desk");
    this.agent = agent;
    this.desk = agent.desk;
    this.account = agent.desk.account;
    this.settings = parameters;
    this.mode = run.mode;
    this.history = run.history && historyStamp(parameters.model, run.history);
    const { symbols } = parameters;
    this.markets =
      symbols.length === 0
        ? [market]
        : markets.filter(({ venue, symbol }) => venue === market.venue && symbols.includes(symbol));
    this.notation = new Notation(this.markets, this.account.currency, run);
    this.scheduler = new Scheduler(agent);
    this.#memory = this.markets.map(() => ({ tape: new TradeTape(), openedNs: undefined, decision: undefined }));
    const first = this.mark();
    this.marks = { run: first, day: first, hour: first };
    this.#subscribe();
    this.#keepMark(first);
  }

  memoryOf(market: Market): MarketMemory {
    return this.#memory[this.markets.indexOf(market)];
  }

  /** NaN while a side is empty. */
  midTicks(market: Market): number {
    return this.account.market(market).basis.midHalfTicks / 2 || Number.NaN;
  }

  mark(): ResultMark {
    const { account, agent, settings, markets } = this;
    const groups = new Map(settings.leases.map(({ group }) => [group, account.result(group)]));
    return {
      atNs: agent.nowNs,
      day: account.day,
      result: account.result(),
      groups,
      midTicks: markets.map((market) => this.midTicks(market)),
    };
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
    const hash = new RollingHash();
    hash.longText(JSON.stringify(prompt));
    const { name, provider } = this.settings.model;
    this.record(decision, {
      kind: "begun",
      time: this.notation.time(this.agent.nowNs),
      model: name,
      isStandIn: provider === "standIn",
      ...seen,
      promptHash: hash.digest(),
    });
  }

  record(decision: string, step: DecisionStep): void {
    const stamp = step.kind === "begun" && this.history !== undefined && { history: this.history };
    this.account.record({ decision, agent: this.agent.name, atNs: this.agent.nowNs, ...step, ...stamp });
  }

  /** @returns the decision whose order was filled; undefined for an exit */
  onFill(fill: Fill): string | undefined {
    const { market, side, qtyLots, priceTicks } = fill;
    // An earlier epoch of the desk may have left exits in a market that the scenario names no more.
    if (!this.markets.includes(market)) return undefined;
    const { notation, agent } = this;
    const order = this.orders.onFill(fill);
    const memory = this.memoryOf(market);
    if (order?.opens === true) memory.decision = order.decision;
    memory.openedNs = agent.position(market) === 0 ? undefined : (memory.openedNs ?? agent.nowNs);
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

  #subscribe(): void {
    const { agent, desk, markets, settings } = this;
    for (const market of markets) for (const depth of ["trades", "levels"] as const) agent.subscribe(market, { depth });
    desk.declareFeature({ name: MARK_FEATURE, kind: "markPrice" });
    desk.declareFeature({ name: FUNDING_FEATURE, kind: "fundingRate" });
    for (const kind of settings.indicators)
      for (const everyNs of settings.timeframes) desk.declareFeature(indicatorOf(kind, everyNs).feature);
  }

  #keepMark(mark: ResultMark): void {
    const { marks } = this;
    if (this.#lastHour.push(mark) > 61) this.#lastHour.shift();
    marks.hour = this.#lastHour[0];
    if (mark.day !== marks.day.day) marks.day = mark;
    // A run begins before its markets have prices.
    for (const [index, mid] of mark.midTicks.entries()) marks.run.midTicks[index] ||= mid;
    this.scheduler.after(NS_PER_MINUTE, () => this.#keepMark(this.mark()));
  }
}
