import { leavesRealPosition } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";
import { lotsUpToWorst } from "../room.ts";

/** The position in this market after this order and every working one of its side has been filled. */
export const position: RiskCheck = {
  reason: "position",
  limits: ["positionLotsMax"],
  lotsAllowed(request, desk) {
    if (leavesRealPosition(request, desk)) return request.lots;
    const { side } = request.intent;
    for (const scope of request.scopes) {
      const limit = scope.limits.positionLotsMax;
      if (limit === undefined) continue;
      const worst = desk.exposure.worst(scope.row, request.market.number, side);
      const lots = request.yieldingLots > 0 ? lotsUpToWorst(request, desk, scope, limit) : limit - worst;
      if (lots < request.lots) {
        return allow(request, lots, { scope, limit, found: worst + request.lots });
      }
    }
    return request.lots;
  },
};
