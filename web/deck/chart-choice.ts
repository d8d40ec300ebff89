import type { Flight } from "../session/flight.ts";
import type { AgentView } from "../../src/runs/dashboard/state.ts";

/** In the address, the choice of the market's own prices. No agent has a name with a space. */
export const MARKET_CHART = "the market";

export interface ChartChoice {
  /** The strategies that decide on the selected market's bars, under names that hold in their other markets too. */
  readonly strategies: ReadonlyMap<string, AgentView>;
  readonly name: string;
  /** Undefined for the market's own prices. */
  readonly agent: AgentView | undefined;
}

/** A strategy's chart comes first, unless it is one agent among others in a simulated market. */
export function chartChoice({ run, live, now, desk, market, address }: Flight): ChartChoice {
  // A strategy that had not started at the moment shown has its chart all the same.
  const own = now.agents
    .map((agent, at) => Object.assign({}, agent, { charts: live.now.agents.at(at)?.charts }))
    .filter((agent) => agent.desk === (desk?.name ?? null));
  const charted = own.filter(({ charts }) => charts?.markets.includes(market));
  const nameOf = (agent: AgentView): string =>
    agent.desk !== null && charted.filter(({ strategy }) => strategy === agent.strategy).length === 1
      ? agent.strategy
      : agent.name;
  const strategies = new Map(charted.map((agent) => [nameOf(agent), agent]));
  const leads = run.mode !== "SIM" || own.every(({ charts }) => charts !== undefined);
  const first = (leads ? [...strategies.keys()].at(0) : undefined) ?? MARKET_CHART;
  const asked = address.chart ?? first;
  const name = asked === MARKET_CHART || strategies.has(asked) ? asked : first;
  return { strategies, name, agent: strategies.get(name) };
}
