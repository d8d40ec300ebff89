import { Side } from "../../../model/side.ts";
import { midHalfTicks } from "../../model/reference.ts";
import { closesAtMarket, touchTicks } from "../exit-price.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";

const MILLIONTHS = 1_000_000;

/** No order may pay much more, or ask for much less, than the market does. */
export const priceCollar: RiskCheck = {
  reason: "priceCollar",
  limits: ["collarMax"],
  lotsAllowed(request, desk) {
    const { reference, intent } = request;
    // An exit must get out of a one-sided book too, where the only price stands in for the mid.
    const mid =
      midHalfTicks(reference) ||
      (intent.isExit === true || closesAtMarket(desk, intent)
        ? 2 * (reference.bidTicks + reference.askTicks || touchTicks(desk, intent))
        : 0);
    for (const scope of request.scopes) {
      const limit = scope.limits.collarMax;
      if (limit === undefined) continue;
      const beyond = request.intent.side === Side.buy ? 2 * request.priceTicks - mid : mid - 2 * request.priceTicks;
      const found = mid > 0 ? (beyond * MILLIONTHS) / mid : Infinity;
      if (found > limit) return allow(request, 0, { scope, limit, found });
    }
    return request.lots;
  },
};
