import type { Units } from "../../../core/units.ts";
import { isImmediate } from "../../../model/order-flags.ts";
import { Side } from "../../../model/side.ts";
import type { RiskCheck, RiskRequest } from "../request.ts";
import { allow } from "../request.ts";
import type { RiskDesk } from "../risk-desk.ts";

/**
 * Denies a limit order that the venue would reject as too small, and a purchase of coins that its stop could not sell. Other
 * market orders and exits at the market have no minimum.
 */
export const minNotional: RiskCheck = {
  reason: "minNotional",
  lotsAllowed(request, desk) {
    const real = desk.rules[request.market.number];
    const stopUnits = real?.kind === "spot" ? unitsAtStop(request, desk) : undefined;
    if (real !== undefined && stopUnits !== undefined && stopUnits < real.notionalUnitsMin)
      return allow(request, 0, { limit: real.notionalUnitsMin, found: stopUnits });
    if (request.intent.reduceOnly === true && real?.exemptsReduceOnly === true) return request.lots;
    const { limitTicks, isExit, timeInForce } = request.intent;
    if (limitTicks === undefined || (isExit === true && isImmediate(timeInForce))) return request.lots;
    const { tickLotUnits } = request.market.listed;
    const limit = (real ?? request.market.listed).notionalUnitsMin;
    const found = limitTicks * (request.lots + request.filledLots) * tickLotUnits;
    return found >= limit ? request.lots : allow(request, 0, { limit, found });
  },
};

/** What the position would be worth at a purchase's stop, after a fee in the coin. A large order's later parts add to it. */
function unitsAtStop({ intent, lots, market }: RiskRequest, { exposure, rules }: RiskDesk): Units | undefined {
  if (intent.side !== Side.buy || intent.stopTicks === undefined || intent.parent !== undefined) return undefined;
  const feeLots = Math.ceil((lots * (rules[market.number]?.takerMillionths ?? 0)) / 1e6);
  const heldLots = exposure.held(intent.agent, market.number) + lots - feeLots;
  return heldLots * intent.stopTicks * market.listed.tickLotUnits;
}
