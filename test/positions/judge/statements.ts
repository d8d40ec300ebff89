// Holds what rests at the exchange, and what the product says, against what the user has asked for.
import type { ExchangeOrder, Holding, MarketEvidence, StrategyView } from "./evidence.ts";
import { demand, isSamePrice, isSameQty, PROTECTION_STAYS, QTY_SLACK } from "./evidence.ts";
import { NOTIONAL_MIN, sideOf, totalQty } from "./steps.ts";
import { highest, stopOf, targetsOf } from "./wanted-exits.ts";
import type { WantedPosition } from "./wanted-position.ts";

export function checkOrders(position: WantedPosition, working: StrategyView["orders"]): void {
  const { orders } = position;
  if (position.isSpot && position.qty === 0)
    demand(
      orders.every(({ sign }) => sign > 0),
      "no sale outlives its coins",
      { working },
    );
  for (const order of working)
    demand(
      orders.some(({ tag }) => tag === order.tag),
      "no order outlives its purpose",
      order,
    );
  for (const { tag, qty } of orders)
    demand(
      working.some((order) => order.tag === tag && isSameQty(order.qty, qty)),
      "an order works until it ends",
      { tag, qty, working },
    );
}

export function checkExchange(
  position: WantedPosition,
  open: readonly ExchangeOrder[],
  alerts: readonly string[],
): void {
  const { sign, qty, stops, orders } = position;
  const targets = position.parcels.flatMap((parcel) => targetsOf(parcel, position.nowMs));
  const asked = [
    ...orders,
    ...stops.map((stop) => ({ ...stop, sign: -sign, isStop: true })),
    ...targets.map((target) => ({ ...target, sign: -sign, isStop: false })),
  ].map((order) => ({ side: sideOf(order.sign), qty: order.qty, price: order.price, isStop: order.isStop }));
  for (const order of open) {
    // Asked prices are known only roughly, so each resting price is judged by itself.
    const atPrice = open.filter(({ price }) => price === order.price);
    demand(qtyLike(order, atPrice) <= qtyLike(order, asked) + QTY_SLACK, "nothing rests unasked", { order, asked });
  }
  // An order against the position waits at the desk if a stop needs its lots, or if all of them are on offer already.
  const isAllOffered = totalQty(open.filter(({ side }) => side === sideOf(-sign))) >= qty - QTY_SLACK;
  const hasStops = stops.length + ownStops(position).length > 0;
  const own = asked.slice(0, orders.length);
  for (const [index, order] of own.entries()) {
    const cannotOpen = position.isSpot || orders[index].reduceOnly;
    const hasNoRoom = order.side === sideOf(-sign) && (hasStops || (cannotOpen && isAllOffered));
    const rests = qtyLike(order, open) >= qtyLike(order, own) - QTY_SLACK;
    demand(order.isStop || position.isSuspended || hasNoRoom || rests, "a limit order rests", { order, open });
  }

  // A resting reversal may keep its lots from the stop, if an alert says so.
  const reversals = position.opposing.filter(
    (order) => !order.isStop && (order.qty > qty || (order.exits ?? order.changes) !== undefined),
  );
  const unstoppedTargets = position.parcels
    .filter((parcel) => stopOf(parcel) === undefined)
    .flatMap((parcel) => targetsOf(parcel, position.nowMs).slice(0, 1));
  const takenQty = alerts.includes("stopNotResting") ? totalQty([...reversals, ...unstoppedTargets]) : 0;
  const dueQty = Math.min(totalQty(stops), qty - takenQty);
  // So may the strategy's own stops leave too few lots for another order.
  const mayLeaveFew = position.isSpot && ownStops(position).length > 0 && alerts.includes("stopNotResting");
  const slack = mayLeaveFew ? NOTIONAL_MIN / position.price : QTY_SLACK;
  demand(restingQty(open) >= dueQty - slack, "the stop rests for all its lots", { qty, stops, open });
}

/** The very same orders still rest: a stop that was canceled and placed again has left a gap. */
export function checkStopsStay(before: MarketEvidence, { open }: MarketEvidence): void {
  const gone = before.open.filter((order) => order.isStop && !open.some(({ id }) => id === order.id));
  // After a start, a desk ties a stop to its target if the exchange had refused that before.
  const tied = open.filter(({ isTied }) => isTied);
  const areNowTied = gone.every((order) => !order.isTied && qtyLike(order, tied) > 0);
  demand(areNowTied, PROTECTION_STAYS, { gone, open });
}

