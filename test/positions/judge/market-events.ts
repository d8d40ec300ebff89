// What prices and time are to do to a position.
import { assume, QTY_SLACK } from "./evidence.ts";
import { LOT, NOTIONAL_MIN, msOf, rounded } from "./steps.ts";
import type { Parcel, Target } from "./wanted-exits.ts";
import { deadlinesOf, earnStop, follow, priceOfGain, stopOf, targetsOf } from "./wanted-exits.ts";
import type { WantedOrder, WantedPosition } from "./wanted-position.ts";

/** A price keeps this far from any level, so that bid, ask and last trade agree on whether it was reached. */
const CLEARANCE = 0.2;
/** A limit is exact, so it is enough that bid and ask have both passed it. */
const LIMIT_PASSED = 0.02;

/** A price at which something is to happen. */
export interface Level {
  readonly kind: "stop" | "target" | "limit" | "stopOrder";
  readonly price: number;
  /** 1 if a rise reaches it, -1 if a fall does. */
  readonly direction: number;
  readonly happen: () => void;
}

export function levelsOf(position: WantedPosition): Level[] {
  const levels = position.orders.map((order): Level => ({
    kind: order.isStop ? "stopOrder" : "limit",
    price: order.price,
    direction: order.isStop ? order.sign : -order.sign,
    happen: () => fillOrder(position, order),
  }));
  for (const parcel of position.parcels) {
    const price = stopOf(parcel);
    if (price !== undefined)
      levels.push({
        kind: "stop",
        price,
        direction: -parcel.sign,
        happen: () => fire(position, parcel, price === parcel.earnedStop ? "a moved stop" : "a stop"),
      });
    for (const target of targetsOf(parcel, position.nowMs))
      levels.push({
        kind: "target",
        price: target.price,
        direction: parcel.sign,
        happen: () => takeProfit(position, parcel, target),
      });
  }
  return levels;
}

/** In the order in which a move to that price reaches them. */
export function levelsUpTo(position: WantedPosition, to: number): Level[] {
  return levelsOf(position)
    .filter(({ price, direction }) => direction * (to - price) > -CLEARANCE)
    .sort((a, b) => a.direction * (a.price - b.price));
}

/** How far a move can jump without a race between orders. It may jump over several stops. */
export function nextPrice(position: WantedPosition, to: number): number {
  const levels = levelsUpTo(position, to);
  const first = levels.at(0);
  // An entry brings levels of its own, and its trail is to start from the same price in a backtest.
  if (first?.kind === "limit") return rounded(first.price + first.direction * LIMIT_PASSED, 2);
  const rival = levels.findIndex((level) => !goTogether(levels[0], level));
  if (rival > 0) return rounded((levels[rival - 1].price + levels[rival].price) / 2, 2);

  return to;
}

export function movePrice(position: WantedPosition, to: number): void {
  const levels = levelsUpTo(position, to);
  assume(
    levels.every(
      (level) =>
        goTogether(levels[0], level) &&
        level.direction * (to - level.price) >= (level.kind === "limit" ? 0.75 * LIMIT_PASSED : CLEARANCE),
    ),
    "orders do not race",
  );
  position.price = to;
  const stopsBefore = JSON.stringify(position.stops);
  const waiting = position.parcels.filter(({ isTrailing }) => isTrailing !== true);
  for (const parcel of position.parcels) follow(parcel, to);
  if (levels.at(0)?.kind === "stopOrder")
    assume(
      waiting.every(({ isTrailing }) => isTrailing !== true),
      "the start of a trail does not race with an addition",
    );
  // A backtest trails at the close, and would rank the stops as they were before the bar.
  if (position.parcels.length > 1 && levels.some(({ kind }) => kind === "limit" || kind === "stopOrder"))
    assume(JSON.stringify(position.stops) === stopsBefore, "a trail does not race with the choice of a parcel");
  for (const { happen } of levels) happen();
}

