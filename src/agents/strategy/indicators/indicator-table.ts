import {
  type Formula,
  type Lines,
  atr,
  bands,
  channel,
  combined,
  cumulative,
  moneyFlow,
  perVolume,
  stochastic,
  typical,
} from "./formulas.ts";
import { chain, change, deviation, ema, emaCascade, ratio, roc, rsi, slope, sma, wma } from "./streams.ts";
import * as formulas from "./formulas.ts";
import * as streams from "./streams.ts";

export interface IndicatorKind<Result = number | Readonly<Record<string, number>>> {
  readonly meaning: string;
  /** Its parameters, in order. All count bars, except those named `factor`, `step` and `stepMax`. */
  readonly defaults: Readonly<Record<string, number>>;
  /** How old bars count: not beyond its window, less and less, or for ever. */
  readonly memory: "window" | "fading" | "total";
  readonly create: (...parameters: number[]) => Formula<Result>;
}

const kindWith =
  (memory: IndicatorKind["memory"]) =>
  <Result>(
    meaning: string,
    defaults: IndicatorKind["defaults"],
    create: IndicatorKind<Result>["create"],
  ): IndicatorKind<Result> => ({ meaning, defaults, memory, create });
const [recent, fading, total] = [kindWith("window"), kindWith("fading"), kindWith("total")];

