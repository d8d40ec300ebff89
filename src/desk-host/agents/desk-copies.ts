import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { BarFeed } from "../../agents/strategy/bar-feed.ts";
import type { PlainHolding } from "../../agents/strategy/plain-holding.ts";
import type { Copies } from "../../agents/strategy/strategy-port.ts";
import { type ResultsOf, TradeLog } from "../../agents/strategy/trade-log.ts";
import { byName, namesOf } from "../../agents/find-markets.ts";
import { assert } from "../../core/assert.ts";
import type { ClosedTrade } from "../../desk/model/entries/saved-strategy.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { StrategyMemory } from "./strategy-memory.ts";

/** Where an agent trades, and where its bars come from once it has said so. */
interface Place {
  readonly markets: readonly Market[];
  readonly feed?: BarFeed;
}

/** What the agents of each strategy on a desk know of each other. */
export class DeskCopies {
  readonly #desk: DeskAgentsDependencies;
  readonly #members: readonly (HostedAgent | undefined)[];
  readonly #memory: StrategyMemory;
  /** By strategy. Removed agents stay, because their profit is still the strategy's. */
  readonly #agents: ReadonlyMap<number, readonly number[]>;
  readonly #places = new Map<number, Place>();

  constructor(desk: DeskAgentsDependencies, members: readonly (HostedAgent | undefined)[], memory: StrategyMemory) {
    const { roster } = desk.options;
    this.#desk = desk;
    this.#members = members;
    this.#memory = memory;
    this.#agents = Map.groupBy(roster.agents.keys(), (agent) => roster.strategyOf[agent]);
  }

  place(agent: number, place: Place): void {
    this.#places.set(agent, place);
  }

  /** Undefined until the agent has said where it trades. */
  marketsOf(agent: number): readonly Market[] | undefined {
    return this.#places.get(agent)?.markets;
  }

  hasOwnBudget(agent: number): boolean {
    const { ownBudgets, roster } = this.#desk.options;
    return ownBudgets?.units[roster.strategyOf[agent]] !== undefined;
  }

  /** The agents whose profit and positions count in an agent's equity, itself included. */
  sharersOf(agent: number): readonly number[] {
    return this.hasOwnBudget(agent) ? this.#ofStrategy(agent) : [agent];
  }

  /** Whether another agent of its strategy may still send orders for the last close. */
  awaitsOthers(agent: number): boolean {
    const ownFeed = this.#places.get(agent)?.feed;
    return this.#ofStrategy(agent).some((other) => {
      const feed = this.#places.get(other)?.feed;
      const awaitsBar = feed !== ownFeed && feed?.awaitsBars === true;
      return other !== agent && (awaitsBar || this.#members[other]?.strategy?.isDeciding === true);
    });
  }

  /** @returns undefined if it has its money for itself */
  seenBy(agent: number): Copies | undefined {
    const sharers = this.sharersOf(agent);
    const others = sharers.filter((other) => other !== agent && !this.#desk.options.roster.former.has(other));
    if (others.length === 0) return undefined;
    const traderOf = (market: Market): number => others.find((other) => this.#trades(other, market)) ?? agent;
    const marketsOfAll = (): Market[] => sharers.flatMap((each) => this.#places.get(each)?.markets ?? []);
    return {
      get symbols() {
        return [...new Set(namesOf(marketsOfAll()))].sort(byName);
      },
      value: () => others.reduce((sum, other) => sum + this.#valueOf(other), 0),
      has: (market) =>
        !this.#trades(agent, market) && this.#memberOf(agent).position(market) === 0 && traderOf(market) !== agent,
      holding: (market) => this.#holding(traderOf(market), market),
      trades: (market, count) => this.#closedTrades(traderOf(market), market, count),
    };
  }

  #ofStrategy(agent: number): readonly number[] {
    return this.#agents.get(this.#desk.options.roster.strategyOf[agent]) ?? [agent];
  }

  #trades(agent: number, market: Market): boolean {
    return this.#places.get(agent)?.markets.includes(market) === true;
  }

  #valueOf(agent: number): number {
    const { portfolio } = this.#desk.strategies.pathOf(agent);
    let value = 0;
    for (const [at, { lots }] of portfolio.subAccounts[agent].positions.entries())
      if (lots !== 0) value += this.#holding(agent, this.#desk.options.markets[at]).value;
    return value;
  }

  #holding(agent: number, market: Market): PlainHolding {
    return this.#memberOf(agent).holding(market, this.#places.get(agent)?.feed?.lastBarOf(market));
  }

  /** From the journal, because that copy may be starting, or have failed. */
  #closedTrades(agent: number, market: Market, count: number | undefined): ClosedTrade[] {
    const log = new TradeLog(tradeResultsOf(this.#desk, agent));
    log.restore(this.#memory.of(this.#desk.options.roster.agents[agent])?.trades, [market]);
    return log.last(market, count);
  }

  #memberOf(agent: number): HostedAgent {
    const member = this.#members[agent];
    assert(member !== undefined, "all agents of the roster are hosted before the first one starts");
    return member;
  }
}

/** An agent's closed trades by the books that it trades in. */
export function tradeResultsOf({ options, strategies }: DeskAgentsDependencies, agent: number): ResultsOf {
  return (market) => strategies.pathOf(agent).history.resultsOf(agent, options.markets.indexOf(market)).closed;
}
