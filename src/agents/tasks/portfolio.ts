import { z } from "zod";
import { intervalText, parseFixedInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { Bar } from "../bar.ts";
import { isRefusal, observed, type Task } from "./task.ts";

/** Volatility is measured over at least this many bars. */
const MEMORY_BARS_MIN = 20;
/** `agent.history` keeps 500 bars. */
const LOOKBACK_MAX = 499;
/** With more than this share in cash, the baseline that holds has not finished buying. */
const IDLE_SHARE_MAX = 0.05;

const seriesScale = z.strictObject({ mean: z.number(), deviation: z.number().positive() });
export type SeriesScale = z.output<typeof seriesScale>;

export const portfolioSettings = z.object({
  task: z.literal("portfolio"),
  symbols: z.array(z.string()).min(1),
  interval: z
    .string()
    .refine((text) => parseFixedInterval(text) !== undefined, "expected a length such as 15m, 4h or 1d"),
  lookbacks: z.array(z.int().min(1).max(LOOKBACK_MAX)).min(1).max(100).default([1, 5, 20]),
  /** Columns of the user's own data, observed for each symbol. */
  series: z.array(z.string(), 'expected a list of columns, such as ["mood"]').max(1_000).optional(),
  /** By column. One without a scale is observed as it is. */
  scales: z.record(z.string(), seriesScale).optional(),
  shorts: z.boolean().default(false),
  tolerance: z.number().min(0.0001).max(1).default(0.005),
});

export interface PortfolioTask extends Task {
  /** How many bars must precede that of the first decision. */
  readonly memoryBars: number;
  readonly intervalMs: number;
}

/** Chooses a share of equity for each symbol at every close. Shares that add up to more than 1 are scaled down. */
export function portfolioTask(settings: z.output<typeof portfolioSettings>): PortfolioTask {
  const { symbols, interval, lookbacks, tolerance, series = [] } = settings;
  const scales = new Map(Object.entries(settings.scales ?? {}));
  const [memoryBars, intervalMs] = [Math.max(MEMORY_BARS_MIN, ...lookbacks), parseFixedInterval(interval) ?? 0];
  const equal = symbols.map(() => 1 / symbols.length);
  return {
    settings,
    memoryBars,
    intervalMs,
    bars: { interval, symbols },
    observations: [
      ...symbols.map((symbol) => `${symbol}.weight`),
      ...symbols.flatMap((symbol) => lookbacks.map((bars) => `${symbol}.return${bars}`)),
      ...symbols.flatMap((symbol) => series.map((name) => `${symbol}.${name}`)),
    ],
    actions: { kind: "box", names: symbols, low: settings.shorts ? -1 : 0, high: 1 },
    rewardUnit: "% of the starting equity",
    baselines: {
      holding: (observation) => heldWeights(observation.slice(0, symbols.length)),
      ...(symbols.length > 1 && { "equal weights": () => equal }),
      cash: () => equal.map(() => 0),
    },
    create({ markets, indicators }, decide) {
      const missing = symbols.filter((symbol) => !markets.some((market) => market.symbol === symbol));
      if (missing.length > 0) throw new UserError(`the policy trades ${missing.join(", ")}, which is not listed here`);
      // It is declared for the warm-up that it brings.
      indicators.roc(memoryBars);
      const columns = symbols.flatMap((market) =>
        series.map((name) => ({
          column: indicators.column(name, { market }),
          mean: 0,
          deviation: 1,
          ...scales.get(name),
        })),
      );
      const denied: string[] = [];
      let firstEquity: number | undefined;
      let fees = 0;
      return {
        onBars(agent) {
          if (agent.isWarmingUp) return;
          const { equity } = agent;
          const histories = symbols.map((symbol) => agent.history(symbol, memoryBars + 1));
          if (firstEquity === undefined) checkSpacing(histories, intervalMs);
          firstEquity ??= equity;
          const weights = symbols.map((symbol) => agent.holding(symbol).value / equity);
          const own = columns.map(({ column, mean, deviation }) =>
            column.isReady ? (column.value - mean) / deviation : 0,
          );
          const timeMs = Math.max(...histories.map((bars) => bars.at(-1)?.closeMs ?? -Infinity));
          decide(agent, {
            observation: [...weights, ...histories.flatMap((bars) => scaledReturns(bars, lookbacks)), ...own].map(
              observed,
            ),
            score: 100 * (equity / firstEquity - 1),
            isTerminal: false,
            info: { profit: equity - firstEquity, fees, benchmark: 0, penalty: 0, timeMs, denied: denied.splice(0) },
          });
        },
        act(agent, action) {
          const weights = action as readonly number[];
          const gross = weights.reduce((sum, weight) => sum + Math.abs(weight), 0);
          const shares = symbols.map((symbol, at) => [symbol, weights[at] / Math.max(1, gross)] as const);
          agent.target(Object.fromEntries(shares), { tolerance });
        },
        onFill(_agent, { fee = 0 }) {
          fees += fee;
        },
        onOrder(_agent, event) {
          if (isRefusal(event)) denied.push(event.reason);
        },
      };
    },
  };
}

/** Buys equal parts and keeps them. Where a limit has cut its first orders, it goes on buying. */
function heldWeights(weights: readonly number[]): number[] {
  const idleShare = weights.reduce((left, weight) => left - weight, 1);
  const isCutShort = idleShare > IDLE_SHARE_MAX && !weights.includes(0);
  const topUp = isCutShort ? idleShare / weights.length : 0;
  return weights.map((weight) => Math.min(1, weight + topUp) || 1 / weights.length);
}

/** Each return in units of its typical size; 0 while a market is younger than the lookback. */
function scaledReturns(bars: readonly Bar[], lookbacks: readonly number[]): number[] {
  const last = bars.length - 1;
  let squares = 0;
  for (let at = 1; at <= last; at++) {
    const change = bars[at].close / bars[at - 1].close - 1;
    squares += change * change;
  }
  return lookbacks.map((count) =>
    count > last ? 0 : (bars[last].close / bars[last - count].close - 1) / Math.sqrt((count * squares) / last),
  );
}

/** Days differ in length, so the check has some slack. */
function checkSpacing(histories: readonly (readonly Bar[])[], intervalMs: number): void {
  const bars = histories.reduce((longest, each) => (each.length > longest.length ? each : longest));
  const gapsMs = bars.slice(1).map(({ openMs }, at) => openMs - bars[at].openMs);
  if (!gapsMs.some((gapMs) => Math.abs(gapMs / intervalMs - 1) < 0.1))
    throw new UserError(
      `the policy expects bars of ${intervalText(intervalMs)}, found ${intervalText(Math.min(...gapsMs))}`,
    );
}
