import type { ProfitParts } from "../../desk/monitor/desk-equity.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { Desk } from "../../desk-host/desk.ts";

/** Where the profit of a strategy, or of the house, came from, as decimal text in the asset in which the desk reports. */
export interface DeskBookSummary {
  readonly name: string;
  /** Of what was closed, at the average cost of what was held; and where what came first goes first. */
  readonly realized: string;
  readonly realizedFifo: string;
  /** Of what is held, if the desk got out now. */
  readonly unrealized: string;
  /** Paid, less rebates. */
  readonly fees: string;
  /** Received for holding positions, less what was paid. */
  readonly funding: string;
}

/** By strategy, and the house's where it has any: agents' books, added up. Together they are the desk's profit. */
export function booksOf(
  desk: Desk,
  text: (units: number) => string,
  impactOf: (agent: number) => number,
): readonly DeskBookSummary[] {
  const { roster, equity } = desk;
  const summed = (agents: readonly number[], part: keyof ProfitParts): number =>
    agents.reduce((sum, agent) => sum + equity.partsOf(agent)[part], 0);
  const books = [...roster.strategies.keys()].map((strategy) => ({
    name: roster.strategies[strategy],
    agents: [...roster.agents.keys()].filter((agent) => roster.strategyOf[agent] === strategy),
  }));
  const hasHouse = Object.values(equity.partsOf(HOUSE)).some((units) => units !== 0);
  return [...books, ...(hasHouse ? [{ name: roster.agents[HOUSE], agents: [HOUSE] }] : [])].map(({ name, agents }) => ({
    name,
    realized: text(summed(agents, "realizedUnits")),
    realizedFifo: text(summed(agents, "realizedFifoUnits")),
    unrealized: text(summed(agents, "unrealizedUnits") - agents.reduce((sum, agent) => sum + impactOf(agent), 0)),
    fees: text(summed(agents, "feeUnits")),
    funding: text(summed(agents, "fundingUnits")),
  }));
}
