import type { ContractTerms } from "../../../model/contract-terms.ts";
import { describedByName } from "../../../model/known-symbols.ts";
import { type DbnRecord, priceText } from "./record.ts";

/** Offsets of the fields that have moved, by version. */
const LAYOUTS = [
  { units: 88, currency: 186, symbol: 200, symbolBytes: 22, unit: 269, instrumentClass: 325, matching: 342 },
  { units: 88, currency: 186, symbol: 200, symbolBytes: 71, unit: 318, instrumentClass: 374, matching: 375 },
  { units: 80, currency: 224, symbol: 238, symbolBytes: 71, unit: 360, instrumentClass: 487, matching: 488 },
];

/** Prices are for one of these. Bushels, pounds and face values may be priced in cents or percent, which no field tells. */
const PRICED_UNITS = new Set("IPNT BBL GAL MMBTU TRYOZ BTC ETH EUR GBP JPY CHF CAD AUD NZD".split(" "));

const MATCHING_RULES: Readonly<Partial<Record<string, string>>> = {
  A: "allocation",
  C: "pro rata",
  K: "a split of time and pro rata",
  O: "threshold pro rata",
  P: "time pro rata",
  Q: "threshold pro rata with lead market makers",
  S: "top order and lead market makers",
  T: "lead market makers",
  V: "institutional priority",
};

/** An instrument's definition. Amounts are scaled as prices are, and numbers are NaN where there is none. */
export interface Definition {
  readonly instrumentId: number;
  readonly symbol: string;
  /** F is a future, S a spread of futures, K a share. */
  readonly instrumentClass: string;
  readonly currency: string;
  readonly tick: number;
  readonly band: number;
  /** A contract's size, and what it counts. */
  readonly units: number;
  readonly unit: string;
  readonly listedMs: number;
  readonly expiresMs: number;
  readonly matching: string;
}

export function readDefinition(record: DbnRecord): Definition {
  const at = LAYOUTS[record.version - 1];
  return {
    instrumentId: record.instrumentId,
    symbol: record.text(at.symbol, at.symbolBytes) || String(record.instrumentId),
    instrumentClass: record.text(at.instrumentClass, 1),
    currency: record.text(at.currency, 4),
    tick: record.i64(24),
    band: record.i64(72),
    units: record.i64(at.units),
    unit: record.text(at.unit, 31),
    listedMs: record.msAt(48),
    expiresMs: record.msAt(40),
    matching: record.text(at.matching, 1).trim(),
  };
}

/** What our table of CME's products has about a symbol. */
export function termsByName(symbol: string): ContractTerms {
  const { multiplier, tick } = describedByName(symbol, false);
  if (multiplier === undefined) return { kind: "future" };
  return { kind: "future", currency: "USD", multiplier: String(multiplier), tick: String(tick) };
}

export function termsOf(definition: Definition): ContractTerms {
  const { symbol, instrumentClass, currency, tick, band, units, unit, expiresMs, matching } = definition;
  return {
    ...(instrumentClass === "K" ? { kind: "share" } : termsByName(symbol)),
    ...(/^[A-Z]{3}$/.test(currency) && { currency }),
    ...(tick > 0 && { tick: priceText(tick) }),
    ...(units > 0 && PRICED_UNITS.has(unit) && unit !== currency && { multiplier: priceText(units) }),
    ...(band > 0 && { band: priceText(band) }),
    ...(expiresMs > 0 && { expiresMs }),
    ...(matching !== "" &&
      matching !== "F" && { matching: `${MATCHING_RULES[matching] ?? "another rule"} (${matching})` }),
  };
}
