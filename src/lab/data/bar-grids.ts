import type { BarChunk, BarFacts } from "./bar-types.ts";

const DECIMALS_MAX = 12;
const LOT_DECIMALS_MAX = 8;
/** Where no volume shows the lot. */
const LOT_DECIMALS_DEFAULT = 4;
const TICKS_MAX = 2 ** 31 - 1;
const POWERS = Float64Array.from({ length: DECIMALS_MAX + 1 }, (_, n) => Number(`1e${n}`));

/** The tick and the lot that the numbers' decimals suggest. */
export function gridsOf(chunks: Iterable<BarChunk>): Pick<BarFacts, "tick" | "lot" | "hasVolume"> {
  let priceDecimals = 0;
  let lotDecimals = 0;
  let highest = 0;
  let hasVolume = false;
  for (const { open, high, low, close, volume } of chunks) {
    for (const prices of [open, high, low, close]) priceDecimals = mostDecimals(prices, priceDecimals);
    lotDecimals = mostDecimals(volume, lotDecimals);
    for (let i = 0; i < high.length; i++) if (high[i] > highest) highest = high[i];
    hasVolume ||= volume.some((value) => value > 0);
  }
  return {
    tick: step(Math.min(priceDecimals, Math.floor(Math.log10(TICKS_MAX / highest)))),
    lot: step(hasVolume ? Math.min(lotDecimals, LOT_DECIMALS_MAX) : LOT_DECIMALS_DEFAULT),
    hasVolume,
  };
}

/** The decimals of a number, but at least `least`. Binary noise, as in 0.30000000000000004, does not count. */
export function decimalsOf(value: number, least = 0): number {
  let decimals = least;
  for (; decimals < DECIMALS_MAX; decimals++) {
    const scaled = Math.abs(value * POWERS[decimals]);
    if (!(Math.abs(scaled - Math.floor(scaled + 0.5)) > scaled * 1e-15)) break;
  }
  return decimals;
}

function mostDecimals(column: Float64Array, least: number): number {
  let decimals = least;
  for (let i = 0; i < column.length; i++) decimals = decimalsOf(column[i], decimals);
  return decimals;
}

function step(decimals: number): string {
  return decimals > 0 ? `0.${"1".padStart(decimals, "0")}` : "1".padEnd(1 - decimals, "0");
}
