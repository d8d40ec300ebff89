import type { Money, RunInfo, ScopeName } from "../src/runs/dashboard/state.ts";
import { grouped } from "../src/core/grouped.ts";
import { decimalGrid, formatOnGrid } from "../src/core/decimal.ts";
import { agentText, symbolOfAgent } from "./member-names.ts";

export const UNKNOWN = "–";

/** Groups thousands and uses a true minus. Decimal text keeps every digit. */
export function numberText(value: string | number | null | undefined): string {
  return value === null || value === undefined ? UNKNOWN : grouped(String(value)).replace("-", "−");
}

/** A text of the server, with a true minus before its negative numbers. Dates keep their hyphens. */
export function withTrueMinus(text: string): string {
  return text.replaceAll(/(?<=^|\s)-(?=\d)/g, "−");
}

const HAS_CENTS = /USD|EUR|^(?:DAI|GBP|CHF|JPY|CAD|AUD|TRY|BRL|INR|KRW|HKD|CNY)$/;
let countsInCoins = false;

/** A page shows one run, whose quote assets decide how all money is rounded. */
export function roundMoneyFor(run: RunInfo): void {
  countsInCoins = hasCoinQuote(run);
}

function hasCoinQuote({ markets }: RunInfo): boolean {
  return markets.some(({ quote }) => !HAS_CENTS.test(quote));
}

/** Rounds to cents. Where a coin is the currency, an amount below one keeps its digits, which may be all that it has. */
export function moneyText(value: Money | undefined): string {
  return roundedText(value, countsInCoins);
}

/** As `moneyText`, for a run beside the one that the page shows. */
export function moneyTextIn(run: RunInfo, value: Money | undefined): string {
  return roundedText(value, hasCoinQuote(run));
}

function roundedText(value: Money | undefined, isInCoins: boolean): string {
  if (value === null || Number.isNaN(Number(value))) return UNKNOWN;
  return (isInCoins && Math.abs(Number(value)) < 1 ? FRACTION : CENTS).format(value as `${number}`).replace("-", "−");
}

/** The most decimals that `moneyText` shows. */
export function moneyDecimals(): number {
  return countsInCoins ? 8 : 2;
}

const CENTS = new Intl.NumberFormat("en", {
  minimumFractionDigits: 2,
  maximumFractionDigits: 2,
  signDisplay: "negative",
});
const FRACTION = new Intl.NumberFormat("en", {
  minimumFractionDigits: 2,
  maximumFractionDigits: 8,
  signDisplay: "negative",
});

const TEXTS_MAX = 2_000;
/** The same prices and sizes come up in frame after frame. */
const grids = new Map<string, { grid: ReturnType<typeof decimalGrid>; texts: Map<number, string> }>();

function onGrid(steps: number, step: string): string {
  let known = grids.get(step);
  if (known === undefined || known.texts.size >= TEXTS_MAX)
    grids.set(step, (known = { grid: decimalGrid(step), texts: new Map() }));
  let text = known.texts.get(steps);
  if (text === undefined) known.texts.set(steps, (text = numberText(formatOnGrid(steps, known.grid))));
  return text;
}

export function priceText(run: RunInfo, market: number, ticks: number | null): string {
  return ticks === null ? UNKNOWN : onGrid(Math.round(ticks), run.markets[market].tick);
}

export function quantityText(run: RunInfo, market: number, lots: number): string {
  return onGrid(lots, run.markets[market].lot);
}

/** The symbol, with its venue if several venues list it. */
export function marketText({ markets }: RunInfo, market: number): string {
  const { symbol, venue } = markets[market];
  return markets.some((other) => other.symbol === symbol && other.venue !== venue) ? `${symbol} ${venue}` : symbol;
}

const DAY_NS = 86_400e9;

