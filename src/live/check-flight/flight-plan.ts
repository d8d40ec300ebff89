import type { DecimalGrid } from "../../core/decimal.ts";
import { decimalGrid, numberOnGrid } from "../../core/decimal.ts";
import type { InstrumentFilters } from "../../connectors/connector.ts";
import { fixedFeeOf } from "../../model/order-fee.ts";

/** How far from the market the resting order stays, and how far the entry may follow it. */
export const ORDER_DISTANCE = 0.01;
export const STOP_DISTANCE = 0.02;
/** Some exchanges give a stop a limit 5% beyond its trigger, and apply the minimum value to that. */
const LOWEST_SALE = 0.92;
/** Where the exchange states none. */
const FEE_RATE = 0.01;

export type Quote = Readonly<Record<"bid" | "ask", number>>;

/** One round trip. Prices and costs are in the quote asset. */
export interface FlightPlan {
  readonly filters: InstrumentFilters;
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
  /** 1 to buy first, -1 to sell first. */
  readonly way: 1 | -1;
  readonly lots: number;
  readonly feeRate: number;
  readonly worstEntry: number;
  readonly worstExit: number;
  /** Fees, spread, and coins that the fee leaves short of a lot. */
  readonly likelyCost: number;
  /** Between the two worst prices, with fees. */
  readonly mostCost: number;
}

/**
 * Finds the smallest order that can be closed again, also by its stop and after a fee in coins. Beside a short position
 * it sells first, since a purchase would close a part of that.
 */
export function planFlight(filters: InstrumentFilters, { bid, ask }: Quote, position: number): FlightPlan {
  const { minQty = 0, minNotional = 0, isContract = false, exemptsReduceOnly = false } = filters;
  const { multiplier, feePerContract = 0 } = filters;
  const [tick, lot] = [decimalGrid(filters.tick), decimalGrid(filters.lot)];
  const feeRate = Math.max(
    0,
    Number(filters.takerFee ?? (multiplier === undefined ? FEE_RATE : 0)),
    Number(filters.makerFee ?? 0),
  );
  const lowest = bid * (exemptsReduceOnly ? 1 - STOP_DISTANCE : LOWEST_SALE);
  const closedLots = Math.max(1, stepsOf(Math.max(Number(minQty), Number(minNotional) / lowest), lot, 1));
  // Testnets state fees of zero, and an exchange may charge more than it states.
  const paysInCash = isContract || filters.base === filters.symbol;
  const lots = paysInCash ? closedLots : Math.ceil(closedLots / (1 - Math.max(feeRate, FEE_RATE)));
  const way = position < 0 ? -1 : 1;
  const [worstEntry, worstExit] = way > 0 ? [ask * (1 + ORDER_DISTANCE), 0] : [bid * (1 - ORDER_DISTANCE), 2 * ask];
  const qty = numberOnGrid(lots, lot);
  const size = qty * Number(multiplier ?? 1);
  const fixedFees = 2 * (qty * Number(feePerContract) + fixedFeeOf(filters.described?.fees, qty));
  const likelyCost = fixedFees + size * (ask - bid + feeRate * (ask + bid)) + (paysInCash ? 0 : Number(lot.text) * bid);
  const mostCost =
    fixedFees + size * (Math.abs(worstEntry - worstExit) + feeRate * (worstEntry + Math.max(worstExit, ask)));
  return { filters, tick, lot, way, lots, feeRate, worstEntry, worstExit, likelyCost, mostCost };
}

/** @param way 1 rounds up, -1 down */
export function stepsOf(value: number, grid: DecimalGrid, way: number): number {
  // A value on the grid must stay there, whatever the division makes of its last digit.
  const steps = Number((value / Number(grid.text)).toPrecision(14));
  return way > 0 ? Math.ceil(steps) : Math.floor(steps);
}
