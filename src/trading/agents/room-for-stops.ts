import type { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { openLotsOf } from "../../desk/order-path/yielding-orders.ts";
import { TimeInForce } from "../../model/order-flags.ts";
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
    for (const order of this.#path.execution.orders.working) this.onSettled(order);
    // One that no longer fits the position goes back to its strategy, which knows whether it may open another.
    for (const order of this.#contingent.all) {
      const closableLots = this.#path.risk.desk.exposure.closable(order.agent, order.market, order.legs[0].side);
      if (order.mayOpen === true && order.lots > closableLots) this.#contingent.cancel(order.number, "none");
    }
  }

  #mayWait(order: OrderRecord): boolean {
    const { agent, market, side, label, limitTicks, timeInForce, postOnly, handling, exits } = order.plan;
    if (label?.joins === undefined || !isSettled(order) || order.isUnwanted) return false;
    const isPlain = limitTicks !== undefined && timeInForce === TimeInForce.GTC && !postOnly;
    const closableLots = this.#path.risk.desk.exposure.closable(agent, market, side);
    return isPlain && (handling ?? exits) === undefined && openLotsOf([order]) <= closableLots;
  }
}