export function clockText(run: RunInfo, timeNs: number): string {
  const ns = run.startNs + timeNs;
  if (run.isOnBars === true)
    return new Date(Math.round(ns / 1e6))
      .toISOString()
      .slice(0, Math.round(ns / 1e6) % 86_400_000 === 0 && run.barNs >= DAY_NS ? 10 : run.barNs >= 60e9 ? 16 : 19)
      .replace("T", " ");
  const time = new Date(ns / 1e6).toISOString().slice(11, 19);
  const days = Math.floor(ns / DAY_NS);
  return days === 0 ? time : `${time} ${days > 0 ? "+" : "−"}${Math.abs(days)}d`;
}

/** A time of a run with its date, unless the run has none. */
export function momentText(run: RunInfo, originMs: number | null, timeMs: number): string {
  if (originMs === null || originMs < DAY_NS / 1e6) return clockText(run, timeMs * 1e6);
  const date = new Date(Math.round(originMs + timeMs));
  return dateText(date.getTime()) + date.toISOString().slice(16, 19).replace(":00", "");
}

/** Of a date with a time, the half that matters on an axis of this length. */
export function axisText(text: string, spanNs: number): string {
  const [date, time] = text.split(" ");
  return !date.includes("-") || spanNs > 7 * DAY_NS
    ? text.replace(/ \d.*/, "")
    : spanNs < DAY_NS
      ? (time ?? date)
      : text;
}

/** In UTC, to the minute. */
export function dateText(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(0, 16).replace("T", " ");
}

export function percentText(fraction: number | undefined): string {
  return fraction === undefined ? UNKNOWN : `${numberText((100 * fraction).toFixed(2))}%`;
}

/** Seven digits, and the cents of a larger number. */
const PLAIN = new Intl.NumberFormat("en", {
  maximumSignificantDigits: 7,
  maximumFractionDigits: 2,
  roundingPriority: "morePrecision",
});

/** A number that lies on no grid, such as an average price or an indicator. */
export function plainText(value: number | undefined): string {
  return value === undefined ? UNKNOWN : PLAIN.format(value).replace("-", "−");
}

export function durationText(ns: number | null): string {
  if (ns === null) return UNKNOWN;
  if (ns < 1e6) return `${Math.round(ns / 1e3)} µs`;
  if (ns < 1e9) return `${(ns / 1e6).toFixed(ns < 1e7 ? 1 : 0)} ms`;
  if (ns >= DAY_NS) return `${Number((ns / DAY_NS).toFixed(1))} d`;
  if (ns >= 3_600e9) return `${Number((ns / 3_600e9).toFixed(1))} h`;
  return ns < 120e9 ? `${Number((ns / 1e9).toFixed(ns < 1e10 ? 1 : 0))} s` : `${Math.round(ns / 60e9)} min`;
}

/** Such as "4 h bars". Months differ in length, so they are not counted in days. */
export function barsText(lengthNs: number): string {
  const months = Math.round(lengthNs / (30.44 * DAY_NS));
  if (months === 0 || Math.abs(lengthNs / DAY_NS - 30.44 * months) > 3) return `${durationText(lengthNs)} bars`;
  return months === 1 ? "Monthly bars" : `${months}-month bars`;
}

/** `grossExposureMax` or `gross_exposure_max` as "Gross exposure max". */
export function labelText(name: string): string {
  const words = name
    .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll(/[_-]/g, " ")
    .toLowerCase();
  return words.charAt(0).toUpperCase() + words.slice(1);
}

export function countText(count: number, noun: string): string {
  return `${numberText(count)} ${noun}${count === 1 ? "" : "s"}`;
}

export function scopeText({ scope, name }: ScopeName): string {
  if (scope === "swarm") return "all members";
  if (scope === "agent") {
    const symbol = symbolOfAgent(name);
    return symbol === undefined ? `agent ${agentText(name)}` : `${agentText(name)} in ${symbol}`;
  }
  return scope === "portfolio" ? "whole desk" : `${scope} ${name}`;
}

export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
