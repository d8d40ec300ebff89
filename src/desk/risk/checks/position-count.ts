import { allowReducing, leavesRealPosition } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/**
 * Limits the markets in which a scope has positions or orders. If a lowered limit is already exceeded, no position may
 * grow.
 */
export const positionCount: RiskCheck = {
  reason: "positionCount",
  limits: ["positionsMax"],
  lotsAllowed(request, desk) {
    if (leavesRealPosition(request, desk)) return request.lots;
    for (const scope of request.scopes) {
      const limit = scope.limits.positionsMax;
      if (limit === undefined) continue;
      let open = 1;
      for (const market of scope.markets)
        if (market !== request.market.number && desk.exposure.worstOfBoth(scope.row, market) > 0) open++;
      if (open > limit) return allowReducing(request, desk, { scope, limit, found: open });
    }
    return request.lots;
  },
};