/** Every indicator. The calls, their types and the table in the docs are made from it. */
export const INDICATORS = {
  price: recent("The close, or another source, as a series", {}, (): Formula => (source) => source),
  heikinAshi: fading("Heikin-Ashi candles", {}, formulas.heikinAshi),
  sma: recent("Simple moving average", { length: 20 }, sma),
  ema: fading("Exponential moving average", { length: 20 }, ema),
  rma: fading("Wilder's moving average", { length: 14 }, streams.wilder),
  wma: recent("Weighted moving average", { length: 20 }, wma),
  dema: fading("Double EMA", { length: 20 }, (n) => emaCascade(n, [2, -1])),
  tema: fading("Triple EMA", { length: 20 }, (n) => emaCascade(n, [3, -3, 1])),
  t3: fading("Tillson's T3", { length: 5, factor: 0.7 }, (n, v) => {
    const w = 1 + v;
    return emaCascade(n, [0, 0, w * w * w, -3 * v * w * w, 3 * v * v * w, -v * v * v]);
  }),
  trima: recent("Triangular moving average", { length: 20 }, (n) => chain(sma((n + 1) >> 1), sma((n >> 1) + 1))),
  kama: fading("Kaufman's adaptive average", { length: 30 }, formulas.kama),
  hma: recent("Hull's moving average", { length: 20 }, (n) => {
    const [half, whole] = [wma(Math.max(1, n >> 1)), wma(n)];
    return chain((value) => 2 * half(value) - whole(value), wma(Math.floor(Math.sqrt(n))));
  }),
  vwap: recent("Typical price, weighted by volume", { length: 20 }, (n) =>
    perVolume(n, (_, bar) => typical(bar) * bar.volume),
  ),
  linearReg: recent("End of the least-squares line", { length: 14 }, (n) =>
    combined(sma(n), slope(n), (mean, rise) => mean + (rise * (n - 1)) / 2),
  ),
  slope: recent("Slope of that line, per bar", { length: 14 }, slope),
  highest: recent("Highest value", { length: 20 }, streams.highest),
  lowest: recent("Lowest value", { length: 20 }, streams.lowest),
  momentum: recent("Change", { length: 10 }, change),
  roc: recent("Change in per cent", { length: 10 }, roc),
  rsi: fading("Relative strength index", { length: 14 }, rsi),
  cmo: fading("Chande's momentum oscillator", { length: 14 }, (n) =>
    streams.strength(n, (gain, loss) => 100 * ratio(gain - loss, gain + loss)),
  ),
  macd: fading("Fast less slow EMA", { fast: 12, slow: 26, signal: 9 }, formulas.macd),
  ppo: fading("The same in per cent", { fast: 12, slow: 26 }, (fast, slow) =>
    combined(ema(fast), ema(slow), (quick, calm) => 100 * ratio(quick - calm, calm)),
  ),
  trix: fading("Change of a triple EMA in per cent", { length: 15 }, (n) => chain(ema(n), ema(n), ema(n), roc(1))),
  stochastic: recent("Slow %K, and %D", { length: 14, k: 3, d: 3 }, (...lengths) => stochastic(lengths)),
  stochRsi: fading("Stochastic of the RSI", { rsi: 14, length: 14, k: 1, d: 3 }, (n, ...rest) =>
    stochastic(rest, rsi(n)),
  ),
  williamsR: recent("Williams' %R", { length: 14 }, (n): Formula => {
    const range = channel(n);
    return (source, bar) => {
      const { upper, lower } = range(source, bar);
      return 100 * ratio(bar.close - upper, upper - lower);
    };
  }),
  cci: recent("Commodity channel index", { length: 20 }, (n): Formula => {
    const score = scoreOf(sma(n), streams.moment(n, Math.abs));
    return (_, bar) => score(typical(bar)) / 0.015;
  }),
  ultimate: recent("Ultimate oscillator", { short: 7, medium: 14, long: 28 }, formulas.ultimate),
  awesome: recent("Awesome oscillator", { fast: 5, slow: 34 }, (fast, slow): Formula => {
    const quick = sma(fast);
    const calm = sma(slow);
    return (_, { high, low }) => (quick(high + low) - calm(high + low)) / 2;
  }),
  adx: fading("Average directional index, +DI and -DI", { length: 14 }, formulas.adx),
  aroon: recent("Aroon oscillator and lines", { length: 14 }, (n): Lines<"up" | "down"> => {
    const [highs, lows] = [1, -1].map((sign) =>
      streams.windowed(n + 1, (all) => (100 * streams.extremeAt(all, sign)) / n),
    );
    return (_, { high, low }) => {
      const up = highs(high);
      const down = lows(low);
      return { value: up - down, up, down };
    };
  }),
  sar: fading("Parabolic stop and reverse", { step: 0.02, stepMax: 0.2 }, formulas.sar),
  supertrend: fading("Trailing ATR band; direction is 1 or -1", { length: 10, factor: 3 }, formulas.supertrend),
  ichimoku: recent("Conversion line, base line and cloud", { short: 9, medium: 26, long: 52 }, formulas.ichimoku),
  trueRange: recent("True range", {}, formulas.trueRange),
  atr: fading("Average true range", { length: 14 }, atr),
  natr: fading("The same in per cent of the close", { length: 14 }, (n) =>
    combined(atr(n), (_, { close }) => close / 100, ratio),
  ),
  stdDev: recent("Standard deviation, divided by n", { length: 20 }, deviation),
  zScore: recent("Standard deviations from the mean", { length: 20 }, (n, less) => scoreOf(sma(n), deviation(n, less))),
  volatility: recent("Standard deviation of changes in per cent", { length: 20 }, (n, less) =>
    chain(roc(1), deviation(n, less)),
  ),
  bollinger: recent("SMA and standard deviations", { length: 20, factor: 2 }, (n, k, less) =>
    bands(sma(n), deviation(n, less), k),
  ),
  keltner: fading("EMA and ATRs", { length: 20, factor: 2, atr: 10 }, (n, k, range) => bands(ema(n), atr(range), k)),
  donchian: recent("Highest high, lowest low and their middle", { length: 20 }, channel),
  mfi: recent("Money flow index", { length: 14 }, formulas.mfi),
  cmf: recent("Chaikin money flow", { length: 20 }, (n) => perVolume(n, (_, bar) => moneyFlow(bar))),
  chaikin: fading("Chaikin oscillator", { fast: 3, slow: 10 }, (fast, slow): Formula => {
    const [quick, calm] = [fast, slow].map((n) => streams.smoothed(1, 2 / (n + 1)));
    const gap = chain((level) => quick(level) - calm(level), streams.skip(slow - 1));
    const line = cumulative((_, bar) => moneyFlow(bar));
    return (source, bar) => gap(line(source, bar));
  }),
  ad: total("Accumulation and distribution line", {}, () => cumulative((_, bar) => moneyFlow(bar))),
  obv: total("On-balance volume", {}, () => {
    const direction = chain(change(1), (step) => (Number.isNaN(step) ? 1 : Math.sign(step)));
    return cumulative((source, { volume }) => direction(source) * volume);
  }),
};

export type IndicatorName = keyof typeof INDICATORS;

/** In a flat market the spread is rounding error, and must not be divided by. */
function scoreOf(mean: streams.Stream, spread: streams.Stream): streams.Stream {
  return (value) => {
    const distance = value - mean(value);
    const unit = spread(value);
    return unit <= 1e-12 * Math.abs(value) ? 0 : distance / unit;
  };
}
