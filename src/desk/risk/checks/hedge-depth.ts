import { type RiskCheck, allow } from "../request.ts";

/** A pair is closed in steps that its hedge's book can take. Stops and flattens do not go in steps, and so pass. */
export const hedgeDepth: RiskCheck = {
  reason: "hedgeDepth",
  lotsAllowed(request, desk) {
    const { intent, lots } = request;
    const stepLots = desk.hedges.of(intent.agent, intent.market)?.stepLots?.(request) ?? lots;
    return stepLots >= lots ? lots : allow(request, stepLots, { limit: stepLots, found: lots });
  },
};
