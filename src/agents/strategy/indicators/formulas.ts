import type { Bar } from "../../bar.ts";
import { type Stream, ago, chain, change, ema, highest, lowest, ratio, skip, sma, sum, wilder } from "./streams.ts";

/** Takes the next bar, which it must not keep, and its close or whatever other source was chosen. */
export type Formula<Result = number> = (source: number, bar: Bar) => Result;
export type Lines<Name extends string> = Formula<Record<"value" | Name, number>>;

export const typical = ({ high, low, close }: Bar): number => (high + low + close) / 3;

export const moneyFlow = ({ high, low, close, volume }: Bar): number =>
  ratio(2 * close - low - high, high - low) * volume;

export function trueRange(): Formula {
  const before = ago(1);
  return (_, { high, low, close }) => {
    const last = before(close);
    return Math.max(high, last) - Math.min(low, last);
  };
}

export function atr(length: number): Formula {
  const [range, mean] = [trueRange(), wilder(length)];
  return (source, bar) => mean(range(source, bar));
}

export function bands(middle: Formula, width: Formula, factor: number): Lines<"upper" | "lower"> {
  return (source, bar) => {
    const value = middle(source, bar);
    const distance = factor * width(source, bar);
    return { value, upper: value + distance, lower: value - distance };
  };
}

export function channel(length: number): Lines<"upper" | "lower"> {
  const [highs, lows] = [highest(length), lowest(length)];
  return (_, { high, low }) => {
    const upper = highs(high);
    const lower = lows(low);
    return { value: (upper + lower) / 2, upper, lower };
  };
}

export function combined(one: Formula, other: Formula, join: (one: number, other: number) => number): Formula {
  return (source, bar) => join(one(source, bar), other(source, bar));
}

/** The mean of an amount over the last bars, per unit of their volume. */
export function perVolume(length: number, amountOf: Formula): Formula {
  const [amounts, volumes] = [sum(length), sum(length)];
  return (source, bar) => ratio(amounts(amountOf(source, bar)), volumes(bar.volume));
}

export function cumulative(termOf: Formula): Formula {
  let total = 0;
  return (source, bar) => (total += termOf(source, bar));
}

/** Both averages have their first value at the same bar, as in TA-Lib. */
export function macd(fast: number, slow: number, length: number): Lines<"signal" | "histogram"> {
  const [quick, calm, mean] = [chain(skip(slow - fast), ema(fast)), ema(slow), ema(length)];
  return (source) => {
    const value = quick(source) - calm(source);
    const signal = mean(value);
    return { value, signal, histogram: value - signal };
  };
}

/** @param of replaces high, low and close */
export function stochastic([length, k, d]: readonly number[], of?: Stream): Lines<"signal"> {
  const [highs, lows, smooth, mean] = [highest(length), lowest(length), sma(k), sma(d)];
  return (source, { high, low, close }) => {
    const level = of?.(source);
    const bottom = lows(level ?? low);
    const value = smooth(100 * ratio((level ?? close) - bottom, highs(level ?? high) - bottom));
    return { value, signal: mean(value) };
  };
}

/** Kaufman's average, between the speeds of EMAs of 2 and of 30 bars. */
export function kama(length: number): Formula {
  const [net, path, before] = [change(length), chain(change(1), Math.abs, sum(length)), ago(1)];
  let level = NaN;
  return (source) => {
    const moved = Math.abs(net(source));
    const travelled = path(source);
    const last = before(source);
    const speed = (travelled === 0 ? 1 : moved / travelled) * (2 / 3 - 2 / 31) + 2 / 31;
    if (Number.isNaN(level)) level = last;
    return (level += speed * speed * (source - level));
  };
}

