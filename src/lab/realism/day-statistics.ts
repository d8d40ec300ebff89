import { correlation, mean, sum, populationVariance } from "../../core/statistics/descriptive.ts";
import type { Value } from "../../results/performance/statistics/estimate.ts";
import { DayTape } from "./day-tape.ts";
import { autocorrelations, excessKurtosis, hillIndex, powerLawExponent } from "./moments.ts";

/** Numbers by name; null where a day cannot show one. */
export type Statistics = Readonly<Record<string, Value>>;

export const BPS = 10_000;
/** Below these, statistics of returns, of the shape of the day and of trades are mostly noise. */
const MINUTES_MIN = 60;
const DAY_MINUTES_MIN = 180;
const TRADES_MIN = 500;
/** The signs' autocorrelation is averaged over lags 1, 2-3, 4-7 … 64-127, since single long lags are noisy. */
const OCTAVES = [1, 2, 4, 8, 16, 32, 64].map((first) => Array.from({ length: first }, (_, index) => first + index));

/** Everything that the scorecard reads from one day. `facts.ts` has the definitions. */
export function statisticsOf(tape: DayTape): Statistics {
  const { volumes, ordersAdded, ordersCanceled, executions } = tape;
  const day = volumes.length < DAY_MINUTES_MIN ? [] : volumes;
  // 11:30 to 14:00 of a day from 09:30 to 16:00.
  const midday = mean(day.slice(Math.round((day.length * 4) / 13), Math.round((day.length * 9) / 13)));
  return finiteOrNull({
    executions,
    volumeLots: sum(volumes),
    ...ofReturns(tape),
    volumeOpen: mean(day.slice(0, 30)) / midday,
    volumeClose: mean(day.slice(-30)) / midday,
    ...ofTrades(tape.signs.length < TRADES_MIN ? new DayTape() : tape),
    canceledPercent: (100 * ordersCanceled) / ordersAdded,
    ordersPerTrade: ordersAdded === 0 ? Number.NaN : ordersAdded / executions,
  });
}

export function finiteOrNull(values: Readonly<Record<string, number>>): Statistics {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, Number.isFinite(value) ? value : null]),
  );
}

function ofReturns(tape: DayTape): Record<string, number> {
  const known = tape.mids.filter((mid) => mid > 0);
  const mids = known.length < MINUTES_MIN ? [] : known;
  const over = (minutes: number): number[] => mids.slice(minutes).map((mid, i) => Math.log(mid / mids[i]));
  const returns = over(1);
  const sizes = returns.map(Math.abs);
  const [absolute1, absolute10, absolute30] = autocorrelations(sizes, [1, 10, 30]);
  return {
    volatilityBps: BPS * Math.sqrt(populationVariance(returns)),
    returnsLag1: autocorrelations(returns, [1])[0],
    varianceRatio: populationVariance(over(10)) / (10 * populationVariance(returns)),
    tailIndex: hillIndex(sizes),
    ...Object.fromEntries([1, 5, 10, 30].map((minutes) => [`kurtosis${minutes}`, excessKurtosis(over(minutes))])),
    absolute1,
    absolute10,
    absolute30,
    volumeToReturn: correlation(sizes, tape.volumes.slice(-sizes.length)),
  };
}

function ofTrades({ signs, timesNs, midsBefore }: DayTape): Record<string, number> {
  const gaps = timesNs.slice(1).map((timeNs, i) => timeNs - timesNs[i]);
  const memory = OCTAVES.map((lags) => ({ lag: mean(lags), value: mean(autocorrelations(signs, lags)) }));
  const positive = memory.filter(({ value }) => value > 0);
  const response = (lag: number): number =>
    BPS *
    mean(
      midsBefore
        .slice(lag)
        .map((mid, i) => signs[i] * Math.log(mid / midsBefore[i]))
        .filter(Number.isFinite),
    );
  return {
    signsLag1: memory[0].value,
    signsExponent: -powerLawExponent(
      positive.map(({ lag }) => lag),
      positive.map(({ value }) => value),
    ),
    gapVariation: Math.sqrt(populationVariance(gaps)) / mean(gaps),
    response1: response(1),
    response20: response(20),
    response100: response(100),
  };
}
