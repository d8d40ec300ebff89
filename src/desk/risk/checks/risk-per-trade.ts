import { Side } from "../../../model/side.ts";
import { reducibleLots } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import { roundDown, snapToWhole } from "../../../core/nearly-whole.ts";

/** Limits the loss at the stop. An intent without a stop on its losing side risks all that it costs. */
export const riskPerTrade: RiskCheck = {
  reason: "riskPerTrade",
  limits: ["tradeRiskMax"],
  sparesHedges: true,
  lotsAllowed(request, desk) {
    const { side, stopTicks = 0 } = request.intent;
    const distance = side === Side.buy ? request.priceTicks - stopTicks : stopTicks - request.priceTicks;
    const ofLot = distance > 0 ? desk.valuation.unitsOfLot(request.market, distance) : request.unitsOfLot;
    for (const scope of request.scopes) {
      const limit = scope.limits.tradeRiskMax;
      if (limit === undefined) continue;
      const found = snapToWhole(request.lots * ofLot);
      if (found <= limit) continue;
      const lots = Math.max(roundDown(limit / ofLot), reducibleLots(request, desk));
      if (lots < request.lots) return allow(request, lots, { scope, limit, found });
    }
    return request.lots;
  },
};
