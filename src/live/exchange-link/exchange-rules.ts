import type { DecimalGrid } from "../../core/decimal.ts";
import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import { printable } from "../../core/printable.ts";
import type { DeskListing } from "../../desk/model/listing.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import type { InstrumentFilters } from "../../connectors/connector.ts";
import { FINEST_DECIMALS, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";

const KNOWN_TEXTS_MAX = 4_096;
const FINEST_UNITS = new Map<string, bigint>();

/** An exchange's filters in the numbers of one of the desk's markets. */
export function rulesOf(listing: DeskListing, market: number, filters: InstrumentFilters): MarketRules {
  const { instrument, quoteAsset } = listing.markets[market].listed;
  const { minQty = "0", maxQty = "0", minNotional = "0", makerFee, takerFee } = filters;
  const stepLots = stepsOf(instrument.lot, filters.lot);
  const step = finest(instrument.lot.text) * BigInt(stepLots);
  const stepsMax = Math.min(Number(finest(maxQty) / step) || Infinity, Math.floor(Number.MAX_SAFE_INTEGER / stepLots));
  return {
    market,
    kind: filters.isContract === true ? "contract" : "spot",
    ...(filters.lacksReduceOnly === true && { lacksReduceOnly: true }),
    ...(filters.lacksTrades === true && { lacksTrades: true }),
    stops: filters.stops ?? "none",
    ...(filters.stopsMax !== undefined && { stopsMax: filters.stopsMax }),
    ...(filters.replacesStops === true && { replacesStops: true }),
    ...(filters.carriesStops === true && { carriesStops: true }),
    // On a coarser tick prices are rounded, and a query could not tell by them whether a move has arrived.
    ...(filters.moves !== undefined && stepsOf(instrument.tick, filters.tick) === 1 && { moves: filters.moves }),
    ...(filters.haltedAs !== undefined && { haltedAs: printable(filters.haltedAs) }),
    stepLots,
    lotsMin: Math.max(1, Number((finest(minQty) + step - 1n) / step)) * stepLots,
    lotsMax: stepsMax * stepLots,
    notionalUnitsMin: Number(nearestUnits(listing.assets.assets[quoteAsset].decimals, minNotional)),
    exemptsReduceOnly: filters.exemptsReduceOnly === true,
    ...(makerFee !== undefined && { makerMillionths: Number(nearestUnits(6, makerFee)) }),
    ...(takerFee !== undefined && { takerMillionths: Number(nearestUnits(6, takerFee)) }),
  };
}

/** The fewest steps of the desk's grid that lie on the exchange's. */
export function stepsOf(grid: DecimalGrid, exchangeStep = "0"): number {
  const theirs = finest(exchangeStep);
  return theirs === 0n ? 1 : Number(theirs / commonDivisor(finest(grid.text), theirs));
}

/** The coarsest grid that holds both the desk's and the exchange's. */
export function sharedGrid(grid: DecimalGrid, exchangeStep = "0"): DecimalGrid {
  if (finest(exchangeStep) % finest(grid.text) === 0n) return grid;
  const scale = Math.max(grid.scale, decimalGrid(exchangeStep).scale);
  const stepUnits = Number(commonDivisor(nearestUnits(scale, grid.text), nearestUnits(scale, exchangeStep)));
  return decimalGrid(formatOnGrid(1, { ...grid, scale, stepUnits }));
}

/** A grid or a bound in units of 10^-18. Each order is checked against a dozen of them, so they are read once. */
export function finest(text: string): bigint {
  const known = FINEST_UNITS.get(text);
  if (known !== undefined) return known;
  if (FINEST_UNITS.size >= KNOWN_TEXTS_MAX) FINEST_UNITS.clear();
  const units = nearestUnits(FINEST_DECIMALS, text);
  FINEST_UNITS.set(text, units);
  return units;
}

function commonDivisor(a: bigint, b: bigint): bigint {
  return b === 0n ? a : commonDivisor(b, a % b);
}
