import { isOfHedgeRule } from "../../model/order-label.ts";
import { isTaking } from "../exit-price.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";

/**
 * Denies orders while the kill switch or a circuit breaker halts trading. Exits and hedges go on. An agent may also close
 * its position itself, unless a person has halted it.
 */
export const tradingHalted: RiskCheck = {
  reason: "tradingHalted",
  lotsAllowed(request, desk) {
    for (const scope of request.scopes) {
      if (desk.trading[scope.number] !== "halted") continue;
      const { intent } = request;
      const mayPass =
        intent.isExit === true || isOfHedgeRule(intent)
          ? !desk.holdsExits[scope.number]
          : intent.reduceOnly === true && isTaking(intent, desk) && !desk.holdsCloses[scope.number];
      if (!mayPass) return allow(request, 0, { scope, limit: 0, found: request.lots });
    }
    return request.lots;
  },
};