export function nextDeadlineMs({ parcels, orders, nowMs }: WantedPosition, afterMs = nowMs): number {
  const all = [...parcels.flatMap((parcel) => deadlinesOf(parcel)), ...orders.map(({ expiresMs }) => expiresMs)];
  return Math.min(...all.filter((atMs) => atMs > afterMs));
}

export function passTime(position: WantedPosition, nowMs: number): void {
  position.nowMs = nowMs;
  position.orders = position.orders.filter(({ expiresMs }) => expiresMs > nowMs);
  for (const parcel of position.parcels) if (isOverdue(parcel, nowMs)) fire(position, parcel, "a time limit");
  movePrice(position, position.price);
}

/** Nothing more is to happen at the present price, and each exit is large enough to be an order. */
export function assumeAtRest(position: WantedPosition): void {
  const { price, parcels, nowMs } = position;
  assume(levelsUpTo(position, price).length === 0, "no level is reached already");
  for (const parcel of parcels) {
    const { trailAfter } = parcel.exits;
    const gains = targetsOf(parcel, nowMs).map((target) => parcel.sign * target.price);
    assume(
      gains.every((gain, index) => index === 0 || gain > gains[index - 1]),
      "the nearest target comes first",
    );
    assume(parcel.qty * price > 4 * NOTIONAL_MIN, "each parcel can be sold alone");
    assume(!isOverdue(parcel, nowMs), "no time limit is over already");
    assume(
      trailAfter === undefined || Math.abs(priceOfGain(parcel, trailAfter) - price) >= CLEARANCE,
      "a trail is on or off",
    );
  }
}

function isOverdue({ exits: { holdMax }, sinceMs }: Parcel, nowMs: number): boolean {
  return holdMax !== undefined && sinceMs + msOf(holdMax) <= nowMs;
}

function goTogether(a: Level, b: Level): boolean {
  return a === b || (a.kind === b.kind && (a.kind === "stop" || (a.kind === "target" && a.price === b.price)));
}

function fire(position: WantedPosition, parcel: Parcel, why: string): void {
  // Where it can, a single lot more than the position makes an order a reversal.
  const reducibleQty = position.qty + (position.isSpot ? QTY_SLACK : LOT / 2);
  const reducing = position.opposing.filter(({ qty, reduceOnly, isStop, exits, changes }) =>
    reduceOnly ? !isStop : (exits ?? changes) === undefined && qty <= reducibleQty,
  );
  position.orders = position.orders.filter((order) => !reducing.includes(order));
  for (const order of position.opposing) order.isInDoubt ||= order.reduceOnly;
  position.exit(parcel, why);
}

function takeProfit(position: WantedPosition, parcel: Parcel, { qty, thenStop }: Target): void {
  parcel.targetsDone++;
  const doneShare =
    parcel.exits.targets?.slice(0, parcel.targetsDone).reduce((sum, { share = 1 }) => sum + share, 0) ?? 1;
  const restQty = parcel.qty - qty;
  assume(doneShare >= 1 || restQty === 0 || restQty > QTY_SLACK, "rounding does not decide whether a rest stays");
  if (thenStop === "entry") earnStop(parcel, priceOfGain(parcel, "0%"));
  position.exit(parcel, qty < parcel.qty ? "a partial target" : "a take-profit", qty);
}

function fillOrder(position: WantedPosition, order: WantedOrder): void {
  const { sign, isStop, reduceOnly } = order;
  position.orders = position.orders.filter((other) => other !== order);
  const qty = reduceOnly ? Math.min(order.qty, position.qty) : order.qty;
  if (isStop && sign === -position.sign) for (const other of position.opposing) other.isInDoubt = true;
  const claim = isStop ? { why: "a stop order", qty } : { why: "a limit order", qty, price: order.price };
  // A stop that has rested for a part of its lots may be left with too few for another order.
  const unsellableQty = position.isSpot && isStop && reduceOnly ? NOTIONAL_MIN / order.price : 0;
  position.trade(sign, { ...claim, least: order.isInDoubt && !reduceOnly ? 0 : qty - unsellableQty }, order);
}
