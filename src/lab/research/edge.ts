import { correlation, deviation, mean } from "../../core/statistics/descriptive.ts";
import { excessReturns, periodsPerYear } from "../../results/performance/performance.ts";
import { estimateSharpe } from "../../results/performance/statistics/probabilistic-sharpe.ts";
import type { SharpeEstimate } from "../../results/performance/statistics/probabilistic-sharpe.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import { termsOf } from "../../backtest/instruments/market-terms.ts";
import { Rates } from "../../backtest/instruments/rates.ts";
import { Benchmark } from "../../backtest/portfolio/benchmark.ts";
import type { BacktestRecord } from "../../backtest/run-backtest.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { Bars } from "../../data/bar-types.ts";
import { returnsOf } from "../../results/performance/statistics/returns.ts";

/** Where a strategy does little but hold, what is left is rounding, and must not be divided by its own tiny spread. */
const OWN_RISK_MIN = 0.25;

export interface TrialRun {
  readonly record: BacktestRecord;
  readonly edge: SharpeEstimate | null;
}

/**
 * The Sharpe ratio of what holding does not explain: daily returns less beta times those of the strategy's own average
 * portfolio. Against a fixed benchmark, sitting in the one instrument that rises would count as skill.
 */
export function edgeOf(
  record: TrackRecord,
  series: readonly Bars[],
  settings: BacktestSettings,
): SharpeEstimate | null {
  const returns = excessReturns(record);
  const all = series.map((bars) => termsOf(bars, settings));
  const rates = new Rates(record.currency, all, settings.fixedRates);
  const traded = new Set(record.fills.map(({ instrument }) => instrument));
  const riskFree = returnsOf(record.daily.cashGrowth ?? []);
  const held = returns.map(() => 0);
  for (const terms of all.filter(({ bars }) => bars.role === undefined && traded.has(bars.symbol))) {
    const { symbols = [], rows = [] } = record.weights ?? {};
    const column = symbols.indexOf(terms.bars.symbol);
    const weight = traded.size === 1 ? 1 : mean(rows.map((row) => row[column]));
    const holding = new Benchmark(terms.bars.symbol, [terms], rates, record.startMs);
    const values = record.daily.timeMs.map((timeMs) => holding.at(timeMs));
    for (const day of held.keys())
      held[day] += weight * (values[day + 1] / values[day] - 1 - (riskFree.at(day) ?? 0)) || 0;
  }
  const beta = (correlation(returns, held) * deviation(returns)) / deviation(held) || 0;
  const rest = returns.map((each, day) => each - beta * held[day]);
  const estimate = estimateSharpe(rest);
  if (estimate === null) return null;
  const scale = Math.min(1, deviation(rest) / (OWN_RISK_MIN * deviation(returns)));
  // With credit for positive skew, one lucky day among quiet ones would be significant by itself.
  return { ...estimate, sharpe: scale * estimate.sharpe, skew: Math.min(0, estimate.skew) };
}

export function yearlyEdge({ record, edge }: TrialRun): number | null {
  return edge && edge.sharpe * Math.sqrt(periodsPerYear(record));
}
