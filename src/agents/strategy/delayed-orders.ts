// The rules for a strategy's limit order while it is kept from the book, as far as they depend on its market and its position.
import type { Lots } from "../../core/units.ts";
import type { Market } from "../market.ts";
import type { OrderEvent } from "../port.ts";
import {
  DELAYED_ORDERS_MAX,
  type Delay,
  RETRIES_AT_ONCE,
  afterPassing,
  afterUnclear,
  isNearItsPrice,
  isOfTheMoment,
  newDelay,
} from "./delays.ts";
import { stopBeyond } from "./exit-checks.ts";
import { OWED_MS_MIN } from "./goals.ts";
import {
  type DeskScene,
  awaitsEntry,
  closableLots,
  facesMarketOrder,
  lacksPrices,
  waitsForTaker,
} from "./order-scene.ts";
import { ticksOf } from "./plain-numbers.ts";
import { directionOf, isPaused, isResting, wantedLots, wantedTicks } from "./position-orders.ts";
import { unixMsOf } from "./strategy-port.ts";
import type { OwnOrder } from "./working-orders.ts";

/** Denials for what an order holds that is being canceled or replaced. */
const FOR_WHAT_IS_HELD: ReadonlySet<string> = new Set([
  "selfCross",
  "freeBalance",
  "budget",
  "hedgeRoom",
  "reducingOnly",
  "tooManyOrders",
]);

/** The delay of a limit order that is kept from the book for the first time. */
export function delayOf(
  scene: DeskScene,
  own: OwnOrder,
  terms: Pick<Delay, "sinceMs" | "untilMs"> & { readonly mayShrink: boolean },
): Delay {
  const { sinceMs, untilMs, mayShrink } = terms;
  const isPlainCloser = own.order.exits === undefined && wantedLots(own) <= freeLots(scene, own) && wantedLots(own) > 0;
  const closesOnly = own.order.reduceOnly === true || isSpotSale(scene, own) || (mayShrink && isPlainCloser);
  return newDelay({ sinceMs, untilMs, priceTicks: meantTicks(scene, own), closesOnly });
}

/** The bound in time for what happened after a close. That may have been as late as the next close. */
export function latestAfter({ intervalMs }: DeskScene, closeMs: number): number {
  return closeMs + intervalMs + OWED_MS_MIN;
}

/** @param closeMs the last close that the strategy has handled */
export function delayAtRestart(scene: DeskScene, own: OwnOrder, closeMs: number | undefined): Delay | undefined {
  if (!isResting(own) || !isPaused(own)) return undefined;
  const sinceMs = closeMs ?? unixMsOf(scene.host);
  return own.delay ?? delayOf(scene, own, { sinceMs, untilMs: latestAfter(scene, sinceMs), mayShrink: false });
}

/** The price at which an order is meant to trade: its limit, or the market's price if that is better. */
export function meantTicks({ host }: DeskScene, own: OwnOrder): number {
  const limitTicks = wantedTicks(own);
  // The price that a restart finds is not the one that the order has seen.
  const marketTicks = own.isAccepted === false ? ticksOf(own.market, host.port.price(own.market)) : 0;
  if (marketTicks === 0) return limitTicks;
  return own.order.side === "buy" ? Math.min(limitTicks, marketTicks) : Math.max(limitTicks, marketTicks);
}

/** @returns the delay until the next attempt; undefined if the refusal is final */
export function afterRefusal(scene: DeskScene, own: OwnOrder, delay: Delay, reason: string): Delay | undefined {
  const nowMs = unixMsOf(scene.host);
  if (passes(scene, own, reason)) return afterPassing(delay, reason, nowMs);
  const lacksCash = reason === "insufficientFunds" && own.isAccepted === false && !delay.closesOnly;
  return lacksCash ? undefined : afterUnclear(delay, reason, nowMs);
}

/** Whether a new order finds its market's queue full. Entries and orders that only close have a queue each. */
export function isFlood({ working }: DeskScene, own: OwnOrder, delay: Delay): boolean {
  const isAlike = (other: OwnOrder): boolean => other.delay?.closesOnly === delay.closesOnly;
  return working.in(own.market).filter(isAlike).length >= DELAYED_ORDERS_MAX;
}

/** Why a waiting limit order ends, and what the user is told if it is given up. */
export interface DelayEnd {
  readonly status: OrderEvent["status"] & ("canceled" | "expired");
  readonly why?: string;
}

/** @param isRestored whether it has waited since a restart. If it only closes, it then outlasts any halt but a person's. */
export function endOfDelay(scene: DeskScene, own: OwnOrder, delay: Delay, isRestored: boolean): DelayEnd | undefined {
  const { host, store } = scene;
  const { market, order } = own;
  const nowMs = unixMsOf(host);
  if (order.timeInForce === "DAY" && nowMs >= store.dayEndAfter(market, delay.sinceMs)) return { status: "expired" };
  if (order.timeInForce === "GTD" && host.nowNs >= (order.expireTimeNs ?? 0)) return { status: "expired" };
  if (delay.closesOnly && lotsToPlace(scene, own) === 0 && !awaitsEntry(scene, own)) return { status: "canceled" };
  const isEntry = isLateEntry(scene, own, delay);
  if (isRestored ? delay.sinceMs <= store.haltedMs(market) : store.isHalted(market, isEntry ? "entry" : "exit"))
    return { status: "canceled", why: "a halt or a loss limit has ended it" };
  const isTooLate = isEntry && nowMs >= delay.untilMs && store.mayTrade(market, "other") && takes(scene, own);
  return isTooLate ? { status: "expired", why: "the price has passed it while it could not be placed" } : undefined;
}

