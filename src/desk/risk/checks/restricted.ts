import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/** A position in a restricted instrument may only be reduced. */
export const restricted: RiskCheck = {
  reason: "restricted",
  limits: ["isRestricted"],
  lotsAllowed(request, desk) {
    for (const scope of request.scopes) {
      if (scope.limits.isRestricted === 1) return allowReducing(request, desk, { scope });
    }
    return request.lots;
  },
};
