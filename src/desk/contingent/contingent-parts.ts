import type { Lots, Ticks } from "../../core/units.ts";
import { TimeInForce, isImmediate } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { activeLeg, isPartOf, isTakeProfit, isTriggered, isWaitingLimit, partOf } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import { partialSaleLots } from "../model/dust.ts";
import { stopEntryTicks } from "../model/going-price.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { IntentTerms } from "../model/intent.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { reachAt } from "../model/right-of-way.ts";
import type { PricedSwap, WantedSwap } from "../order-path/pool-swaps.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { type TakingOrder, entryBoundTicks, isWithinReach } from "../risk/exit-price.ts";
import { leastLotsAt } from "../risk/risk-desk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { ContingentBook } from "./contingent-book.ts";

/** The next order to send for a leg; undefined if an exit finds no price. */
export function partTerms(order: ContingentOrder, leg: number, lots: Lots, path: OrderPath): IntentTerms | undefined {
  const { portfolio, risk, execution } = path;
  const { agent, market, isExit, legs } = order;
  const { side, limitTicks } = legs[leg];
  // An order at a stale price is worse than the stop that it would displace.
  const { bidTicks, askTicks } = risk.desk.references[market];
  if (
    bidTicks + askTicks === 0 &&
    execution.orders.stopsOf(agent, market).some(({ plan }) => isPartOf(plan.part, order))
  )
    return undefined;
  const timeInForce = isTriggered(order) ? order.timeInForce : undefined;
  const { qtyLotsMax } = portfolio.listing.markets[market].listed.instrument;
  const qtyLots = timeInForce === TimeInForce.FOK ? order.lots : Math.min(lots, qtyLotsMax);
  const boundTicks = isExit || limitTicks !== undefined ? undefined : boundOfStopEntry(order, leg, risk.desk);
  const wanted = { agent, market, side, qtyLots, limitTicks, boundTicks };
  if (closesOnly(order, wanted, risk.desk)) return closingPart(order, leg, wanted, path);
  const isPricedHere = isWorkedAsSwaps(order, risk.desk) || (isExit && limitTicks === undefined);
  const next = isPricedHere ? pricedPart(order, wanted, path) : wanted;
  if (next === undefined) return undefined;
  return {
    side,
    qtyLots: next.qtyLots,
    limitTicks: next.limitTicks,
    boundTicks,
    handling: order.handling,
    timeInForce: timeInForce ?? (limitTicks === undefined ? TimeInForce.IOC : TimeInForce.GTC),
    isExit,
    mayGoInSteps: isTakeProfit(order) || isUnhurried(order, risk.desk),
    exits: order.exits,
    label: order.label,
    part: partOf(order, leg),
  };
}

function boundOfStopEntry(order: ContingentOrder, leg: number, desk: RiskDesk): Ticks | undefined {
  const { side, triggerTicks = 0 } = order.legs[leg];
  return entryBoundTicks(desk, { ...order, side }, stopEntryTicks(side, triggerTicks, order.decidedTicks));
}

/** Whether a stop that would turn a position around must not open the new one, because of a halt or its bound. */
function closesOnly(order: ContingentOrder, wanted: WantedSwap & TakingOrder, desk: RiskDesk): boolean {
  const { agent, market, side, limitTicks } = wanted;
  if (order.isExit || !isTriggered(order) || desk.exposure.closable(agent, market, side) <= 0) return false;
  const isHalted = desk.scopes.of(market, agent).some(({ number }) => desk.trading[number] === "halted");
  return isHalted || (limitTicks === undefined && !isWithinReach(desk, wanted));
}

/** The part of such a stop that closes the position. It leaves like any other stop-loss. */
function closingPart(
  order: ContingentOrder,
  leg: number,
  wanted: WantedSwap,
  path: OrderPath,
): IntentTerms | undefined {
  const { agent, market, side, limitTicks } = wanted;
  const qtyLots = Math.min(wanted.qtyLots, path.risk.desk.exposure.closable(agent, market, side));
  const next = limitTicks === undefined ? path.exits.next({ agent, market, side, qtyLots }) : { qtyLots, limitTicks };
  const timeInForce = limitTicks === undefined ? TimeInForce.IOC : TimeInForce.GTC;
  return next && { side, ...next, timeInForce, isExit: true, label: order.label, part: partOf(order, leg) };
}

/** Whether a person, a time limit or a plain close offers a slice whose stop the price has not reached. */
function isUnhurried(order: ContingentOrder, { references }: RiskDesk): boolean {
  const { slice, market } = order;
  if (slice?.fired !== "operator" && slice?.fired !== "time" && slice?.fired !== "close") return false;
  if (slice.stop === undefined) return true;
  const { bidTicks, askTicks } = references[market];
  return activeLeg(order).side === Side.sell ? bidTicks > slice.stop.ticks : askTicks < slice.stop.ticks;
}

function pricedPart(order: ContingentOrder, wanted: WantedSwap, { exits, risk }: OrderPath): PricedSwap | undefined {
  if (!order.isExit) {
    const swap = exits.swaps.priced(wanted);
    return exits.swaps.mustWait(wanted, swap) ? undefined : swap;
  }
  const next = exits.next({ ...wanted, isUrgent: !isUnhurried(order, risk.desk) });
  // A fill-or-kill order keeps its size, even if a pool must then refuse it.
  return next && order.timeInForce === TimeInForce.FOK ? { ...next, qtyLots: wanted.qtyLots } : next;
}

/** Whether an order is at a pool, where the desk waits for its price and repeats its swaps until it is done. */
export function isWorkedAsSwaps(order: ContingentOrder, { listing }: RiskDesk): boolean {
  if (listing.markets[order.market].swaps === undefined || order.active === undefined) return false;
  const hasOneAttempt = isTriggered(order) && order.timeInForce !== undefined;
  return !hasOneAttempt && (order.isExit || activeLeg(order).limitTicks !== undefined);
}

