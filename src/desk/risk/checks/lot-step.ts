import { onStep } from "../../model/market-rules.ts";
import { allow } from "../request.ts";
import type { RiskCheck } from "../request.ts";

/** An exchange's present lot and largest order, which may have changed since the desk began. */
export const lotStep: RiskCheck = {
  reason: "lotStep",
  lotsAllowed(request, desk) {
    const rules = desk.rules[request.market.number];
    const lots = rules === undefined ? request.lots : onStep(rules, request.lots);
    return lots === request.lots ? lots : allow(request, lots, { limit: lots, found: request.lots });
  },
};
