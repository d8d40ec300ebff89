import type { Bar } from "../../agents/bar.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Market } from "../../agents/market.ts";
import { priceOf } from "../../agents/strategy/plain-numbers.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import type { BarCommand } from "../../backtest/host/bar-command.ts";
import { BarHost } from "../../backtest/host/bar-host.ts";
import { termsOf } from "../../backtest/instruments/market-terms.ts";
import { pastBars } from "../../backtest/inputs/past-bars.ts";
import { runBacktest } from "../../backtest/run-backtest.ts";
import type { BacktestOptions, BacktestRecord } from "../../backtest/run-backtest.ts";
import { settingsOf } from "../../backtest/settings.ts";
import type { HoldingView } from "../../runs/dashboard/state.ts";
import { candleOf, chartUntil, ownerKey, tradeChart, tradeViews } from "../../runs/dashboard/trades/trade-chart.ts";
import type {
  Candle,
  ChartRow,
  ExitLevels,
  Owner,
  StrategyChart,
  TradeChart,
  TradeList,
  TradeSource,
  TradeView,
} from "../../runs/dashboard/trades/trade-views.ts";
import type { TradedQuestions } from "../../runs/dashboard/trades/traded-questions.ts";

/** One rerun keeps this many bars on either side of a trade's entry and exit, which also serves its neighbours. */
const REACH_BARS = 40_000;

type Levels = Partial<Record<"stopTicks" | "profitTicks", number | undefined>>;

/** What a rerun is for: a trade, or one moment of an agent in a market. */
type Span = Owner & Pick<TradeView, "entryMs" | "exitMs">;

/** The trades of a backtest. Its candles may be too many to keep, so it is run again for those around a trade. */
export class BacktestTrades implements TradeSource {
  readonly #record: BacktestRecord;
  readonly #originMs: number;
  readonly #load: () => Promise<BacktestOptions>;
  readonly #questions: TradedQuestions;
  #kept: { readonly trade: Span; readonly rows: Promise<ChartRow[]> } | undefined;

  /** @param load gives a fresh copy of the agent each time */
  constructor(
    record: BacktestRecord,
    originMs: number,
    load: () => Promise<BacktestOptions>,
    questions: TradedQuestions,
  ) {
    this.#questions = questions;
    this.#record = record;
    this.#originMs = originMs;
    this.#load = load;
  }

  list(): TradeList {
    const originMs = this.#originMs;
    const trips = this.#record.trades.concat(this.#record.openTrades);
    const trades = tradeViews(
      trips.map((trip) => ({ ...trip, entryMs: trip.entryMs - originMs, exitMs: trip.exitMs - originMs })),
    );
    const { members, curve, startingCash } = this.#record;
    // A swarm's playback has no desk whose equity could be drawn.
    const profits =
      members && curve.timeMs.map((timeMs, at) => [timeMs - originMs, curve.equity[at] - startingCash] as const);
    return { originMs, trades, ...(profits && { curve: profits }), problems: [] };
  }

  async chart(trade: TradeView): Promise<TradeChart> {
    const chart = await tradeChart(
      trade,
      await this.#rowsAround(trade),
      this.#record.fills.map((fill) => ({ ...fill, timeMs: fill.timeMs - this.#originMs })),
    );
    return this.#questions.addedTo(chart, trade, { originMs: this.#originMs, barMs: this.#record.barMs });
  }

  /** What an agent had seen of a market by a time. */
  async chartUntil(owner: Owner, timeMs: number): Promise<StrategyChart> {
    const originMs = this.#originMs;
    const { startMs, endMs } = this.#record;
    const untilMs = Math.min(timeMs, endMs - originMs);
    const rows = await this.#rowsAround({ ...owner, entryMs: untilMs, exitMs: untilMs });
    const all = { candles: [] as Candle[], exits: [] as ExitLevels[] };
    for (const row of rows)
      if ("close" in row) all.candles.push(row);
      else all.exits.push(row);
    const { candles, exits } = chartUntil(all, untilMs);
    const marked = candles.map((candle) =>
      candle.timeMs + candle.lengthMs <= startMs - originMs ? Object.assign({ isWarmUp: true }, candle) : candle,
    );
    return { agent: owner.agent, originMs, candles: marked, exits, isForgotten: false };
  }

