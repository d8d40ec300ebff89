import type { EquityWatch } from "./equity-watch.ts";
import type { Limits } from "../model/limits.ts";
import { allowReducing } from "./reducible.ts";
import type { RiskCheck } from "./request.ts";

/** Makes a scope reduce-only once it reaches a loss limit. */
export function lossCheck(
  reason: "dailyLoss" | "drawdown",
  limitOf: (limits: Limits) => number | undefined,
  lossIn: (equity: EquityWatch, scope: number) => number,
): RiskCheck {
  return {
    reason,
    lotsAllowed(request, desk) {
      for (const scope of request.scopes) {
        const limit = limitOf(scope.limits);
        if (limit === undefined) continue;
        desk.equity.revalue?.(scope.number, request.nowNs);
        // A loss cannot be detected on a position that cannot be valued.
        const found = request.unitsOfLot < Infinity ? lossIn(desk.equity, scope.number) : Infinity;
        // Written so that a NaN equity also blocks new risk.
        if (!(found < limit)) return allowReducing(request, desk, { scope, limit, found });
      }
      return request.lots;
    },
  };
}
