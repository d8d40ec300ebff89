import { isTaking } from "../exit-price.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";

/** Denies orders while the kill switch or a circuit breaker halts trading. An automatic halt leaves the way out open. */
export const tradingHalted: RiskCheck = {
  reason: "tradingHalted",
  lotsAllowed(request, desk) {
    for (const scope of request.scopes) {
      if (desk.trading[scope.number] !== "halted") continue;
      const { intent } = request;
      const isWayOut = intent.isExit === true || (intent.reduceOnly === true && isTaking(intent, desk));
      if (!isWayOut || desk.holdsExits[scope.number])
        return allow(request, 0, { scope, limit: 0, found: request.lots });
    }
    return request.lots;
  },
};
