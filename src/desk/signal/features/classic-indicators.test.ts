import { ATR, BollingerBands, EMA, MACD, RSI, SMA } from "trading-signals";
import { expect, test } from "vitest";

import { RandomStream } from "../../../core/random.ts";
import type { Bar } from "./feature.ts";
import { FEATURE_KINDS } from "./feature-kinds.ts";
import type { FeatureKindName } from "./feature-kinds.ts";
import { settleFeature } from "./feature-spec.ts";

/** A walk of mids, some bars without a change, and prices that are whole or end in a half. */
function bars(count: number): Bar[] {
  const random = RandomStream.named(7, "bars", "mids");
  const made: Bar[] = [];
  let closeTicks = 10_000;
  for (let number = 0; number < count; number++) {
    const openTicks = closeTicks;
    const moves = Array.from({ length: random.integer(0, 4) }, () => (closeTicks += random.integer(-9, 9) / 2));
    const all = [openTicks, ...moves];
    made.push({ closeTicks, highTicks: Math.max(...all), lowTicks: Math.min(...all) });
  }
  return made;
}

const BARS = bars(400);

/** One value a bar, as the published library has it; NaN before there is one. */
type Peer = (bar: Bar) => number | null | undefined;

const sma = new SMA(20);
const ema = new EMA(20);
const rsi = new RSI(14);
const macd = new MACD(new EMA(12), new EMA(26), new EMA(9));
const macdForSignal = new MACD(new EMA(12), new EMA(26), new EMA(9));
const upper = new BollingerBands(20, 2);
const lower = new BollingerBands(20, 2);
const atr = new ATR(14);

const PEERS: readonly (readonly [FeatureKindName, Peer, firstBar: number])[] = [
  ["sma", ({ closeTicks }) => sma.add(closeTicks), 20],
  ["ema", ({ closeTicks }) => (ema.add(closeTicks), ema.getResult()), 20],
  ["rsi", ({ closeTicks }) => rsi.add(closeTicks), 15],
  ["macd", ({ closeTicks }) => macd.add(closeTicks)?.macd, 26],
  // The library begins the signal with the first MACD; ours waits until it is an average of nine.
  ["macdSignal", ({ closeTicks }) => macdForSignal.add(closeTicks)?.signal, 34],
  ["bollingerUpper", ({ closeTicks }) => upper.add(closeTicks)?.upper, 20],
  ["bollingerLower", ({ closeTicks }) => lower.add(closeTicks)?.lower, 20],
  ["atr", ({ highTicks, lowTicks, closeTicks }) => atr.add({ high: highTicks, low: lowTicks, close: closeTicks }), 14],
];

test.each(PEERS)("%s matches trading-signals to the last bit", (kind, peer, firstBar) => {
  const feature = FEATURE_KINDS[kind].create(settleFeature({ name: kind, kind }).parameters);
  for (const [number, bar] of BARS.entries()) {
    feature.onBar?.(bar);
    const expected = peer(bar) ?? Number.NaN;
    expect(feature.value, `after bar ${number + 1}`).toBe(number + 1 < firstBar ? Number.NaN : expected);
  }
  expect(feature.value).toBeGreaterThan(-Infinity);
});
