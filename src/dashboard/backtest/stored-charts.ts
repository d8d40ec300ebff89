import { join } from "node:path";
import type { StoredLane } from "../../runs/charts/chart-file.ts";
import type { ChartReader } from "../../runs/charts/chart-reader.ts";
import { BARS_AFTER, BARS_BEFORE, BARS_WITHIN, CHART_BARS } from "../../runs/dashboard/trades/trade-chart.ts";
import type {
  ChartFill,
  ChartQuery,
  ChartSource,
  StrategyChart,
  TradeChart,
  Trades,
} from "../../runs/dashboard/trades/trade-views.ts";
import { TradedQuestions } from "../../runs/dashboard/trades/traded-questions.ts";
import { DECISIONS_FILE, readSteps } from "../../runs/decisions/decision-file.ts";
import { hasFile } from "../../results/kinds/run-files.ts";
import type { ExitLevels, RoundTrip } from "../../results/performance/track-record.ts";
import { legsOf } from "../../results/performance/whole-trades.ts";
import { storedCandles } from "./stored-candles.ts";

/** A backtest's charts, from its `charts.bin`. Each call throws a `UserError` if a file is damaged. */
export class StoredCharts implements ChartSource {
  readonly #folder: string;
  readonly #reader: ChartReader;
  readonly #trades: () => Trades;
  #questions: Promise<TradedQuestions> | undefined;

  constructor(folder: string, reader: ChartReader, trades: () => Trades) {
    this.#folder = folder;
    this.#reader = reader;
    this.#trades = trades;
  }

  /** @param leg a trade in one market */
  async ofTrade(leg: RoundTrip): Promise<TradeChart> {
    const { originMs, barMs, lanes } = this.#reader.index;
    const lane = lanes.find((each) => each.agent === leg.agent && each.instrument === leg.instrument);
    if (lane === undefined) return chartWithoutCandles(leg);
    const [entryMs, exitMs] = [originMs + leg.entryMs, originMs + leg.exitMs];
    const head = storedCandles(this.#reader, lane, [entryMs, entryMs - 1], [BARS_BEFORE, 0]);
    const within = this.#reader.count(lane.candles, [entryMs, exitMs]);
    const isCut = within > 2 * BARS_WITHIN;
    const rest = isCut
      ? [
          ...storedCandles(this.#reader, lane, [entryMs, entryMs - 1], [0, BARS_WITHIN]),
          ...storedCandles(this.#reader, lane, [exitMs + 1, exitMs], [BARS_WITHIN, BARS_AFTER]),
        ]
      : storedCandles(this.#reader, lane, [entryMs, exitMs], [0, BARS_AFTER]);
    const chart = {
      candles: [...head, ...rest],
      exits: leg.exits ?? [],
      fills: this.#fills(lane, entryMs, exitMs),
      isCut,
    };
    this.#questions ??= this.#readQuestions();
    return (await this.#questions).addedTo(chart, leg, { originMs, barMs });
  }

  chart({ agent, market, timeMs = Infinity }: ChartQuery): StrategyChart | undefined {
    const { originMs, startMs, endMs, lanes, rowMs } = this.#reader.index;
    const lane = lanes.find((each) => each.member === agent && each.market === market);
    if (lane === undefined) return undefined;
    // A moment is a whole row, dated by its opening.
    const untilMs = Math.min(endMs - originMs, Math.round(timeMs) + rowMs);
    const candles = storedCandles(this.#reader, lane, [originMs + untilMs, originMs + untilMs - 1], [CHART_BARS + 1, 0])
      .filter((candle) => candle.timeMs + candle.lengthMs <= untilMs)
      .slice(-CHART_BARS)
      .map((candle) =>
        candle.timeMs + candle.lengthMs <= startMs - originMs ? { ...candle, isWarmUp: true } : candle,
      );
    const exits = this.#exitsBetween(lane, candles.at(0)?.timeMs ?? untilMs, untilMs);
    return { agent: lane.agent, originMs, candles, exits, isForgotten: false };
  }

  /** The paths of a lane's trades, with a gap after each exit. */
  #exitsBetween(lane: StoredLane, fromMs: number, untilMs: number): ExitLevels[] {
    const { index, at } = this.#trades();
    const { instrument } = lane;
    const isOwn = index
      .labels()
      .map(({ agent, markets }) => agent === lane.agent && markets.some((each) => each.instrument === instrument));
    const exits: ExitLevels[] = [];
    for (let place = 0; place < index.label.length; place++) {
      if (index.exitMs[place] < fromMs || index.entryMs[place] >= untilMs || !isOwn[index.label[place]]) continue;
      for (const leg of legsOf(at(place))) {
        if (leg.instrument !== instrument || leg.exits === undefined) continue;
        const lastMs = leg.exitMs + this.#reader.index.rowMs;
        exits.push(...leg.exits, ...(leg.exitReason === undefined ? [] : [{ timeMs: lastMs }]));
      }
    }
    return exits.filter(({ timeMs }) => timeMs <= untilMs);
  }

  #fills(lane: StoredLane, entryMs: number, exitMs: number): ChartFill[] {
    const { originMs, exitReasons } = this.#reader.index;
    return this.#reader.rows(lane.fills, [entryMs, exitMs]).map(([timeMs, sign, price, qty, reason]) => ({
      timeMs: timeMs - originMs,
      side: sign > 0 ? "buy" : "sell",
      price,
      qty,
      exit: exitReasons[reason],
    }));
  }

  async #readQuestions(): Promise<TradedQuestions> {
    const questions = new TradedQuestions();
    if (hasFile(this.#folder, DECISIONS_FILE)) await readSteps(join(this.#folder, DECISIONS_FILE), questions.onStep);
    return questions;
  }
}

export function chartWithoutCandles(leg: RoundTrip): TradeChart {
  return { candles: [], exits: leg.exits ?? [], fills: [], isCut: false };
}
