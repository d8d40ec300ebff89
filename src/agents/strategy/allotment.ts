// Who gets the free slots and the cash, when several orders want them at once. A backtest and a desk both ask here.
import { assert } from "../../core/assert.ts";
import { roundDown } from "../../core/nearly-whole.ts";
import type { Lots } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import { cutToFit } from "./targets.ts";
import { bySymbol } from "./universe.ts";

/**
 * An order that would get less than the first share of its size, from less than the second of the buying power, gets nothing.
 * Such crumbs would take a slot, and differ between hosts: a desk leaves what it has reserved for fees and a worse price.
 */
const CRUMB_OF_ORDER = 0.1;
const CRUMB_OF_POWER = 0.02;

/** What decides an order's place in the queue. */
export interface Turn {
  /** The name of the agent that has sent it. */
  readonly sender: string;
  readonly symbol: string;
  /** Where a pair list has the sender's symbol. It counts before the symbol's name. */
  readonly place?: number | undefined;
  readonly orderId: number;
}

/** An order that adds to a position, long or short. Costs are in buying power, with fees. */
export interface Purchase extends Turn {
  /** Tells one symbol's positions apart, where several venues use the same cash. */
  readonly market?: number;
  readonly side: Side;
  readonly lots: Lots;
  /** The smallest order that the venue takes. */
  readonly leastLots: Lots;
  readonly lotCost: number;
  readonly orderCost: number;
  /** Whether `agent.target` has made it. */
  readonly isOfTarget: boolean;
}

export interface Means {
  /** The equity times the leverage. */
  readonly buyingPower: number;
  /** What positions leave of that. */
  readonly cash: number;
}

/** The host's risk checks, without those of cash. */
export interface Caps<Order> {
  allowedLots(order: Order): Lots;
  /** Counts these lots as working. @returns what undoes that */
  suppose(order: Order, lots: Lots): () => void;
}

export interface Allotment {
  readonly lots: Lots;
  /** Whether the cash has cut it. What only a limit cuts goes to the risk stage as it is, so that its reason is recorded. */
  readonly lacksCash: boolean;
}

/** Agents come in the order of their places and then of their symbols, and each one's orders in the order of its calls. */
export function inTurn<Order extends Turn>(orders: readonly Order[]): Order[] {
  const ranks = new Map<string, number>();
  const sorted = orders.toSorted(
    (a, b) => (a.place ?? 0) - (b.place ?? 0) || bySymbol(a, b) || bySymbol({ symbol: a.sender }, { symbol: b.sender }),
  );
  for (const { sender } of sorted) if (!ranks.has(sender)) ranks.set(sender, ranks.size);
  const rankOf = ({ sender }: Turn): number => ranks.get(sender) ?? 0;
  return sorted.sort((a, b) => rankOf(a) - rankOf(b) || a.orderId - b.orderId);
}

/**
 * Serves orders in turn: first the limits, then the cash that the earlier ones have left. The orders of targets take only
 * their slots in turn, and then share the remaining cash in proportion. An order that gets nothing takes nothing.
 */
export function allot<Order extends Purchase>(orders: readonly Order[], means: Means, caps: Caps<Order>): Allotment[] {
  const { cash, buyingPower } = means;
  // With cash for all, the risk stage gives out the slots as the orders reach it.
  if (costOfAll(orders) <= cash) return orders.map(({ lots }) => ({ lots, lacksCash: false }));

  const allotments: Allotment[] = [];
  const undoings: (() => void)[] = [];
  const spent = new Map<string, number[]>();
  let cashLeft = cash;
  for (const order of orders) {
    const allowedLots = order.lots < order.leastLots ? 0 : caps.allowedLots(order);
    // Only the dearer side of a position counts, so bids and offers use the same cash.
    const position = `${order.sender} ${order.market ?? order.symbol}`;
    const bySide = spent.get(position) ?? [0, 0];
    const spare = Math.max(...bySide) - bySide[order.side];
    const left: Means = { cash: cashLeft + spare, buyingPower };
    const lots = order.isOfTarget ? allowedLots : affordableLots({ ...order, lots: allowedLots }, left);
    assert(lots >= 0 && lots <= order.lots, "no order gets more than it wants");
    allotments.push({ lots, lacksCash: lots < allowedLots });
    if (lots === 0) continue;
    undoings.push(caps.suppose(order, lots));
    if (order.isOfTarget) continue;
    const cost = costOf({ ...order, lots });
    cashLeft -= Math.max(0, cost - spare);
    spent.set(position, bySide.with(order.side, bySide[order.side] + cost));
  }
  for (const undo of undoings) undo();

  const places = [...orders.keys()].filter((at) => orders[at].isOfTarget && allotments[at].lots > 0);
  const targets = places.map((at): Purchase => ({ ...orders[at], lots: allotments[at].lots }));
  for (const [index, lots] of sharedLots(targets, cashLeft).entries())
    allotments[places[index]] = { lots, lacksCash: lots < targets[index].lots };
  return allotments;
}

export function costOfAll(orders: readonly Purchase[]): number {
  return orders.reduce((sum, order) => sum + costOf(order), 0);
}

function costOf({ lots, lotCost, orderCost }: Purchase): number {
  return lots === 0 ? 0 : lots * lotCost + orderCost;
}

function affordableLots(order: Purchase, { cash, buyingPower }: Means): Lots {
  const [lots] = cutToFit([order], cash - order.orderCost);
  const isCrumb = lots < CRUMB_OF_ORDER * order.lots && cash < CRUMB_OF_POWER * buyingPower;
  return isCrumb || lots < order.leastLots ? 0 : lots;
}

/** Those whose share would be too small to trade drop out, the last first, and leave it to the others. */
function sharedLots(targets: readonly Purchase[], cash: number): Lots[] {
  let room = cash - targets.reduce((sum, { orderCost }) => sum + orderCost, 0);
  let cost = targets.reduce((sum, { lots, lotCost }) => sum + lots * lotCost, 0);
  const sharing = [...targets];
  for (let at = targets.length - 1; at >= 0 && cost > room; at--) {
    const { lots, leastLots, lotCost, orderCost } = targets[at];
    if (roundDown((lots * room) / cost) >= leastLots) continue;
    sharing[at] = { ...targets[at], lots: 0, lotCost: 0 };
    room += orderCost;
    cost -= lots * lotCost;
  }
  return cutToFit(sharing, room);
}