/** Whether nothing about the order itself speaks against placing it now. */
export function isDue(scene: DeskScene, own: OwnOrder, delay: Delay): boolean {
  const { host, store } = scene;
  if (unixMsOf(host) < delay.dueMs) return false;
  if (delay.closesOnly) return lotsToPlace(scene, own) > 0 || (wantedLots(own) === 0 && !awaitsEntry(scene, own));
  if (!isLateEntry(scene, own, delay) || !takes(scene, own)) return true;
  const touchTicks = store.touchTicks(own.market, own.order.side);
  const isStoppedOut = stopBeyond(own.newExits ?? own.order.exits ?? {}, directionOf(own), touchTicks) > 0;
  return !isStoppedOut && isNearItsPrice(delay, touchTicks, store.collar(own.market));
}

/** What is left of an order, and no more than its position if it was only to close that. */
export function lotsToPlace(scene: DeskScene, own: OwnOrder): Lots {
  if (own.delay?.closesOnly !== true) return wantedLots(own);
  // The desk ranks reduce-only orders itself.
  const roomLots = own.order.reduceOnly === true ? closableLots(scene, own) : freeLots(scene, own);
  return Math.max(0, Math.min(wantedLots(own) || Infinity, roomLots));
}

/** Whether a limit order would trade at once. */
export function takes({ store }: DeskScene, own: OwnOrder): boolean {
  const touchTicks = store.touchTicks(own.market, own.order.side);
  return touchTicks > 0 && directionOf(own) * (wantedTicks(own) - touchTicks) >= 0;
}

/** Lets the refused entries of each market leave a few at a time, and none during the pause after a refusal. */
export class RetryPace {
  readonly #room = new Map<Market, number>();

  constructor(orders: Iterable<OwnOrder>, nowMs: number) {
    for (const own of orders) {
      const { market, delay } = own;
      if (delay === undefined || !isPaced(delay)) continue;
      if (!isPaused(own)) this.#spend(market);
      else if (nowMs < delay.dueMs && isOfTheMoment(delay.reason)) this.#room.set(market, 0);
    }
  }

  /** @returns whether the order may leave, which is then counted */
  admit({ market, delay }: OwnOrder): boolean {
    return delay === undefined || !isPaced(delay) || this.#spend(market) >= 0;
  }

  #spend(market: Market): number {
    const room = (this.#room.get(market) ?? RETRIES_AT_ONCE) - 1;
    this.#room.set(market, room);
    return room;
  }
}

function isPaced({ failures, closesOnly }: Delay): boolean {
  return failures > 0 && !closesOnly;
}

/** Whether the cause of a refusal will go away by itself. */
function passes(scene: DeskScene, own: OwnOrder, reason: string): boolean {
  const { store, working } = scene;
  const { market, order } = own;
  if (isOfTheMoment(reason) || waitsForTaker(scene, own, reason)) return true;
  if (reason === "outsideWindow" || reason === "marketClosed") return store.isSuspended(market);
  if (!FOR_WHAT_IS_HELD.has(reason)) return false;
  if (reason === "reducingOnly" && order.reduceOnly !== true) return true;
  if (lacksPrices(scene, own, reason)) return true;
  const isStopInTheWay = store.isStopping(market, order.side === "buy" ? "sell" : "buy");
  if (reason === "selfCross" && (isStopInTheWay || facesMarketOrder(scene, own))) return true;
  if (isSpotSale(scene, own) && awaitsEntry(scene, own)) return true;
  const atDesk = store.workingIds();
  const isLeaving = ({ id, isUnwanted, change }: OwnOrder): boolean =>
    id !== own.id && atDesk.has(id) && (isUnwanted === true || change !== undefined);
  return [...working.byId.values()].some(isLeaving);
}

/** Whether a waiting order would open a position or add to one. */
function isLateEntry(scene: DeskScene, own: OwnOrder, { closesOnly }: Delay): boolean {
  return !closesOnly && (wantedLots(own) === 0 || wantedLots(own) > closableLots(scene, own));
}

function isSpotSale({ host }: DeskScene, { market, order }: OwnOrder): boolean {
  return order.side === "sell" && host.port.canShort?.(market) === false;
}

/** The lots of the position that the strategy's earlier limit and market orders leave to this one. */
function freeLots(scene: DeskScene, own: OwnOrder): Lots {
  let lots = closableLots(scene, own);
  if (lots <= 0) return 0;
  for (const other of scene.working.in(own.market)) {
    const isRival = other.order.side === own.order.side && other.order.triggerTicks === undefined;
    if (other.id < own.id && isRival && other.isUnwanted !== true) lots -= wantedLots(other);
  }
  return lots;
}
