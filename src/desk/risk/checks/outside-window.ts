import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import { isForcedOut, isClosing, openForNs } from "../trading-window.ts";

/** Outside a trading window positions may be closed. While the venue has halted the instrument, and after its expiry, nothing is sent. */
export const outsideWindow: RiskCheck = {
  reason: "outsideWindow",
  lotsAllowed(request, desk) {
    const { nowNs, reference, scopes, market } = request;
    if (reference.isHalted || nowNs >= (market.terms?.expiresNs() ?? Infinity))
      return allow(request, 0, { limit: 0, found: request.lots });
    // The rules are read only now and then, so an exit may try a market that shows a book again. Without one it would
    // cancel a stop that cannot be placed again.
    if (desk.rules[market.number]?.haltedAs !== undefined) {
      const hasBook = reference.bidTicks + reference.askTicks > 0;
      return hasBook ? allowReducing(request, desk) : allow(request, 0, { limit: 0, found: request.lots });
    }
    if (market.terms !== undefined && (nowNs < market.terms.opensNs() || isForcedOut(desk, market.number, nowNs)))
      return allowReducing(request, desk);
    for (const scope of scopes) {
      const openNs = openForNs(scope, desk, nowNs);
      // Do not open a position that would be closed at once.
      if (openNs === Infinity || (openNs > 0 && !isClosing(scopes, desk, nowNs))) continue;
      return allowReducing(request, desk, { scope });
    }
    return request.lots;
  },
};
