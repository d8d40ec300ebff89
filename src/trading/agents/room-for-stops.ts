import type { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { OrderPlan, OrderRecord } from "../../desk/model/order-record.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { closerOf, mayRest } from "../../desk/model/right-of-way.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { openLotsOf } from "../../desk/order-path/yielding-orders.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { oppositeOf } from "../../model/side.ts";
import type { DirectOrders } from "./direct-orders.ts";

/**
 * Where an exchange lets only one order have a position's lots, the stop gets them. A strategy's limit orders that reduce the
 * position then wait at the desk, like any take-profit.
 */
export class RoomForStops implements DeskObserver {
  readonly #path: OrderPath;
  readonly #contingent: ContingentOrders;
  readonly #direct: DirectOrders;

  constructor(path: OrderPath, contingent: ContingentOrders, direct: DirectOrders) {
    this.#path = path;
    this.#contingent = contingent;
    this.#direct = direct;
  }

  onSettled(order: OrderRecord): void {
    if (this.#mayWait(order) && this.#contingent.stops.lacksRoom(order.plan)) this.#direct.yieldToStop(order);
  }

  onValued(): void {
    if (this.#path.accounts.followers.size === 0) return;
    // A stop may be set after the orders.
    for (const order of this.#path.execution.orders.working) {
      this.onSettled(order);
      this.#returnIfOpening(order);
    }
    // One that no longer fits the position, or has no stop to yield to, goes back to its strategy as a plain order.
    for (const order of this.#contingent.all) {
      if (order.mayOpen !== true) continue;
      const closableLots = this.#path.risk.desk.exposure.closable(order.agent, order.market, order.legs[0].side);
      if (order.lots > closableLots || this.#contingent.stops.stopLots(order) === 0)
        this.#contingent.cancel(order.number, "none");
    }
  }

  /**
   * Beside a stop, a plain order is reduce-only at the exchange. It could not fill once the position has turned around, or
   * later orders are to turn it. So it goes back to its strategy, which places it anew.
   */
  #returnIfOpening(order: OrderRecord): void {
    const { agent, market, side, label, reduceOnly, reducesAccount, number } = order.plan;
    if (label?.joins === undefined || reduceOnly || reducesAccount !== true || order.isUnwanted) return;
    const { execution, risk } = this.#path;
    const isReversed = risk.desk.exposure.closable(agent, market, oppositeOf(side)) > 0;
    if (!isReversed && !this.#isOvertaken(order.plan)) return;
    order.isDisplaced = true;
    execution.cancel(number);
  }

  /** Whether the strategy has since placed nearer limit orders, which leave too few lots for this one to close. */
  #isOvertaken(own: OrderPlan): boolean {
    const { agent, market, side } = own;
    const { execution, risk } = this.#path;
    const upToOwn = execution.orders.working
      .filter(({ plan }) => plan.agent === agent && plan.market === market && plan.side === side)
      .filter(({ plan, isUnwanted }) => !isUnwanted && !plan.reduceOnly && mayRest(plan))
      .filter(({ plan }) => closerOf(plan).reach >= closerOf(own).reach);
    const hasOpener = upToOwn.some(({ plan }) => plan.number > own.number && plan.reducesAccount !== true);
    return hasOpener && openLotsOf(upToOwn) > risk.desk.exposure.closable(agent, market, side);
  }

  #mayWait(order: OrderRecord): boolean {
    const { agent, market, side, label, limitTicks, timeInForce, postOnly, handling, exits } = order.plan;
    if (label?.joins === undefined || !isSettled(order) || order.isUnwanted) return false;
    const isPlain = limitTicks !== undefined && timeInForce === TimeInForce.GTC && !postOnly;
    const closableLots = this.#path.risk.desk.exposure.closable(agent, market, side);
    return isPlain && (handling ?? exits) === undefined && openLotsOf([order]) <= closableLots;
  }
}
