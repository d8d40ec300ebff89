// What positions would have cost at usual rates, where nobody has told the real ones.
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { namesText } from "../../core/names-text.ts";
import { isNamedForContracts } from "../../model/venue-kind.ts";
import { moneyText, percentText } from "../../runs/performance/figure-text.ts";
import type { Finding, TrackFill, TrackRecord } from "../../runs/performance/track-record.ts";
import type { Funding } from "../../data/bar-types.ts";
import { isMargined, type MarketTerms } from "../instruments/market-terms.ts";
import type { BacktestSettings } from "../settings.ts";
import { fundingOf } from "./funding-by-symbol.ts";

/** The rate that exchanges charge while a perpetual trades close to its coin. */
const USUAL_FUNDING = { rate: 0.0001, everyMs: 8 * HOUR_MS };
const USUAL_INTEREST = 0.08;
const YEAR_MS = 365 * DAY_MS;

/** A finished run, with the last price of each market. */
type Run = TrackRecord & { readonly lastPrices: ReadonlyMap<string, number> };

/** A position between two of its fills. Its value is the mean of those at both ends, and negative for a short. */
interface Held {
  readonly instrument: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly value: number;
}

export function isPerpetual({ listed, bars, kind }: MarketTerms): boolean {
  return kind === "coin" && (listed.isPerpetual ?? isNamedForContracts(bars.venue ?? ""));
}

export function unpaidCarryFindings(
  record: Run,
  traded: readonly MarketTerms[],
  { funding, settings }: { readonly funding: Funding | undefined; readonly settings: BacktestSettings },
): Finding[] {
  const symbolsOf = (holds: (terms: MarketTerms) => boolean): Set<string> =>
    new Set(
      traded
        .filter((terms) => fundingOf(funding, terms.bars.symbol) === undefined && holds(terms))
        .map(({ bars }) => bars.symbol),
    );
  const perpetuals = symbolsOf(isPerpetual);
  const borrowed = symbolsOf((terms) => settings.borrow === undefined && !isPerpetual(terms) && !isMargined(terms));
  return [...fundingDoubt(record, perpetuals), ...interestDoubt(record, borrowed, settings.leverage)];
}

function* fundingDoubt(record: Run, perpetuals: ReadonlySet<string>): Iterable<Finding> {
  const { rate, everyMs } = USUAL_FUNDING;
  const unpaid = new Set<string>();
  let cost = 0;
  for (const { instrument, fromMs, toMs, value } of heldIn(record, perpetuals)) {
    const payments = Math.floor(toMs / everyMs) - Math.floor(fromMs / everyMs);
    if (payments > 0) unpaid.add(instrument);
    cost += payments * rate * value;
  }
  if (unpaid.size === 0) return;
  const effect = `${cost < 0 ? "brought" : "cost"} about ${amountText(Math.abs(cost), record)}`;
  const sentence = `No funding was paid on ${namesText([...unpaid])}, for lack of rates. At 0.01% every eight hours it would have ${effect}: data download brings a perpetual's rates, and --funding takes your own.`;
  yield { check: "funding", severity: "warning", sentence };
}

function* interestDoubt(record: Run, borrowed: ReadonlySet<string>, leverage: number): Iterable<Finding> {
  const isShort = ({ side }: { readonly side: string }): boolean => side === "short";
  const hasShorts = record.trades.some(isShort) || record.openTrades.some(isShort);
  let shortYears = 0;
  for (const { fromMs, toMs, value } of hasShorts ? heldIn(record, borrowed) : [])
    shortYears += (Math.max(0, -value) * (toMs - fromMs)) / YEAR_MS;
  const loanYears = leverage > 1 ? loanYearsOf(record, borrowed) : 0;
  if (shortYears + loanYears === 0) return;
  const what = [shortYears > 0 && "short positions", loanYears > 0 && "borrowed cash"].filter(Boolean).join(" and ");
  const cost = amountText(USUAL_INTEREST * (shortYears + loanYears), record);
  const sentence = `No interest was paid on ${what}. At 8% a year it would have cost about ${cost}: give your broker's rate with --borrow, or a perpetual's rates with --funding.`;
  yield { check: "borrowing", severity: "note", sentence };
}

function amountText(amount: number, { currency, startingCash }: TrackRecord): string {
  return `${moneyText(amount)} ${currency}, or ${percentText(amount / startingCash)} of the starting cash`;
}

function* heldIn({ fills, openTrades, endMs, lastPrices }: Run, symbols: ReadonlySet<string>): Iterable<Held> {
  if (symbols.size === 0) return;
  const positions = new Map<string, Record<"qty" | "price" | "value" | "sinceMs", number>>();
  for (const fill of fills) {
    const { instrument, timeMs, splitFactor = 1 } = fill;
    if (!symbols.has(instrument)) continue;
    const unitValue = fill.price * (fill.pointValue ?? 1) * splitFactor;
    const { qty = 0, value = 0, sinceMs = timeMs } = positions.get(instrument) ?? {};
    if (qty !== 0) yield { instrument, fromMs: sinceMs, toMs: timeMs, value: (value + qty * unitValue) / 2 };
    const filled = signedQty(fill) / splitFactor;
    // A sum of decimal fractions need not come back to 0.
    const left = Math.abs(qty + filled) < 1e-9 * Math.abs(filled) ? 0 : qty + filled;
    positions.set(instrument, { qty: left, price: fill.price, value: left * unitValue, sinceMs: timeMs });
  }
  for (const { instrument } of openTrades) {
    const last = positions.get(instrument);
    if (last === undefined) continue;
    const growth = (lastPrices.get(instrument) ?? last.price) / last.price;
    yield { instrument, fromMs: last.sinceMs, toMs: endMs, value: (last.value * (1 + growth)) / 2 };
  }
}

/** The cash below 0, times the years for which it was. */
function loanYearsOf({ fills, startingCash, endMs }: TrackRecord, symbols: ReadonlySet<string>): number {
  const own = fills.filter(({ instrument }) => symbols.has(instrument)).toSorted((a, b) => a.timeMs - b.timeMs);
  let cash = startingCash;
  let years = 0;
  for (const [at, fill] of own.entries()) {
    cash -= signedQty(fill) * fill.price * (fill.pointValue ?? 1) + fill.fee;
    years += (Math.max(0, -cash) * ((own.at(at + 1)?.timeMs ?? endMs) - fill.timeMs)) / YEAR_MS;
  }
  return years;
}

function signedQty({ side, qty }: TrackFill): number {
  return side === "buy" ? qty : -qty;
}
