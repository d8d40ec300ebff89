import type { Nanos } from "../../core/units.ts";
import { DEFAULT_EXECUTION_POLICY } from "../../desk/execution/execution-policy.ts";
import { Balances } from "../../desk/portfolio/balances.ts";
import { Side } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { OrderHistory } from "../../venues/simulated/order-history.ts";
import { toClientOrderId, toOrderId } from "../../venues/simulated/order-ids.ts";

/** What a desk and a venue cannot agree on yet. */
export interface InFlight {
  /** What the desk has still to book. */
  readonly balances: Balances;
  /** The desk's working orders that have not reached the venue yet, or have just ended there. */
  readonly orders: number;
}

/** Counts only what is younger than the longest time that a message may take. Anything older is lost, not late. */
export function inFlight(
  { name, path, options }: Desk,
  { venue, history, nowNs }: { readonly venue: number; readonly history: OrderHistory; readonly nowNs: Nanos },
): InFlight {
  const { portfolio, execution } = path;
  const sinceNs = nowNs - DEFAULT_EXECUTION_POLICY.arrivalNs;
  const markets = portfolio.listing.markets.filter((market) => market.venue === venue);
  const balances = new Balances();
  for (const { instrument, orderId, tradeId, side, qtyLots, priceTicks, feeUnits } of history.fillsSince(sinceNs)) {
    if (portfolio.orders[venue].find(toClientOrderId(name, orderId))?.fillIds?.has(String(tradeId)) === true) continue;
    const { baseAsset, quoteAsset, lotUnits, tickLotUnits } = markets[instrument].listed;
    const bought = BigInt(side === Side.buy ? qtyLots : 0 - qtyLots);
    balances.add(baseAsset, bought * BigInt(lotUnits));
    balances.add(quoteAsset, -bought * BigInt(priceTicks) * BigInt(tickLotUnits) - BigInt(feeUnits));
  }
  for (const { number, listed } of markets) {
    const { funding, other } = history.charged[listed.index];
    const booked = portfolio.charged[number];
    if (funding.atNs >= sinceNs) balances.add(listed.quoteAsset, booked.funding - BigInt(funding.units));
    // The desk learns of other charges only by reconciling.
    if (other.atNs >= sinceNs - options.reconcileNs) balances.add(listed.quoteAsset, booked.fee - BigInt(other.units));
  }
  const orders = execution.orders.working.filter(({ plan, clientOrderId, sentNs = nowNs }) => {
    const market = portfolio.listing.markets[plan.market];
    if (market.venue !== venue) return false;
    const changedNs = history.endedNs(market.listed.index, toOrderId(name, clientOrderId)) ?? sentNs;
    return changedNs >= sinceNs && changedNs < Infinity;
  });
  return { balances, orders: orders.length };
}