/** Whether an order waits because a pool's price for its size has not reached its limit. */
export function awaitsPoolPrice(order: ContingentOrder, qtyLots: Lots, { risk, exits }: OrderPath): boolean {
  const { side, limitTicks } = activeLeg(order);
  if (!isWorkedAsSwaps(order, risk.desk) || limitTicks === undefined) return false;
  return exits.swaps.priced({ agent: order.agent, market: order.market, side, qtyLots, limitTicks }) === undefined;
}

/** The lots that may be at the venue. An exit gets the position, less the agent's other closing orders unless they must yield. */
export function wantedLots(order: ContingentOrder, parts: Iterable<OrderRecord>, path: OrderPath): Lots {
  if (!order.isExit) return order.lots;
  const working = path.risk.desk.exposure.working(order.agent, order.market, activeLeg(order).side);
  if (isTriggered(order)) return Math.min(order.lots, heldLots(order, path) - unlistedLots(order, path));
  return Math.min(targetLots(order, path.risk.desk), heldLots(order, path) - working + leavesOf(parts));
}

/** What the agent's other exits have closed already, although their fills are not listed yet. */
function unlistedLots(order: ContingentOrder, { execution }: OrderPath): Lots {
  const others = [...execution.orders.closers].filter(
    ({ plan, restLots }) =>
      restLots > 0 && plan.agent === order.agent && plan.market === order.market && !isPartOf(plan.part, order),
  );
  return leavesOf(others);
}

/** The lots that an exit's take-profit is for. What a partial one leaves must be enough for the stop to sell. */
export function targetLots({ slice, lots, market }: ContingentOrder, desk: RiskDesk): Lots {
  if (slice?.target === undefined || slice.target.lots >= lots) return lots;
  const { target, stop = target } = slice;
  const stepLots = desk.rules[market]?.stepLots ?? 1;
  const least = leastLotsAt(desk, market, Math.min(target.ticks, stop.ticks));
  return partialSaleLots({ wanted: Math.ceil(target.lots / stepLots) * stepLots, held: lots, least });
}

/** Whether a part at the venue still is what its order asks for. A slice's legs change with its plan. */
export function isCurrent({ plan }: OrderRecord, order: ContingentOrder, desk: RiskDesk): boolean {
  if (order.slice === undefined) return plan.part?.leg === order.active;
  if (isTriggered(order)) return isImmediate(plan.timeInForce);
  const targetTicks = order.slice.target?.ticks;
  if (isImmediate(plan.timeInForce) || targetTicks === undefined) return false;
  // A swap's limit is tighter than its target if the price has jumped past that.
  if (isWorkedAsSwaps(order, desk)) return reachAt(plan.side, plan.limitTicks) <= reachAt(plan.side, targetTicks);
  return plan.limitTicks === targetTicks;
}

/** Exits are over when there is nothing to close; those that stand alone may wait for a position until their trigger. */
export function isSpent(order: ContingentOrder, path: OrderPath): boolean {
  if (order.lots === 0 || order.slice !== undefined) return order.lots === 0;
  if (order.entry !== undefined && path.execution.orders.find(order.entry) !== undefined) return false;
  return (order.endsWhenFlat === true || isTriggered(order)) && heldLots(order, path) <= 0;
}

/** Whether an exit has too few lots for an order of its own, and no entry that may bring more. */
export function isTooSmall(order: ContingentOrder, { risk: { desk }, execution }: OrderPath): boolean {
  const { market, lots, number } = order;
  if (!order.isExit || isWaitingLimit(order) || execution.orders.find(number) !== undefined) return false;
  if (desk.rules[market] !== undefined) return lots < leastLotsAt(desk, market, desk.references[market].bidTicks);
  return order.slice !== undefined && lots < desk.listing.markets[market].listed.instrument.qtyLotsMin;
}

/** The stop that is to close the lots of one that stands alone, and is too small. */
export function heirOf(order: ContingentOrder, book: ContingentBook): ContingentOrder | undefined {
  return [...book.exitsOf(order.agent, order.market)].find(
    (other) =>
      other !== order &&
      other.lots > 0 &&
      other.legs[0].side === order.legs[0].side &&
      other.slice === undefined &&
      !isWaitingLimit(other),
  );
}

/** Whether a venue has refused all that is left of an order, and not just a part that a limit had cut. */
export function isRefusedAsDust(order: ContingentOrder, { plan, reason }: OrderRecord, path: OrderPath): boolean {
  return reason === "minNotional" && plan.qtyLots >= Math.min(order.lots, heldLots(order, path));
}

/** Whether the risk stage has denied a part for its own small size, and not for what a limit left of it. */
export function isDeniedAsDust(
  { market }: ContingentOrder,
  lots: Lots,
  { reason, clampedBy }: Extract<IntentOutcome, { kind: "denied" }>,
  { portfolio }: OrderPath,
): boolean {
  const { qtyLotsMin } = portfolio.listing.markets[market].listed.instrument;
  return lots < qtyLotsMin || reason === "lotStep" || (reason === "minNotional" && clampedBy === undefined);
}

export function leavesOf(parts: Iterable<OrderRecord>): Lots {
  let leaves = 0;
  for (const { plan, filledLots } of parts) leaves += plan.qtyLots - filledLots;
  return leaves;
}

/** The agent's position on the side that the order closes. */
export function heldLots(order: ContingentOrder, { risk }: OrderPath): Lots {
  const held = risk.desk.exposure.held(order.agent, order.market);
  return activeLeg(order).side === Side.sell ? held : 0 - held;
}
