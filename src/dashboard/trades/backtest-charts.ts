import type { Followed, HostedAgent } from "../../agents/hosted-agent.ts";
import type { AgentCharts, RunInfo } from "../../runs/dashboard/state.ts";
import type { ChartQuery, Owner, StrategyChart } from "../../runs/dashboard/trades/trade-views.ts";
import type { BacktestTrades } from "./backtest-trades.ts";

/** The copy of a strategy that trades in a market. */
type Drawn = Pick<Owner, "agent" | "instrument">;

/** Which of a backtest's agents have candles of their own, and in which markets. */
export class BacktestCharts {
  /** Set at the backtest's end. */
  trades: BacktestTrades | undefined;
  readonly #followed = new Map<HostedAgent, Followed | undefined>();
  readonly #listed = new Map<string, { readonly charts: AgentCharts; readonly agents: ReadonlyMap<number, Drawn> }>();
  #rowMs = 0;

  /** Call it before the agent starts. */
  watch(agent: HostedAgent): void {
    this.#followed.set(agent, undefined);
    agent.onFollow = (followed) => void this.#followed.set(agent, followed);
  }

  /**
   * Gathers the copies of a strategy under the name that the page lists, once they have started.
   * @param copies their names, unless all agents are meant
   */
  list(name: string, { markets }: RunInfo, rowMs: number, copies?: readonly string[]): void {
    this.#rowMs = rowMs;
    const agents = new Map<number, Drawn>();
    let intervalMs = rowMs;
    let hasOnBook = false;
    for (const [agent, followed] of this.#followed) {
      // An agent without the strategy layer follows nothing, and is shown on the candles of its data.
      if (copies?.includes(agent.name) === false || followed?.hasOnBar === false) continue;
      intervalMs = followed?.intervalMs ?? rowMs;
      hasOnBook ||= followed?.hasOnBook === true;
      for (const { symbol, venue } of followed?.markets ?? agent.host.port.markets) {
        const atVenue = markets.findIndex((each) => each.symbol === symbol && each.venue === venue);
        const market = atVenue >= 0 ? atVenue : markets.findIndex((each) => each.symbol === symbol);
        const instrument = atVenue >= 0 ? `${symbol}@${venue}` : symbol;
        if (market >= 0) agents.set(market, { agent: agent.name, instrument });
      }
    }
    if (agents.size > 0)
      this.#listed.set(name, { charts: { markets: [...agents.keys()], intervalMs, hasOnBook }, agents });
  }

  of(name: string): AgentCharts | undefined {
    return this.#listed.get(name)?.charts;
  }

  async chart({ agent, market, timeMs = Infinity }: ChartQuery): Promise<StrategyChart | undefined> {
    const drawn = this.#listed.get(agent)?.agents.get(market);
    // A moment is a whole row, dated by its opening.
    return drawn && this.trades?.chartUntil(drawn, Math.round(timeMs) + this.#rowMs);
  }
}
