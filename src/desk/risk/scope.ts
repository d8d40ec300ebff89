import type { DeskListing } from "../model/listing.ts";
import type { Roster } from "../model/roster.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import type { Scope } from "../model/scope.ts";

/**
 * Every scope of a desk. An order lies in five of them: those of its agent, its strategy, its venue, its instrument
 * (wherever it is traded), and the portfolio. On the desk of a swarm it also lies in `swarm`, whose equity is the profit
 * of all members, without the owner's other coins.
 */
export class Scopes {
  readonly all: readonly Scope[];
  readonly portfolio: Scope;
  readonly #byMarketAndAgent: readonly (readonly Scope[])[];
  readonly #agents: number;

  constructor(listing: DeskListing, roster: Roster, isSwarm = false) {
    const rows = rowsOf(roster);
    const every = listing.markets.map(({ number }) => number);
    const all: Scope[] = [];
    const add = (kind: ScopeKind, name: string, row: number, markets: readonly number[]): Scope => {
      const { member, symbol, title = name } = namesOfScope(roster, kind, name);
      const scope: Scope = { kind, name, title, member, symbol, number: all.length, row, markets, limits: {} };
      all.push(scope);
      return scope;
    };
    const agents = roster.agents.map((name, agent) => add("agent", name, agent, every));
    const strategies = roster.strategies.map((name, place) => add("strategy", name, rows.strategy(place), every));
    const venues = listing.venues.map((name, venue) => {
      const markets = listing.markets.filter((market) => market.venue === venue);
      return add(
        "venue",
        name,
        rows.total,
        markets.map(({ number }) => number),
      );
    });
    const symbols = [...new Set(listing.markets.map(({ listed }) => listed.instrument.symbol))];
    const instruments = symbols.map((symbol) => {
      const markets = listing.markets.filter(({ listed }) => listed.instrument.symbol === symbol);
      return add(
        "instrument",
        symbol,
        rows.total,
        markets.map(({ number }) => number),
      );
    });
    const portfolio = add("portfolio", "portfolio", rows.total, every);
    const swarm = isSwarm ? [add("swarm", "swarm", rows.total, every)] : [];
    this.all = all;
    this.portfolio = portfolio;
    this.#agents = roster.agents.length;
    this.#byMarketAndAgent = listing.markets.flatMap(({ venue, listed }) =>
      agents.map((agent, number) => {
        const strategy = strategies[roster.strategyOf[number]];
        const instrument = instruments[symbols.indexOf(listed.instrument.symbol)];
        if (strategy === undefined) return [agent, venues[venue], instrument, portfolio];
        return [agent, strategy, venues[venue], instrument, ...swarm, portfolio];
      }),
    );
  }

  /** The scopes in which an order lies, from the narrowest on. The house has no strategy. */
  of(market: number, agent: number): readonly Scope[] {
    return this.#byMarketAndAgent[market * this.#agents + agent];
  }

  ofStrategy(strategy: number): Scope {
    return this.all[this.#agents + strategy];
  }

  find(kind: ScopeKind, name: string): Scope | undefined {
    return this.all.find((scope) => scope.kind === kind && scope.name === name);
  }
}

function namesOfScope(roster: Roster, kind: ScopeKind, name: string): Pick<Scope, "member" | "symbol" | "title"> {
  if (kind === "agent") return roster.namesOf(name);
  if (kind === "strategy") return { member: name };
  return kind === "instrument" ? { symbol: name } : {};
}

/** Rows of `Exposure`: the agents', then the strategies', then the desk's. */
export function rowsOf(roster: Roster): {
  readonly count: number;
  readonly total: number;
  strategy(number: number): number;
} {
  const agents = roster.agents.length;
  const total = agents + roster.strategies.length;
  return { count: total + 1, total, strategy: (number) => agents + number };
}
