import { timeText } from "../time/bar-time.ts";
import type { Reading } from "../formats/readings.ts";
import { RowSlot } from "../series/row-spool.ts";
import { snapToWhole } from "../../core/nearly-whole.ts";
import { ActionSlot } from "../formats/line-scanner.ts";

const Slot = { ...RowSlot, ...ActionSlot };
const PRICE_SLOTS = [Slot.extra, Slot.open, Slot.high, Slot.low, Slot.close, Slot.dividend, Slot.previous, Slot.change];
/** Adjusted prices miss their own high or low by a rounding error. */
const TOLERANCE = 1 + 1e-12;
/** An open or a close that is outside of its range by at most this share of the price counts as rounded. */
const ROUNDING_SHARE = 0.005;
/** So does one cent, or a finer last decimal, up to this share. */
const LAST_DECIMAL_SHARE = 0.05;
const DECIMALS = [2, 3, 4, 5, 6, 7, 8];

/** Whether a row can be a bar. Prices of 0 or less are judged later, among their neighbours. */
export function isSound(row: Float64Array): boolean {
  const high = row[Slot.high];
  const low = row[Slot.low];
  const bottom = Math.min(row[Slot.open], row[Slot.close]);
  const isWithin =
    Math.max(high, high * TOLERANCE) >= Math.max(row[Slot.open], row[Slot.close]) &&
    low <= Math.max(bottom, bottom * TOLERANCE);
  return isWithin && low > -1e15 && high < 1e15 && !(row[Slot.volume] < 0 || row[Slot.volume] === Infinity);
}

/** Mends an unsound candle whose open or close is only a rounding outside of its range. @returns whether it has */
export function widenIfRounded(row: Float64Array, { log }: Reading): boolean {
  const [, open, high, low, close, , , , position] = row;
  const top = Math.max(open, high, close);
  const bottom = Math.min(open, low, close);
  if (!(low <= high && bottom > 0 && isRounding(top, high) && isRounding(low, bottom))) return false;
  const widened = row.slice();
  widened[Slot.high] = top;
  widened[Slot.low] = bottom;
  if (!isSound(widened)) return false;
  row.set(widened);
  log.add("widened", position, () => `open ${open}, high ${high}, low ${low}, close ${close}`);
  return true;
}

function isRounding(higher: number, lower: number): boolean {
  const excess = higher - lower;
  if (excess <= ROUNDING_SHARE * lower) return true;
  const isLastDecimal = DECIMALS.some((decimals) => {
    const steps = snapToWhole(lower * 10 ** decimals);
    return Number.isInteger(steps) && snapToWhole(higher * 10 ** decimals) === steps + 1;
  });
  return isLastDecimal && excess <= LAST_DECIMAL_SHARE * lower;
}

export function logUnsound(
  row: Float64Array,
  { reading, lastMs }: { readonly reading: Reading; readonly lastMs: number },
): void {
  const [timeMs, open, high, low, close, volume, , , position] = row;
  if (Number.isNaN(open + high + low + close)) {
    reading.emptyStepMs ||= Math.abs(timeMs - lastMs) || 0;
    // A wide table that was stacked has such rows before each listing and after each end. Others show as missing days.
    const isRate = reading.columns.rates !== undefined;
    const isUnlisted = !isRate && reading.columns.at.symbol >= 0 && Number.isNaN(open) && Number.isNaN(close);
    if (!isUnlisted)
      reading.log.add("empty", position, () => `${timeText(timeMs)} lacks a ${isRate ? "rate" : "price"}`);
    return;
  }
  const rule =
    volume < 0 ? "a volume of 0 or more" : isSound(row) ? "prices above 0" : "open and close between low and high";
  reading.log.add("impossible", position, () =>
    reading.columns.kind === "funding"
      ? `expected a rate between -1 and 1, found ${close}`
      : `expected ${rule}, found open ${open}, high ${high}, low ${low}, close ${close}${volume < 0 ? `, volume ${volume}` : ""}`,
  );
}

/** Multiplies all of a row that is in the unit of its prices. */
export function scalePrices(row: Float64Array, scale: number, hasAdjustedClose: boolean): void {
  // Dividing by a whole number keeps 161.08 free of binary noise.
  const divisor = scale < 1 ? snapToWhole(1 / scale) : 1;
  const factor = Math.max(1, scale);
  for (let i = hasAdjustedClose ? 0 : 1; i < PRICE_SLOTS.length; i++)
    row[PRICE_SLOTS[i]] = (row[PRICE_SLOTS[i]] * factor) / divisor;
}

/** In COIN-M files the volume counts contracts of 10 or 100 dollars, and the "quote volume" counts coins. */
export function takeCoinVolume(row: Float64Array, quoteVolume: number, reading: Reading): void {
  const volume = row[Slot.volume];
  if (
    spans(row, quoteVolume / volume) ||
    !(spans(row, (100 * volume) / quoteVolume) || spans(row, (10 * volume) / quoteVolume))
  )
    return;
  row[Slot.volume] = quoteVolume;
  reading.assumptions.add("The volume column counts contracts, so volumes were taken from quote_volume.");
}

function spans(row: Float64Array, price: number): boolean {
  return price > row[Slot.low] * 0.999 && price < row[Slot.high] * 1.001;
}
