import type { Intent } from "../model/intent.ts";
import type { RiskVerdict } from "../model/intent-outcome.ts";
import { assetGiven, unitsGivenForLot } from "./given.ts";
import { unitsOf } from "./reservations.ts";
import type { RiskEngine } from "./risk-engine.ts";

/**
 * The newest opening orders whose reservations must be freed to fund an exit. An agent must be able to close its
 * position even if other agents have reserved the account's funds.
 */
export function ordersInTheWay(
  { desk, reservations }: RiskEngine,
  { market: number, side, qtyLots, limitTicks = 0 }: Pick<Intent, "market" | "side" | "qtyLots" | "limitTicks">,
  { rule, lots: allowedLots }: Pick<RiskVerdict, "rule" | "lots">,
): readonly number[] {
  if (rule !== "freeBalance") return [];
  const market = desk.listing.markets[number];
  const giving = { market, side, priceTicks: limitTicks };
  const asset = assetGiven(giving);
  let missing = (qtyLots - allowedLots) * unitsGivenForLot(giving) - desk.funds.free(market.venue, asset);
  const orders: number[] = [];
  for (const [order, reservation] of reservations.all.toReversed()) {
    if (missing <= 0) break;
    const isSame = reservation.venue === market.venue && reservation.asset === asset && unitsOf(reservation) > 0;
    if (!isSame || desk.exposure.worst(reservation.agent, reservation.market, reservation.side) <= 0) continue;
    orders.push(order);
    missing -= unitsOf(reservation);
  }
  return orders;
}
