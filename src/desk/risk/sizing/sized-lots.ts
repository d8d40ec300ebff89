import type { Lots, Ticks } from "../../../core/units.ts";
import type { Side } from "../../../model/side.ts";
import { dearestTicks } from "../../model/reference.ts";
import { HOUSE } from "../../model/roster.ts";
import type { RiskDesk } from "../risk-desk.ts";
import type { PositionSize } from "./position-size.ts";
import { lotsOf } from "./position-size.ts";
import { ownBudgetOf, usableEquity } from "../budget.ts";

export interface SizingRequest {
  /** Whose budget counts. */
  readonly agent?: number;
  readonly market: number;
  readonly side: Side;
  /** The expected execution price; 0 if unknown. */
  readonly priceTicks: Ticks;
  readonly stopTicks: Ticks | undefined;
}

/** Converts a size to lots from the risk stage's current state, capped at the instrument's maximum order size. */
export function sizedLots(
  desk: RiskDesk,
  size: PositionSize,
  { agent = HOUSE, market, side, priceTicks, stopTicks }: SizingRequest,
): Lots {
  const { listing, valuation, references } = desk;
  const listed = listing.markets[market];
  const lots = lotsOf(size, {
    equity: usableEquity(desk, ownBudgetOf(desk, agent)),
    unitsOfLot: valuation.unitsOfLot(listed, dearestTicks(references[market], side, priceTicks)),
    riskOfLot: stopTicks === undefined ? undefined : valuation.unitsOfLot(listed, Math.abs(priceTicks - stopTicks)),
    volatilityMillionths: references[market].volatilityMillionths ?? 0,
  });
  return Math.min(lots, listed.listed.instrument.qtyLotsMax);
}
