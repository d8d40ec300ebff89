import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";

/** An agent adds no risk on the last value of a column that is no longer written. */
export const staleData: RiskCheck = {
  reason: "staleData",
  sparesExits: true,
  sparesHedges: true,
  lotsAllowed(request, desk) {
    const { intent, market, nowNs } = request;
    if (intent.reduceOnly === true || !desk.staleData.blocks(intent.agent, market.number, nowNs)) return request.lots;
    return allowReducing(request, desk);
  },
};
