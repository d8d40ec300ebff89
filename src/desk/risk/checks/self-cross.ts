import type { Intent } from "../../model/intent.ts";
import { closesAtMarket } from "../exit-price.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import type { RiskDesk } from "../risk-desk.ts";

/** Two orders of the desk that trade with one another pay fees twice and look like wash trading. */
export const selfCross: RiskCheck = {
  reason: "selfCross",
  sparesExits: true,
  lotsAllowed(request, desk) {
    const { intent, market, priceTicks } = request;
    if (!desk.ownPrices[market.number].wouldMeet(intent.side, priceTicks)) return request.lots;
    // The venue cancels the resting order instead.
    if (closesAtMarket(desk, intent) || closesAtLimit(desk, intent)) return request.lots;
    return allow(request, 0, { limit: priceTicks, found: priceTicks });
  },
};

/** A reduce-only order, or a stop that only closes. A quote that happens to close has no such right of way. */
function closesAtLimit({ exposure }: RiskDesk, intent: Intent): boolean {
  // A replace cannot change the order's self-trade prevention.
  if (intent.postOnly === true || intent.replaces !== undefined) return false;
  if (intent.reduceOnly === true) return true;
  return intent.part !== undefined && intent.qtyLots <= exposure.closable(intent.agent, intent.market, intent.side);
}
