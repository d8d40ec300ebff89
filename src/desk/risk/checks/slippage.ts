import { Side } from "../../../model/side.ts";
import { midHalfTicks } from "../../model/reference.ts";
import { closesAtMarket } from "../exit-price.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";

/** An order that takes at once must find a book that is deep enough for it. */
export const slippage: RiskCheck = {
  reason: "slippage",
  limits: ["slippageMax"],
  sparesExits: true,
  lotsAllowed(request, desk) {
    const { intent, reference, priceTicks } = request;
    const isBuy = intent.side === Side.buy;
    const touch = isBuy ? reference.askTicks : reference.bidTicks;
    const isTaking = touch !== 0 && (isBuy ? priceTicks >= touch : priceTicks <= touch);
    if (!isTaking || reference.takingCostMillionths === undefined) return request.lots;
    for (const scope of request.scopes) {
      const limit = scope.limits.slippageMax;
      if (limit === undefined) continue;
      const isMeasured = midHalfTicks(reference) > 0 || closesAtMarket(desk, intent);
      const found = isMeasured ? reference.takingCostMillionths(intent.side, request.lots) : Infinity;
      if (found > limit) return allow(request, 0, { scope, limit, found });
    }
    return request.lots;
  },
};
