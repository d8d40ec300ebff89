import type { Lots } from "../../../core/units.ts";
import { oppositeOf } from "../../../model/side.ts";
import type { Side } from "../../../model/side.ts";
import type { Scope } from "../../model/scope.ts";
import { lotValue, lotsWithin, valueOf } from "../market-value.ts";
import { leavesRealPosition } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";
import type { RiskDesk } from "../risk-desk.ts";
import { lotValueOfRequest } from "../room.ts";

/** Long positions less short ones, if every working order of the order's side is filled and none of the other. */
export const netExposure: RiskCheck = {
  reason: "netExposure",
  limits: ["netExposureMax"],
  lotsAllowed(request, desk) {
    if (leavesRealPosition(request, desk)) return request.lots;
    for (const scope of request.scopes) {
      const limit = scope.limits.netExposureMax;
      if (limit === undefined) continue;
      const net = netWorst(request.side, desk, scope);
      // An order in a take-profit's place counts beside it for a moment, and may make nothing worse than it is.
      const most = request.yieldingLots > 0 ? Math.max(limit, netWorst(oppositeOf(request.side), desk, scope)) : limit;
      const ofLot = lotValueOfRequest(request, desk);
      const lots: Lots = Math.max(0, lotsWithin(most - net, ofLot));
      if (lots < request.lots) return allow(request, lots, { scope, limit, found: net + request.lots * ofLot });
    }
    return request.lots;
  },
};

/** The scope's worst-case net exposure: long for a purchase, short for a sale. */
function netWorst(side: Side, desk: RiskDesk, { row, markets }: Scope): number {
  let net = 0;
  for (const market of markets) {
    const units = valueOf(desk.exposure.worst(row, market, side), lotValue(desk, market));
    // An offsetting position of unknown value does not count.
    if (units !== -Infinity) net += units;
  }
  return net;
}