export function adx(length: number): Lines<"plus" | "minus"> {
  const [rise, fall, range, mean] = [change(1), change(1), trueRange(), wilder(length)];
  let [count, ups, downs, ranges, value] = [0, 0, 0, 0, NaN];
  return (source, bar) => {
    const up = rise(bar.high);
    const down = -fall(bar.low);
    const span = range(source, bar);
    const kept = count++ < length ? 1 : 1 - 1 / length;
    ups = kept * ups + (up > down && up > 0 ? up : 0);
    downs = kept * downs + (down > up && down > 0 ? down : 0);
    ranges = kept * ranges + (span || 0);
    if (count > length) value = mean(100 * ratio(Math.abs(ups - downs), ups + downs));
    return { value, plus: 100 * ratio(ups, ranges), minus: 100 * ratio(downs, ranges) };
  };
}

export function mfi(length: number): Formula {
  const [steps, ins, all] = [change(1), sum(length), sum(length)];
  return (_, bar) => {
    const flow = Math.sign(steps(typical(bar))) * typical(bar) * bar.volume;
    return 100 * ratio(ins(Math.max(0, flow)), all(Math.abs(flow)));
  };
}

export function ultimate(...lengths: number[]): Formula {
  const [before, range] = [ago(1), trueRange()];
  const sums = lengths.map((length) => [sum(length), sum(length)]);
  return (source, bar) => {
    const pressure = bar.close - Math.min(bar.low, before(bar.close));
    const span = range(source, bar);
    const [short, medium, long] = sums.map(([pressures, spans]) => ratio(pressures(pressure), spans(span)));
    return (100 * (4 * short + 2 * medium + long)) / 7;
  };
}

type Range = Pick<Bar, "high" | "low">;

/** Wilder's parabolic stop. Prices are negated while it is short, so that one rule serves both sides. */
export function sar(step: number, stepMax: number): Formula {
  let last: Range | undefined;
  let [sign, stop, extreme, speed] = [0, NaN, NaN, step];
  const best = (bar: Range): number => (sign > 0 ? bar.high : -bar.low);
  const worst = (bar: Range): number => (sign > 0 ? bar.low : -bar.high);
  return (_, bar) => {
    let before = last;
    last = { high: bar.high, low: bar.low };
    if (before === undefined) return NaN;
    if (sign === 0) {
      sign = before.low - bar.low > Math.max(0, bar.high - before.high) ? -1 : 1;
      [stop, extreme, before] = [worst(before), best(bar), bar];
    }
    if (worst(bar) <= stop) {
      sign = -sign;
      [stop, extreme, speed] = [Math.min(-extreme, worst(before), worst(bar)), best(bar), step];
    } else if (best(bar) > extreme) [extreme, speed] = [best(bar), Math.min(stepMax, speed + step)];
    const value = sign * stop;
    stop = Math.min(stop + speed * (extreme - stop), worst(before), worst(bar));
    return value;
  };
}

export function supertrend(length: number, factor: number): Lines<"direction"> {
  const around = bands((_, { high, low }) => (high + low) / 2, atr(length), factor);
  let [upper, lower, last, direction] = [NaN, NaN, NaN, -1];
  return (source, bar) => {
    const next = around(source, bar);
    upper = last <= upper ? Math.min(upper, next.upper) : next.upper;
    lower = last >= lower ? Math.max(lower, next.lower) : next.lower;
    last = bar.close;
    if (direction > 0 ? last < lower : last > upper) direction = -direction;
    return { value: direction > 0 ? lower : upper, direction };
  };
}

/** The cloud is the one that lies at this bar, drawn `medium` bars ago. */
export function ichimoku(short: number, medium: number, long: number): Lines<"base" | "spanA" | "spanB"> {
  const [channels, earlierA, earlierB] = [[channel(short), channel(medium), channel(long)], ago(medium), ago(medium)];
  return (source, bar) => {
    const [value, base, slow] = channels.map((each) => each(source, bar).value);
    return { value, base, spanA: earlierA((value + base) / 2), spanB: earlierB(slow) };
  };
}

export function heikinAshi(): Lines<"open" | "high" | "low" | "close"> {
  let nextOpen: number | undefined;
  return (_, bar) => {
    const open = nextOpen ?? (bar.open + bar.close) / 2;
    const close = (bar.open + bar.high + bar.low + bar.close) / 4;
    nextOpen = (open + close) / 2;
    return { value: close, open, high: Math.max(bar.high, open), low: Math.min(bar.low, open), close };
  };
}
