import type { Followed } from "../../../agents/hosted-agent.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import type { AgentCharts } from "../state.ts";
import { ChartRecorder } from "./chart-recorder.ts";
import type { ExitLevels } from "../../../results/performance/track-record.ts";
import { ownerKey } from "../../charts/trade-index.ts";
import { CHART_BARS, chartUntil } from "./trade-chart.ts";
import type { Candle, ChartQuery, ChartRow, StrategyChart } from "./trade-views.ts";

/** A stop may move at each valuation, so its levels are bounded apart from the candles. */
const EXITS_MAX = 2 * CHART_BARS;
/** A past moment that is left with fewer candles than this needs a replay. */
const BARS_ENOUGH = 100;

/** One agent in one market. */
interface Lane {
  readonly candles: Candle[];
  readonly exits: ExitLevels[];
  /** When the agent last started. */
  startMs: number;
  hasForgotten: boolean;
}

/** The latest candles of each strategy on a desk, whether it has traded or not. They take a fixed amount of memory. */
export class RecentCharts {
  readonly #lanes = new Map<string, Lane>();
  readonly #agents = new Map<string, { readonly desk: Desk; readonly charts: AgentCharts }>();

  /** Call it before the desk starts. A restarted desk continues the charts of the one that it replaces. */
  watch(desk: Desk): void {
    for (const member of desk.agents.members)
      if (member !== undefined) member.onFollow = (followed) => this.#onFollow(desk, member.name, followed);
    void new ChartRecorder(desk, (row) => this.#add(row), { handsOutAll: true });
  }

  /** Undefined unless the agent decides on bars. */
  of(agent: string): AgentCharts | undefined {
    return this.#agents.get(agent)?.charts;
  }

  /** @returns undefined if the agent has no chart of that market */
  chart({ agent, market, timeMs = Infinity }: ChartQuery): StrategyChart | undefined {
    const desk = this.#agents.get(agent)?.desk;
    const lane = desk && this.#lanes.get(keyOf(desk, agent, market));
    if (desk === undefined || lane === undefined) return undefined;
    const { candles, exits } = chartUntil(lane, timeMs);
    const { originMs } = desk.agents.onBars.bars;
    return { agent, originMs, candles, exits, isForgotten: lane.hasForgotten && candles.length < BARS_ENOUGH };
  }

  #onFollow(desk: Desk, agent: string, { markets, intervalMs, hasOnBar, hasOnBook }: Followed): void {
    if (!hasOnBar) return;
    const numbers = markets.map((market) => desk.options.markets.indexOf(market));
    const startMs = desk.acting.nowNs / 1e6;
    this.#agents.set(agent, { desk, charts: { markets: numbers, intervalMs, hasOnBook } });
    for (const market of numbers) {
      const key = keyOf(desk, agent, market);
      this.#lanes.set(key, { candles: [], exits: [], hasForgotten: false, ...this.#lanes.get(key), startMs });
    }
  }

  #add({ agent, instrument, venue, ...row }: ChartRow): void {
    const lane = this.#lanes.get(ownerKey({ agent, instrument, venue }));
    if (lane === undefined) return;
    const { candles, exits } = lane;
    if (!("close" in row)) {
      if (exits.push(row) > EXITS_MAX) exits.shift();
      return;
    }
    // A restarted strategy warms up on candles that it has had.
    if (row.timeMs <= (candles.at(-1)?.timeMs ?? -Infinity) + row.lengthMs / 2) return;
    candles.push(row.timeMs + row.lengthMs <= lane.startMs ? { ...row, isWarmUp: true } : row);
    if (candles.length <= CHART_BARS) return;
    candles.shift();
    lane.hasForgotten = true;
  }
}

function keyOf({ options }: Desk, agent: string, market: number): string {
  const { symbol = "", venue } = options.markets.at(market) ?? {};
  return ownerKey({ agent, instrument: symbol, venue });
}
