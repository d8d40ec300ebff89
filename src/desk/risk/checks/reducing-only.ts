import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import { allowReducing } from "../reducible.ts";

/**
 * Exits, reduce-only orders, and all orders of a scope that is being wound down may only make positions smaller, even if
 * their agent's other working orders are filled first.
 */
export const reducingOnly: RiskCheck = {
  reason: "reducingOnly",
  lotsAllowed(request, desk) {
    if (request.intent.isExit === true) return allowReducing(request, desk);
    if (request.intent.reduceOnly === true) {
      const { agent, side } = request.intent;
      const lots = Math.max(0, request.yieldingLots - desk.exposure.worst(agent, request.market.number, side));
      if (lots < request.lots) return allow(request, lots, { limit: lots, found: request.lots });
    }
    for (const scope of request.scopes) {
      if (desk.trading[scope.number] === "reducing") return allowReducing(request, desk, { scope });
    }
    return request.lots;
  },
};
