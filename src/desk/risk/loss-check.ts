import { LOSS_LIMITS, type LossKind } from "../model/limits.ts";
import { lossUse } from "./loss-limit.ts";
import { allowReducing } from "./reducible.ts";
import type { RiskCheck } from "./request.ts";

/** Makes a scope reduce-only once it reaches a loss limit. */
export function lossCheck(reason: LossKind): RiskCheck {
  return {
    reason,
    limits: [LOSS_LIMITS[reason].money, LOSS_LIMITS[reason].share],
    sparesHedges: true,
    lotsAllowed(request, desk) {
      for (const scope of request.scopes) {
        if (lossUse(desk, scope, reason) === undefined) continue;
        desk.equity.revalue?.(scope.number, request.nowNs);
        // A new peak or a new day moves a limit that is a share.
        const { found: lostUnits = 0, limit = 0 } = lossUse(desk, scope, reason) ?? {};
        // A loss cannot be detected on a position that cannot be valued.
        const found = request.unitsOfLot < Infinity ? lostUnits : Infinity;
        // Written so that a NaN equity also blocks new risk.
        if (!(found < limit)) return allowReducing(request, desk, { scope, limit, found });
      }
      return request.lots;
    },
  };
}
