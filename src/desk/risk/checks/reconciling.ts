import { mayHaveSplit } from "../price-jump.ts";
import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";

/**
 * Adds no risk at a venue whose state is uncertain. If only balances disagree, positions are known and may still be
 * closed.
 */
export const reconciling: RiskCheck = {
  reason: "reconciling",
  sparesHedges: true,
  lotsAllowed(request, desk) {
    const { venue, number } = request.market;
    if (mayHaveSplit(desk, number)) return allow(request, 0, { limit: 0, found: request.lots });
    if (desk.health[venue].isReconciled && !desk.health[venue].hasUnknownPast) return request.lots;
    return desk.arePositionsKnown[venue]
      ? allowReducing(request, desk)
      : allow(request, 0, { limit: 0, found: request.lots });
  },
};
