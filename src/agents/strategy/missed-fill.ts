import type { SavedFill } from "../../desk/model/entries/saved-strategy.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { Lots } from "../../core/units.ts";
import type { Market } from "../market.ts";
import { lotsOf, marketSavedAs, ticksOf } from "./plain-numbers.ts";
import { wantedLots } from "./position-orders.ts";
import type { HostedFill, OwnOrder, WorkingOrders } from "./working-orders.ts";

/** The report of a fill that was booked while the strategy was away. Call it when all earlier ones are taken. */
export function missedFillOf(
  saved: SavedFill,
  markets: readonly Market[],
  working: WorkingOrders,
): HostedFill | undefined {
  const { price, qty, heldQty, tradeId, orderId, side, fee, liquidity, exit } = saved;
  const market = marketSavedAs(saved, markets);
  if (market === undefined) return undefined;
  const qtyLots = lotsOf(market, qty);
  const own = working.byId.get(orderId);
  const leavesLots = own === undefined ? 0 : leavesAfter(own, qtyLots);
  const feeUnits = Math.round(fee * powerOfTen(market.instrument.quoteDecimals));
  const amounts = { priceTicks: ticksOf(market, price), qtyLots, leavesLots, fee, feeUnits };
  const heldLots = heldQty === undefined ? undefined : Math.sign(heldQty) * lotsOf(market, Math.abs(heldQty));
  return { market, orderId, side, liquidity, exit, heldLots, tradeId: Number(tradeId), ...amounts };
}

/** An unanswered replace may still be refused, so an order keeps its old total for as long as that has room. */
function leavesAfter(own: OwnOrder, qtyLots: Lots): Lots {
  const wantedLeft = Math.max(0, wantedLots(own) - qtyLots);
  const oldLeft = own.leavesLots - qtyLots;
  return own.change !== undefined && oldLeft > 0 ? oldLeft : wantedLeft;
}
