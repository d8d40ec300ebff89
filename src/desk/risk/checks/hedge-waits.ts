import { isOfHedgeRule } from "../../model/order-label.ts";
import { mustAwaitOtherLeg } from "../pair-risk.ts";
import { reducibleLots } from "../reducible.ts";
import { type RiskCheck, allow } from "../request.ts";

/** One leg of a pair does not move while the other could not follow. That holds for stops too: a balanced pair is the smaller risk. */
export const hedgeWaits: RiskCheck = {
  reason: "hedgeWaits",
  lotsAllowed(request, desk) {
    const { intent, side, lots, nowNs } = request;
    const pair = desk.hedges.of(intent.agent, intent.market);
    if (pair === undefined || isOfHedgeRule(intent)) return lots;
    const order = { market: intent.market, side, lots, opens: lots > reducibleLots(request, desk) };
    return mustAwaitOtherLeg(desk, pair, order, nowNs) ? allow(request, 0, { limit: 0, found: lots }) : lots;
  },
};
