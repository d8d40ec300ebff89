import type { ContingentOrder } from "../model/contingent-order.ts";
import { activeLeg, isTriggered, reachOf } from "../model/contingent-order.ts";
import type { OrderPlan } from "../model/order-record.ts";
import { isClosing } from "../risk/trading-window.ts";
import type { ContingentBook } from "./contingent-book.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";

// Who closes a position when several want to: a flatten or a stop at the market, then stop-limits by their reach, then
// take-profits and the agent's other orders.

/** Whether an exit with a limit must not be sent for now, because it would block a more urgent way out. */
export function mustStandBack(
  order: ContingentOrder,
  book: ContingentBook,
  { path, nowNs }: ContingentOrdersHost,
): boolean {
  if (!order.isExit || reachOf(order) === Infinity) return false;
  const { desk } = path.risk;
  const scopes = desk.scopes.of(order.market, order.agent);
  if (isClosing(scopes, desk, nowNs)) return true;
  if (isTriggered(order)) return scopes.some(({ number }) => desk.isFlattening[number]);
  for (const other of book.exitsOf(order.agent, order.market)) if (isTriggered(other)) return true;
  return scopes.some(({ number }) => desk.trading[number] !== "active");
}

/**
 * Cancels the agent's orders that could close the position in a triggered stop's place, except stops of the same reach
 * or more. @returns whether the stop may be sent now
 */
export function clearWay(stop: ContingentOrder, book: ContingentBook, { path }: ContingentOrdersHost): boolean {
  const { agent, market } = stop;
  const { side } = activeLeg(stop);
  const reach = reachOf(stop);
  if (book.hasStop(agent, market, side, (other) => reachOf(other) > reach)) return false;
  const inTheWay = path.execution.orders.working.filter(
    ({ plan }) => plan.agent === agent && plan.market === market && plan.side === side,
  );
  for (const { plan } of inTheWay) if (stopReachOf(plan, book) < reach) path.execution.cancel(plan.number);
  return inTheWay.length === 0;
}

/** The reach of the triggered stop that an order is a part of. Any other order gives way to every stop. */
function stopReachOf({ part }: OrderPlan, book: ContingentBook): number {
  const order = part === undefined ? undefined : book.find(part.number);
  return order !== undefined && isTriggered(order) ? reachOf(order) : -Infinity;
}
