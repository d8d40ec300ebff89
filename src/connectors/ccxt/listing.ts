import type { MarketInterface } from "ccxt";
import type { InstrumentFilters } from "../connector.ts";
import { DELISTED } from "../delistings.ts";
import { baseQty, decimalOf } from "./amounts.ts";
import type { Dialect, Params } from "./dialect.ts";

/** This folder hooks into ccxt's internals, which change between patch releases. */
export const CCXT_RELEASE = { version: "4.5.92", date: "2026-11-04" } as const;
/** ccxt's `precisionMode` in which a precision is a step. */
export const TICK_SIZE = 4;

/** A market's rules, with the exchange's usual fees. */
export function filtersOf(symbol: string, market: MarketInterface, dialect: Dialect): InstrumentFilters {
  const { id = "", contractSize = 1, base, quote, precision, limits, maker, taker } = market;
  const { status, state } = (market.info ?? {}) as Params;
  const word = [status, state].find((each) => typeof each === "string") ?? "inactive";
  return {
    symbol,
    base,
    quote,
    tick: decimalOf(precision.price ?? 0),
    lot: baseQty(market, precision.amount ?? 0),
    minQty: baseQty(market, limits.amount?.min ?? 0),
    maxQty: baseQty(market, limits.amount?.max ?? 0),
    minPrice: decimalOf(limits.price?.min ?? 0),
    maxPrice: decimalOf(limits.price?.max ?? 0),
    minNotional: decimalOf(limits.cost?.min ?? 0),
    maxNotional: decimalOf(limits.cost?.max ?? 0),
    ...(market.contract === true && { isContract: true, listedAs: { id, contractSize } }),
    ...(market.contract === true && dialect.hasReduceOnly !== true && { lacksReduceOnly: true }),
    ...(market.active === false && { haltedAs: word }),
    ...(maker !== undefined && taker !== undefined && { makerFee: decimalOf(maker), takerFee: decimalOf(taker) }),
    feesAssumedFrom: `ccxt's release of ${CCXT_RELEASE.date}`,
    ...dialect.filters?.(market),
  };
}

/** Whether a market has left the listing. The exchange may then refuse any request that names it. */
export function isDelisted({ info }: MarketInterface): boolean {
  return (info as Params | undefined)?.["status"] === DELISTED;
}

/** As much of a delisted contract as is needed to read its history; undefined if its last filters do not tell that. */
export function delistedContract({ base, quote, listedAs }: InstrumentFilters): MarketInterface | undefined {
  if (listedAs === undefined) return undefined;
  return { ...listedAs, base, quote, spot: false, contract: true, info: { status: DELISTED } } as MarketInterface;
}

/** The tightest of the size limits for several order types, in the base asset; "0" if there is none. */
export function leastQty(market: MarketInterface, limits: readonly unknown[]): string {
  const given = limits.map(Number).filter((limit) => limit > 0);
  return baseQty(market, given.length > 0 ? Math.min(...given) : 0);
}
