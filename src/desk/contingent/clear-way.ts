import { activeLeg, claimOf, isTriggered } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { OrderPlan } from "../model/order-record.ts";
import { FLATTEN, WINDOW_END, closerOf, givesWay } from "../model/right-of-way.ts";
import type { Closer } from "../model/right-of-way.ts";
import { isClosing } from "../risk/trading-window.ts";
import type { ContingentBook } from "./contingent-book.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";

/** Whether an exit with a limit must not be sent for now, because it would block a more urgent way out. */
export function mustStandBack(
  order: ContingentOrder,
  book: ContingentBook,
  { path, nowNs }: ContingentOrdersHost,
): boolean {
  const claim = claimOf(order);
  if (!order.isExit || !givesWay(claim, FLATTEN)) return false;
  const { desk } = path.risk;
  const scopes = desk.scopes.of(order.market, order.agent);
  if (isClosing(scopes, desk, nowNs, order.market) && givesWay(claim, WINDOW_END)) return true;
  if (isTriggered(order)) return scopes.some(({ number }) => desk.isFlattening[number]);
  for (const other of book.exitsOf(order.agent, order.market)) if (givesWay(claim, claimOf(other))) return true;
  return scopes.some(({ number }) => desk.trading[number] !== "active");
}

/**
 * Cancels the agent's orders that could close the position in a triggered stop's place, except stops of the same reach
 * or more. @returns whether the stop may be sent now
 */
export function clearWay(stop: ContingentOrder, book: ContingentBook, host: ContingentOrdersHost): boolean {
  const { path } = host;
  const { agent, market } = stop;
  const { side } = activeLeg(stop);
  const claim = claimOf(stop);
  if (book.hasStop(agent, market, side, (other) => givesWay(claim, claimOf(other)))) return false;
  const inTheWay = path.execution.orders.working.filter(
    ({ plan }) => plan.agent === agent && plan.market === market && plan.side === side,
  );
  for (const order of inTheWay) {
    if (!givesWay(claimOfWorking(order.plan, book), claim)) continue;
    if (!order.isUnwanted) host.onDisplaced?.(order);
    path.execution.cancel(order.plan.number);
  }
  return inTheWay.length === 0;
}

function claimOfWorking(plan: OrderPlan, book: ContingentBook): Closer {
  const whole = plan.part && book.find(plan.part.number);
  return whole === undefined ? closerOf(plan) : claimOf(whole);
}
