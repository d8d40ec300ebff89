import type { Lots, Units } from "../../core/units.ts";
import { lotValue } from "./market-value.ts";
import type { RiskRequest } from "./request.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { Scope } from "../model/scope.ts";

/** The value of one lot at the higher of the order's price and the mid. */
export function lotValueOfRequest(request: RiskRequest, desk: RiskDesk): Units {
  const atMid = lotValue(desk, request.market.number);
  return atMid === Infinity ? request.unitsOfLot : Math.max(request.unitsOfLot, atMid);
}

/**
 * How large an order may be so that a scope's worst case in the order's market stays within so many lots. Where the limit has
 * long been passed, a position may still be closed, and an exit may make nothing worse than it is.
 */
export function lotsUpToWorst(request: RiskRequest, { exposure }: RiskDesk, scope: Scope, worstMax: Lots): Lots {
  const market = request.market.number;
  const { side, isExit } = request.intent;
  const allowed = Math.max(
    worstMax,
    isExit === true || request.yieldingLots > 0 ? exposure.worstOfBoth(scope.row, market) : 0,
  );
  return allowed - exposure.worst(scope.row, market, side);
}
