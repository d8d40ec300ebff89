import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/** In a market that moves more than the scope was made for, or may do so for all that is known, nothing is opened. */
export const tooVolatile: RiskCheck = {
  reason: "tooVolatile",
  limits: ["volatilityMax"],
  sparesHedges: true,
  lotsAllowed(request, desk) {
    const found = request.reference.volatilityMillionths ?? Infinity;
    for (const scope of request.scopes) {
      const limit = scope.limits.volatilityMax;
      if (limit === undefined || found <= limit) continue;
      return allowReducing(request, desk, { scope, limit, found });
    }
    return request.lots;
  },
};
