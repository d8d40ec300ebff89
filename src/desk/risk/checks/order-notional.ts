import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import { roundDown, snapToWhole } from "../../../core/nearly-whole.ts";

/** The largest value of an order, at the dearest price at which it would trade. */
export const orderNotional: RiskCheck = {
  reason: "orderNotional",
  limits: ["orderNotionalMax"],
  lotsAllowed(request) {
    for (const scope of request.scopes) {
      const limit = scope.limits.orderNotionalMax;
      if (limit === undefined) continue;
      const found = snapToWhole(request.lots * request.unitsOfLot);
      if (found > limit) return allow(request, roundDown(limit / request.unitsOfLot), { scope, limit, found });
    }
    return request.lots;
  },
};
