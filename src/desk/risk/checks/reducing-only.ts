import { areEntriesBarred } from "../../model/venue-health.ts";
import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/**
 * Exits, reduce-only orders, and all orders of a scope that is being wound down may only make positions smaller, even if
 * their agent's other working orders are filled first.
 */
export const reducingOnly: RiskCheck = {
  reason: "reducingOnly",
  sparesHedges: true,
  lotsAllowed(request, desk) {
    if (request.intent.isExit === true || request.intent.reduceOnly === true) return allowReducing(request, desk);
    for (const scope of request.scopes) {
      if (desk.trading[scope.number] === "reducing") return allowReducing(request, desk, { scope });
    }
    return areEntriesBarred(desk.health) ? allowReducing(request, desk) : request.lots;
  },
};
