import { powerOfTen } from "../../core/decimal.ts";
import type { DeskListing } from "../../desk/model/listing.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import type { ExchangeClosing, VenueFill } from "../../desk/model/venue-fill.ts";
import { sumOfFees } from "../../desk/model/venue-fill.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { FOR_HEDGE, isByOperator, isOfHedgeRule } from "../../desk/model/order-label.ts";

/**
 * Undefined for the fill of an order that its agent sent itself.
 * @param isKnown whether the agent still has the order. A stop order that has joined the exits rests under its old label.
 */
export function exitReasonOf(
  { liquidity }: Pick<VenueFill, "liquidity">,
  plan: OrderPlan,
  isKnown = true,
): ExitReason | undefined {
  if (isByOperator(plan)) return "operator";
  if (isOfHedgeRule(plan)) return plan.label?.tag === FOR_HEDGE.tag ? "hedge" : "unwind";
  const isOwnOrder = plan.label !== undefined && (isKnown || plan.stop === undefined);
  if (plan.part === undefined || isOwnOrder || plan.cancelsOwn !== true) return undefined;
  const { stopReason = "stop", targetReason = "takeProfit" } = plan.part;
  if (plan.stop !== undefined)
    return plan.stop.targetTicks !== undefined && liquidity === "maker" ? targetReason : stopReason;
  return plan.timeInForce === TimeInForce.GTC ? targetReason : stopReason;
}

/** The word that a backtest has for it. Undefined for any fill that the exchange has not made by itself. */
export function exitByExchange({ byExchange }: { readonly byExchange?: ExchangeClosing }): ExitReason | undefined {
  return byExchange === "deleveraging" ? "liquidation" : byExchange;
}

/** In the quote asset. */
export function plainFeeOf(fill: VenueFill, { markets, assets }: DeskListing): number {
  const { decimals } = assets.assets[markets[fill.market].listed.quoteAsset];
  return sumOfFees(fill, (fee) => fee.feeQuoteUnits ?? fee.feeUnits) / powerOfTen(decimals);
}
