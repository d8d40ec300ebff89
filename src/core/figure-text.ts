import { DAY_MS } from "./bar-interval.ts";
import { grouped } from "./grouped.ts";

/** A number with grouped digits, or a dash where it is undefined. */
export function numberText(value: number | null, decimals = 2): string {
  if (value === null || !Number.isFinite(value)) return "-";
  if (Math.abs(value) >= 1e13) return value.toExponential(2);
  const text = value.toFixed(decimals);
  return grouped(Number(text) === 0 ? text.replace("-", "") : text);
}

/** Small values get more decimals, so that they do not read as zero. */
export function percentText(fraction: number | null): string {
  if (fraction === null || !Number.isFinite(fraction)) return "-";
  // Floating point must not round one figure to -1.4% and the same, reached another way, to -1.3%.
  const percent = Number((fraction * 100).toFixed(12));
  return `${numberText(percent, Math.max(1, decimalsFor(percent, 2)))}%`;
}

export function moneyText(amount: number | null): string {
  return numberText(amount, Math.max(2, decimalsFor(amount ?? 0, 2)));
}

/** A price or quantity, to seven significant digits. */
export function amountText(value: number): string {
  return numberText(value, decimalsFor(value, 7)).replace(/(\.\d*[1-9])0+$|\.0+$/, "$1");
}

/** Adds a plus sign to the text of a positive number. */
export function signed(text: string): string {
  return /^[0.,]*[1-9]/.test(text) ? `+${text}` : text;
}

export function plural(count: number, noun: string): string {
  return `${numberText(count, 0)} ${noun}${Math.round(count) === 1 ? "" : "s"}`;
}

export function spanText(ms: number | null): string {
  if (ms === null) return "-";
  if (ms >= 2 * DAY_MS) return plural(ms / DAY_MS, "day");
  if (ms >= 7_200_000) return plural(ms / 3_600_000, "hour");
  return ms >= 120_000 ? plural(ms / 60_000, "minute") : plural(ms / 1_000, "second");
}

function decimalsFor(value: number, digits: number): number {
  if (Math.abs(value) < 1e-10) return 0;
  return Math.min(12, Math.max(0, digits - 1 - Math.floor(Math.log10(Math.abs(value)))));
}
