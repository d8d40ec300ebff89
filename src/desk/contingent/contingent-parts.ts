import type { Lots } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { activeLeg, isBracket, isTriggered } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { IntentTerms } from "../model/intent.ts";
import { closableUnder } from "../model/market-rules.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { ContingentBook } from "./contingent-book.ts";

/** The next order to send for a leg; undefined if an exit finds no price. */
export function partTerms(
  order: ContingentOrder,
  leg: number,
  lots: Lots,
  { exits, portfolio, risk, execution }: OrderPath,
): IntentTerms | undefined {
  const { agent, market, isExit, legs, number } = order;
  const { side, limitTicks } = legs[leg];
  // An order at a stale price is worse than the stop that it would displace.
  const { bidTicks, askTicks } = risk.desk.references[market];
  if (
    bidTicks + askTicks === 0 &&
    execution.orders.stopsOf(agent, market).some(({ plan }) => plan.part?.number === number)
  )
    return undefined;
  const worstTicks = limitTicks ?? (isExit ? exits.attempt({ agent, market, side }) : undefined);
  if (isExit && worstTicks === undefined) return undefined;
  const timeInForce = isTriggered(order) ? order.timeInForce : undefined;
  const { qtyLotsMax } = portfolio.listing.markets[market].listed.instrument;
  return {
    side,
    qtyLots: timeInForce === TimeInForce.FOK ? order.lots : Math.min(lots, qtyLotsMax),
    limitTicks: worstTicks,
    timeInForce: timeInForce ?? (limitTicks === undefined ? TimeInForce.IOC : TimeInForce.GTC),
    isExit,
    exits: order.exits,
    label: order.label,
    part: { number, leg },
  };
}

/** The lots that may be at the venue. An exit gets the position, less the agent's other closing orders unless they must yield. */
export function wantedLots(order: ContingentOrder, parts: Iterable<OrderRecord>, path: OrderPath): Lots {
  if (!order.isExit) return order.lots;
  const working = path.risk.desk.exposure.working(order.agent, order.market, activeLeg(order).side);
  return Math.min(order.lots, heldLots(order, path) - (isTriggered(order) ? 0 : working - leavesOf(parts)));
}

/** Exits are over when there is nothing to close; those that stand alone may wait for a position until their trigger. */
export function isSpent(order: ContingentOrder, path: OrderPath): boolean {
  if (order.lots === 0) return true;
  if (order.entry !== undefined && path.execution.orders.find(order.entry) !== undefined) return false;
  return (isBracket(order) || order.endsWhenFlat === true || isTriggered(order)) && heldLots(order, path) <= 0;
}

/** The exit that is to close the lots of one which has too few for a real exchange; undefined if there is no need, or none. */
export function heirOf(order: ContingentOrder, book: ContingentBook, path: OrderPath): ContingentOrder | undefined {
  const { agent, market, lots } = order;
  const { rules, references, listing } = path.risk.desk;
  const unitsOfLot = references[market].bidTicks * listing.markets[market].listed.tickLotUnits;
  const real = rules[market];
  if (real === undefined || !order.isExit || unitsOfLot === 0 || closableUnder(real, lots, unitsOfLot) > 0)
    return undefined;
  // Its entry may bring more.
  if (path.execution.orders.find(order.number) !== undefined) return undefined;
  return [...book.exitsOf(agent, market)].find(
    (other) => other !== order && other.lots > 0 && other.legs[0].side === order.legs[0].side,
  );
}

/** Whether a venue has refused all that is left of an order, and not just a part that a limit had cut. */
export function isRefusedAsDust(order: ContingentOrder, { plan, reason }: OrderRecord, path: OrderPath): boolean {
  return reason === "minNotional" && plan.qtyLots >= Math.min(order.lots, heldLots(order, path));
}

export function leavesOf(parts: Iterable<OrderRecord>): Lots {
  let leaves = 0;
  for (const { plan, filledLots } of parts) leaves += plan.qtyLots - filledLots;
  return leaves;
}

/** The agent's position on the side that the order closes. */
function heldLots(order: ContingentOrder, { risk }: OrderPath): Lots {
  const held = risk.desk.exposure.held(order.agent, order.market);
  return activeLeg(order).side === Side.sell ? held : 0 - held;
}
