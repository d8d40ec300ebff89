import { buyingPowerOf, openingCost } from "../budget.ts";
import { lotsWithin } from "../market-value.ts";
import { reducibleLots } from "../reducible.ts";
import { allow, type RiskCheck } from "../request.ts";
import { unitsForOrder } from "../given.ts";

/** Positions and working orders together must fit into the budgets of the desk and the strategy. What only closes a position always passes. */
export const budget: RiskCheck = {
  reason: "budget",
  sparesExits: true,
  lotsAllowed(request, desk) {
    if (desk.budgetedOrders === undefined) return request.lots;
    const closing = reducibleLots(request, desk);
    if (closing >= request.lots) return request.lots;
    const fee = desk.valuation.worthOf(request.market.listed.quoteAsset, unitsForOrder(request.market)) ?? 0;
    const limit = Math.max(0, buyingPowerOf(desk, request.intent.agent, request.intent) - fee);
    if (limit === Infinity) return request.lots;
    const ofLot = openingCost(desk, request.intent, request.priceTicks);
    const lots = closing + lotsWithin(limit, ofLot);
    return lots >= request.lots
      ? request.lots
      : allow(request, lots, { limit, found: (request.lots - closing) * ofLot });
  },
};
