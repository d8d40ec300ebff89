import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/**
 * An order that names a venue cannot be rerouted. While that venue is out of the route, deny it at once: it would only
 * wait for a session, be refused, or end in an unknown state.
 */
export const venueOut: RiskCheck = {
  reason: "venueOut",
  lotsAllowed(request, desk) {
    const isAnswering = desk.health[request.market.venue].isAnswering(request.nowNs);
    return isAnswering ? request.lots : allowReducing(request, desk);
  },
};
