import { roundDown } from "../../../core/nearly-whole.ts";
import { leavesRealPosition } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";
import { lotValueOfRequest, lotsUpToWorst } from "../room.ts";
import { ownBudgetIn, usableEquity } from "../budget.ts";

const MILLIONTHS = 1_000_000;

/** How much of what the desk or its strategy owns a scope may have in one market. */
export const concentration: RiskCheck = {
  reason: "concentration",
  limits: ["concentrationMax"],
  lotsAllowed(request, desk) {
    if (leavesRealPosition(request, desk)) return request.lots;
    for (const scope of request.scopes) {
      const limit = scope.limits.concentrationMax;
      if (limit === undefined) continue;
      const equity = usableEquity(desk, ownBudgetIn(desk, scope));
      const ofLot = lotValueOfRequest(request, desk);
      const lots = lotsUpToWorst(request, desk, scope, roundDown(((equity / MILLIONTHS) * limit) / ofLot));
      if (lots >= request.lots) continue;
      const worst = desk.exposure.worst(scope.row, request.market.number, request.intent.side) + request.lots;
      const found = equity > 0 ? ((worst * ofLot) / equity) * MILLIONTHS : Infinity;
      return allow(request, lots, { scope, limit, found });
    }
    return request.lots;
  },
};
