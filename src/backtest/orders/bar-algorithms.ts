import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Target } from "../../desk/execution/algorithms/plan.ts";
import { durationOf, isWorkable, slicesOf, targetOf } from "../../desk/execution/algorithms/plan.ts";
import type { Algorithm } from "../../desk/model/parent-plan.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { BarClient, BarOrder } from "../bars/bar-order.ts";
import { barOrder } from "../bars/bar-order.ts";
import type { BarOrders } from "../bars/bar-orders.ts";

const PARENTS_MAX = 1_000;

interface Parent {
  /** Never reaches the venue. Its parts do, one at a time, under its id. */
  readonly order: BarOrder;
  readonly algorithm: Algorithm;
  readonly beganNs: Nanos;
  target?: Target;
  part?: BarOrder;
  slice: number;
  marketLots: Lots;
}

/** Works orders off by the schedules of the desk's execution algorithms. Each part takes liquidity, within the order's limit. */
export class BarAlgorithms {
  /** By order id. */
  readonly parents = new Map<number, Parent>();
  readonly #orders: BarOrders;
  readonly #client: BarClient;

  constructor(orders: BarOrders, client: BarClient) {
    this.#orders = orders;
    this.#client = client;
  }

  /** @returns why the order is denied, if it is */
  start(order: BarOrder, algorithm: Algorithm, beganNs: Nanos): string | undefined {
    const { request, expiresNs } = order;
    const { timeInForce, postOnly, handling, orderId } = request;
    if (!isWorkable(algorithm) || timeInForce === TimeInForce.FOK || postOnly === true || handling !== undefined)
      return "invalidIntent";
    if (this.parents.size >= PARENTS_MAX) return "tooManyWorking";
    if (algorithm.kind === "sweep")
      this.#orders.submit(algorithm.rests ? order : barOrder({ ...request, timeInForce: TimeInForce.IOC }, expiresNs));
    else this.parents.set(orderId, { order, algorithm, beganNs, slice: -1, marketLots: 0 });
    return undefined;
  }

  /** Sends what falls due in a row of the data. The row's volume counts only from the next one on. */
  work(nowNs: Nanos, lengthNs: Nanos, marketTicks: Ticks, volumeLots: Lots): void {
    for (const [orderId, parent] of this.parents) {
      const { order, algorithm, beganNs, marketLots } = parent;
      const slices = slicesOf(algorithm);
      const durationNs = durationOf(algorithm);
      if (nowNs >= order.expiresNs || (parent.slice === slices - 1 && nowNs - beganNs >= durationNs)) {
        this.end(orderId, nowNs >= order.expiresNs ? "expired" : "canceled");
        continue;
      }
      parent.marketLots += volumeLots;
      const reached = ((nowNs - beganNs + lengthNs) * slices) / durationNs;
      const slice = Math.min(slices - 1, lengthNs > 0 ? Math.ceil(reached) - 1 : Math.floor(reached));
      if (slice === parent.slice && !(algorithm.kind === "iceberg" && parent.part?.leavesLots === 0)) continue;
      parent.slice = slice;
      parent.target ??= this.#size(parent, marketTicks);
      this.#send(parent, parent.target({ slice, filledLots: order.filledLots, marketLots }) - order.filledLots);
    }
  }

  /** The order that this one is a part of. */
  parentOf(part: BarOrder): BarOrder | undefined {
    const parent = this.parents.get(part.request.orderId);
    return parent?.part === part ? parent.order : undefined;
  }

  /** @returns what is left of the agent's order */
  onFill(order: BarOrder, lots: Lots): Lots {
    const parent = this.parentOf(order);
    if (parent === undefined) return order.leavesLots;
    parent.filledLots += lots;
    parent.leavesLots -= lots;
    if (parent.leavesLots === 0) this.parents.delete(order.request.orderId);
    return parent.leavesLots;
  }

  /** @returns whether there was such an order */
  end(orderId: number, status: "canceled" | "expired"): boolean {
    const parent = this.parents.get(orderId);
    if (parent === undefined) return false;
    this.#send(parent, 0);
    this.#orders.end(parent.order, status, status === "canceled" ? "canceledByOwner" : "none");
    return this.parents.delete(orderId);
  }

  #size({ order, algorithm }: Parent, marketTicks: Ticks): Target {
    order.leavesLots = this.#client.lotsOf(order, marketTicks);
    if (Number.isInteger(order.leavesLots) && order.leavesLots > 0) {
      this.#client.onOrder(order, "accepted", "none");
      return targetOf(algorithm, order.leavesLots);
    }
    // As a plain order it gets the risk stage's denial.
    this.parents.delete(order.request.orderId);
    this.#orders.submit(order);
    return () => 0;
  }

  #send(parent: Parent, qtyLots: Lots): void {
    if (parent.part !== undefined) this.#orders.end(parent.part, "canceled", "canceledByOwner");
    if (qtyLots <= 0) return;
    parent.part = barOrder({ ...parent.order.request, qtyLots, size: undefined }, parent.order.expiresNs);
    this.#orders.submit(parent.part);
  }
}