export function checkHolding(position: WantedPosition, holding: Holding): void {
  const { sign, qty, stops, entryPrice } = position;
  demand(isHeld(position, holding.qty), "holding has the position", { holding, qty: sign * qty });
  demand(isSamePrice(holding.entryPrice, entryPrice), "holding has the entry price", { holding, entryPrice });

  // A reduce-only order is a true stop or target too, whether or not `holding` counts it.
  const counts = [[], ownStops(position).filter(({ reduceOnly }) => reduceOnly), ownStops(position)].map((own) =>
    [stops, own].flat(),
  );
  const nearest = counts.map((counted) =>
    highest(
      sign,
      counted.map(({ price }) => price),
    ),
  );
  demand(
    nearest.some((price) => isSamePrice(holding.stopPrice, price)),
    "holding has the stop",
    { holding, stops },
  );
  const { stopQty } = holding;
  if (stopQty !== undefined)
    demand(
      counts.some((counted) => isSameQty(Math.abs(stopQty), Math.min(qty, totalQty(counted)))),
      "holding has the stop's quantity",
      { holding, stops },
    );
  const targets = position.parcels.flatMap((parcel) => targetsOf(parcel, position.nowMs)).map(({ price }) => price);
  const limits = position.orders.filter(({ isStop, reduceOnly }) => reduceOnly && !isStop).map(({ price }) => price);
  const hasTarget = [targets, [...targets, ...limits]].some((prices) =>
    isSamePrice(holding.profitPrice, highest(-sign, prices)),
  );
  demand(hasTarget, "holding has the target", { holding, targets });
}

export function checkStatus(position: WantedPosition, { status, open }: MarketEvidence): void {
  const { stops, qty } = position;
  const row = status.find(({ agent }) => agent !== "house");
  demand(isHeld(position, Number(row?.qty ?? 0)), "status has the position", { status, qty });
  if (row === undefined) return;
  demand(areStops(position, row.stopPrices.map(Number)), "status has the stops", { row, stops });
  demand(isSameQty(Math.min(qty, Number(row.restingQty)), Math.min(qty, restingQty(open))), "status has what rests", {
    row,
    open,
  });
}

/** @param message the last one about a trade in this market */
export function checkChat(position: WantedPosition, message: string): void {
  const { qty, stops } = position;
  demand(isHeld(position, Number(/now holds (-?[\d.]+)/.exec(message)?.[1] ?? 0)), "the chat has the position", {
    message,
    qty,
  });
  if (!message.includes("ENTRY")) return;
  const stated = Array.from(message.matchAll(/stop ([\d.]+)/g), ([, price]) => Number(price));
  // The message may have left before the first price that moves a trail.
  const isEarly =
    stated.length > 0 && position.parcels.some((_, first) => areStops(untrailed(position, first), stated));
  demand(areStops(position, stated) || isEarly, "the chat has the stops", { message, stops });
}

/** The position before the trails of its newer parcels moved. */
function untrailed(position: WantedPosition, firstParcel: number): WantedPosition {
  const copy = position.copy(position.tape);
  for (const parcel of copy.parcels.slice(firstParcel)) if (parcel.isTrailing === true) parcel.earnedStop = undefined;
  return copy;
}

export function hasBareLots(position: WantedPosition): boolean {
  const { stops, qty } = position;
  return stops.length > 0 && totalQty([...stops, ...ownStops(position)]) < qty - QTY_SLACK;
}

export function restingQty(open: readonly ExchangeOrder[]): number {
  return totalQty(open.filter(({ isStop }) => isStop));
}

/** Flat is exactly 0, since strategies test for that. */
function isHeld({ sign, qty }: WantedPosition, stated: number): boolean {
  return Math.sign(stated) === sign && isSameQty(stated, sign * qty);
}

function areStops(position: WantedPosition, stated: readonly number[]): boolean {
  const { stops } = position;
  const real = [...stops, ...ownStops(position)];
  const areTrue = stated.every((each) => real.some(({ price }) => isSamePrice(each, price)));
  return areTrue && stops.every(({ price }) => stated.some((each) => isSamePrice(each, price)));
}

function ownStops({ opposing }: WantedPosition): WantedPosition["orders"] {
  return opposing.filter(({ isStop }) => isStop);
}

function qtyLike({ side, isStop, price }: ExchangeOrder, orders: readonly ExchangeOrder[]): number {
  return totalQty(
    orders.filter((order) => order.side === side && order.isStop === isStop && isSamePrice(order.price, price)),
  );
}
