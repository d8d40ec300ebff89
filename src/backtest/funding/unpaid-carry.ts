// What positions would have cost at usual rates, where nobody has told the real ones.
import { DAY_MS } from "../../core/bar-interval.ts";
import { namesText } from "../../core/names-text.ts";
import { isNamedForContracts } from "../../model/venue-kind.ts";
import { moneyText, percentText } from "../../core/figure-text.ts";
import type { TrackFill, TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import type { Funding } from "../../data/bar-types.ts";
import { isMargined, type MarketTerms } from "../instruments/market-terms.ts";
import type { BacktestSettings } from "../settings.ts";
import { meanPriceOf, SAMPLE_MS } from "./mean-price.ts";
import { fundingOf } from "./funding-by-symbol.ts";

/** The rate that exchanges charge while a perpetual trades close to its coin. */
const USUAL_FUNDING = { rate: 0.0001, everyMs: SAMPLE_MS };
const USUAL_INTEREST = 0.08;
const YEAR_MS = 365 * DAY_MS;

/** A position between two of its fills. Its value is the mean over that time, and negative for a short. */
interface Held {
  readonly instrument: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly value: number;
}

type Markets = ReadonlyMap<string, MarketTerms>;

export function isPerpetual({ listed, bars, kind }: MarketTerms): boolean {
  return kind === "coin" && (listed.isPerpetual ?? isNamedForContracts(bars.venue ?? ""));
}

export function unpaidCarryFindings(
  record: TrackRecord,
  traded: readonly MarketTerms[],
  { funding, settings }: { readonly funding: Funding | undefined; readonly settings: BacktestSettings },
): Finding[] {
  const unpaid = traded.filter(({ bars }) => fundingOf(funding, bars.symbol) === undefined);
  const marketsThat = (holds: (terms: MarketTerms) => boolean): Markets =>
    new Map(unpaid.filter(holds).map((terms) => [terms.bars.symbol, terms]));
  const perpetuals = marketsThat(isPerpetual);
  const borrowed = marketsThat((terms) => settings.borrow === undefined && !isPerpetual(terms) && !isMargined(terms));
  return [...fundingDoubt(record, perpetuals), ...interestDoubt(record, borrowed, settings.leverage)];
}

function* fundingDoubt(record: TrackRecord, perpetuals: Markets): Iterable<Finding> {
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

function* interestDoubt(record: TrackRecord, borrowed: Markets, leverage: number): Iterable<Finding> {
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

function* heldIn({ fills, endMs }: TrackRecord, markets: Markets): Iterable<Held> {
  if (markets.size === 0) return;
  const positions = new Map<MarketTerms, { readonly qty: number; readonly fill: TrackFill }>();
  for (const fill of fills) {
    const terms = markets.get(fill.instrument);
    if (terms === undefined) continue;
    const before = positions.get(terms);
    if (before !== undefined) yield heldUntil(fill.timeMs, before, terms);
    const filled = signedQty(fill) / (fill.splitFactor ?? 1);
    const qty = (before?.qty ?? 0) + filled;
    // A sum of decimal fractions need not come back to 0.
    if (Math.abs(qty) < 1e-9 * Math.abs(filled)) positions.delete(terms);
    else positions.set(terms, { qty, fill });
  }
  for (const [terms, position] of positions) yield heldUntil(endMs, position, terms);
}

/** @param position with its last fill. Its quantity is divided by the splits up to then. */
function heldUntil(
  toMs: number,
  position: { readonly qty: number; readonly fill: TrackFill },
  terms: MarketTerms,
): Held {
  const { instrument, timeMs: fromMs, price, splitFactor = 1, pointValue = 1 } = position.fill;
  const hasSplit = terms.actions.some(({ timeMs, split }) => split !== 1 && timeMs > fromMs && timeMs <= toMs);
  const meanPrice = hasSplit ? undefined : meanPriceOf(terms.bars, fromMs, toMs);
  return { instrument, fromMs, toMs, value: position.qty * splitFactor * pointValue * (meanPrice ?? price) };
}

/** The cash below 0, times the years for which it was. */
function loanYearsOf({ fills, startingCash, endMs }: TrackRecord, markets: Markets): number {
  const own = fills.filter(({ instrument }) => markets.has(instrument)).toSorted((a, b) => a.timeMs - b.timeMs);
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
