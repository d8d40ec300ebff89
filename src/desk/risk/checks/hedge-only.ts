import { Side } from "../../../model/side.ts";
import { hedgeStep } from "../../model/hedge.ts";
import { opensHedge } from "../../model/order-label.ts";
import { legsOf, obstacleAt } from "../pair-risk.ts";
import { allowReducing } from "../reducible.ts";
import { type RiskCheck, allow } from "../request.ts";
import { budget } from "./budget.ts";

/**
 * Only its rule may add to a hedge, and only as far as that shrinks the pair's net position, even if its working orders fill.
 * The checks that spare hedges rely on this one.
 */
export const hedgeOnly: RiskCheck = {
  reason: "hedgeOnly",
  lotsAllowed(request, desk) {
    const { intent, side, nowNs } = request;
    const pair = desk.hedges.of(intent.agent, intent.market);
    const isInHedge = pair?.hedge === intent.market;
    if (!opensHedge(intent))
      return isInHedge && intent.reduceOnly !== true ? allowReducing(request, desk) : request.lots;
    if (!isInHedge || obstacleAt(desk, intent, nowNs) !== undefined)
      return allow(request, 0, { limit: 0, found: request.lots });

    const { lead, hedge } = legsOf(desk, pair);
    const worstLots = desk.exposure.worst(intent.agent, intent.market, side);
    const step = hedgeStep({ lead, hedge: { ...hedge, lots: side === Side.buy ? worstLots : 0 - worstLots } });
    const limit = step?.side === side ? step.lots : 0;
    if (limit < request.lots) return allow(request, limit, { limit, found: request.lots });
    return pair.isUnfunded ? budget.lotsAllowed(request, desk) : request.lots;
  },
};
