import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import type { Orders } from "../../desk/execution/orders.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { reachAt } from "../../desk/model/right-of-way.ts";
import { TimeInForce } from "../../model/order-flags.ts";

/** The news of a canceled order may come so long after that of the exit which has met it. */
const NEWS_NS_MAX = 5 * NS_PER_SECOND;

/** The exits for which an exchange cancels the desk's orders in their way. Few exchanges say that this was the reason. */
export class OwnTakers {
  /** By agent, market and side: the last one that is done. */
  readonly #done = new Map<string, OrderRecord>();

  onFinal(order: OrderRecord): void {
    const { agent, market, side, cancelsOwn } = order.plan;
    if (cancelsOwn === true && hasReachedBook(order)) this.#done.set(`${agent} ${market} ${side}`, order);
  }

  /** Whether the exchange has ended a limit order, and another agent's exit explains that. */
  haveMet({ plan, status, isUnwanted }: OrderRecord, orders: Orders, nowNs: Nanos): boolean {
    // Binance reports such an order as expired, and may do so before it tells of the stop's fill.
    const hasExpiredEarly = status === "expired" && plan.timeInForce === TimeInForce.GTC;
    if (isUnwanted || (status !== "canceled" && !hasExpiredEarly)) return false;
    return [...orders.closers, ...orders.stops, ...this.#done.values()].some((exit) => {
      const { agent, market, side, cancelsOwn, stop, limitTicks } = exit.plan;
      const isAgainst = cancelsOwn === true && agent !== plan.agent && market === plan.market && side !== plan.side;
      const reaches =
        reachAt(side, stop === undefined ? limitTicks : stop.limitTicks) >= reachAt(side, plan.limitTicks);
      const isRecent = nowNs - exit.closedNs <= NEWS_NS_MAX;
      return isAgainst && reaches && isRecent && (hasReachedBook(exit) || hasExpiredEarly);
    });
  }
}

function hasReachedBook({ plan, status, sentNs, hasTraded }: OrderRecord): boolean {
  if (plan.stop === undefined) return sentNs !== undefined;
  // A stop's target may rest on for long after a first fill.
  return plan.stop.targetTicks === undefined ? hasTraded : status === "filled";
}
