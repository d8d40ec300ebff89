import { grossElsewhere, lotsWithin } from "../market-value.ts";
import { leavesRealPosition } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";
import { lotValueOfRequest, lotsUpToWorst } from "../room.ts";

/** The values of all positions, long and short alike, in the worst case. */
export const grossExposure: RiskCheck = {
  reason: "grossExposure",
  limits: ["grossExposureMax"],
  lotsAllowed(request, desk) {
    if (leavesRealPosition(request, desk)) return request.lots;
    for (const scope of request.scopes) {
      const limit = scope.limits.grossExposureMax;
      if (limit === undefined) continue;
      const elsewhere = grossElsewhere(desk, scope, request.market.number);
      const ofLot = lotValueOfRequest(request, desk);
      const lots = lotsUpToWorst(request, desk, scope, lotsWithin(limit - elsewhere, ofLot));
      if (lots < request.lots) {
        const worst = desk.exposure.worst(scope.row, request.market.number, request.intent.side) + request.lots;
        return allow(request, lots, { scope, limit, found: elsewhere + worst * ofLot });
      }
    }
    return request.lots;
  },
};