  #rowsAround(trade: Span): Promise<ChartRow[]> {
    const serves = (kept: Span): boolean =>
      ownerKey(kept) === ownerKey(trade) &&
      [trade.entryMs, trade.exitMs].every((timeMs) => this.#barsFrom(kept, timeMs) < REACH_BARS / 2);
    if (this.#kept === undefined || !serves(this.#kept.trade)) this.#kept = { trade, rows: this.#rerun(trade) };
    return this.#kept.rows.catch((error: unknown) => {
      this.#kept = undefined;
      throw error;
    });
  }

  /** A swarm's member may have longer bars than the record. */
  #barsFrom({ entryMs, exitMs }: Span, timeMs: number, lengthMs = 0): number {
    return Math.min(Math.abs(timeMs - entryMs), Math.abs(timeMs - exitMs)) / Math.max(lengthMs, this.#record.barMs);
  }

  async #rerun(trade: Span): Promise<ChartRow[]> {
    const [options, originMs, { barMs }] = [await this.#load(), this.#originMs, this.#record];
    const owner = { agent: trade.agent, instrument: trade.instrument };
    const isNear = ({ openMs, closeMs }: Bar): boolean =>
      this.#barsFrom(trade, openMs - originMs, closeMs - openMs) < REACH_BARS;
    const rows: ChartRow[] = [];
    let market: Market | undefined;
    // What the agent has just asked for. It may be reached before the next close.
    let asked: Levels = {};
    const take = (command: BarCommand): void => {
      if (command.kind === "setExits") Object.assign(asked, command.exits);
      else if (command.kind === "submit") Object.assign(asked, command.request.exits);
    };
    // A swarm tells of its commands only at its end, and not whose they were.
    const isSwarm = this.#record.members !== undefined;
    const onAgent = (agent: HostedAgent): void => {
      if (agent.name !== trade.agent) return;
      market = agent.host.port.markets.find(({ symbol, venue }) =>
        [symbol, `${symbol}@${venue}`].includes(trade.instrument),
      );
      agent.onSight = (sight) => {
        const bar = sight.bars.find((each) => each.market === market);
        if (bar === undefined) return;
        if (isSwarm) for (const command of unsentBy(agent, bar.market)) take(command);
        if (isNear(bar)) {
          const { stopTicks, profitTicks } = { ...agent.host.port.holding(bar.market), ...asked };
          const [stop, target] = [stopTicks, profitTicks].map((ticks) =>
            typeof ticks === "number" ? priceOf(bar.market, ticks) : undefined,
          );
          rows.push(
            { ...owner, ...candleOf(bar, originMs, sight.linesOf(bar.market)) },
            { ...owner, timeMs: bar.closeMs - originMs, stop, target },
          );
        }
        asked = {};
      };
    };
    const onCommand: BacktestOptions["onCommand"] = (_timeMs, command, symbol) => {
      if (!isSwarm && symbol === trade.instrument) take(command);
    };
    const toMs = Math.min(options.toMs ?? Infinity, originMs + trade.exitMs + REACH_BARS * barMs);
    await withConsole("nowhere", () => runBacktest({ ...options, onAgent, onCommand, toMs }));
    const data = [options.bars, ...(options.others ?? [])].find(({ symbol }) => symbol === trade.instrument);
    if (rows.length > 0 || data === undefined || market === undefined) return rows;
    // An agent without the strategy layer is shown on the candles of its data.
    const bars = pastBars({ ...termsOf(data, settingsOf(options)), actions: [] }, market, {
      intervalMs: barMs,
      count: 4 * REACH_BARS,
      startMs: toMs,
    });
    return bars.map((bar) => Object.assign(candleOf(bar, originMs, {}), owner));
  }
}

function unsentBy({ host }: HostedAgent, market: Market): readonly BarCommand[] {
  return host instanceof BarHost ? (host.port.lanes.find(({ desk }) => desk.market === market)?.outbox ?? []) : [];
}

/** The open positions of a backtest's agents. */
export function backtestHoldings(
  agents: readonly HostedAgent[],
  markets: readonly { symbol: string; venue: string }[],
): HoldingView[] {
  return agents.flatMap((agent) =>
    agent.host.port.markets.flatMap((own) => {
      const lots = agent.position(own);
      if (lots === 0) return [];
      const { averageTicks, stopTicks = null, profitTicks = null } = agent.host.port.holding(own);
      const market = markets.findIndex(({ symbol, venue }) => symbol === own.symbol && venue === own.venue);
      return { agent: agent.name, market, lots, costTicks: averageTicks, stopTicks, targetTicks: profitTicks };
    }),
  );
}
