import { isImmediate } from "../../../model/order-flags.ts";
import type { RiskCheck } from "../request.ts";
import { allow } from "../request.ts";
import { isClosing } from "../trading-window.ts";

/** The desk closes a position only when no order of its agent is working, so new quotes would hold it up for ever. */
export const flattening: RiskCheck = {
  reason: "flattening",
  sparesExits: true,
  lotsAllowed(request, desk) {
    const { intent, scopes, nowNs, lots } = request;
    for (const scope of scopes) {
      if (desk.isFlattening[scope.number]) return allow(request, 0, { scope, limit: 0, found: lots });
    }
    const mayRest = intent.limitTicks !== undefined && !isImmediate(intent.timeInForce);
    return mayRest && isClosing(scopes, desk, nowNs) ? allow(request, 0, { limit: 0, found: lots }) : lots;
  },
};
