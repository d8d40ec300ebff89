import { isImmediate } from "../../../model/order-flags.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";

/** Denies a limit order that the venue would reject as too small. Market orders and exits at the market have no minimum. */
export const minNotional: RiskCheck = {
  reason: "minNotional",
  lotsAllowed(request, { rules }) {
    const real = rules[request.market.number];
    if (request.intent.reduceOnly === true && real?.exemptsReduceOnly === true) return request.lots;
    const { limitTicks, isExit, timeInForce } = request.intent;
    if (limitTicks === undefined || (isExit === true && isImmediate(timeInForce))) return request.lots;
    const { tickLotUnits } = request.market.listed;
    const limit = (real ?? request.market.listed).notionalUnitsMin;
    const found = limitTicks * (request.lots + request.filledLots) * tickLotUnits;
    return found >= limit ? request.lots : allow(request, 0, { limit, found });
  },
};
