import type { Lots, Ticks } from "../../core/units.ts";
import type { AgentHost } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { OrderEvent } from "../port.ts";
import {
  type DeskScene,
  RetryPace,
  afterRefusal,
  awaitsEntry,
  delayOf,
  endOfDelay,
  isDue,
  isFlood,
  takes,
} from "./delayed-orders.ts";
import { DELAYED_ORDERS_MAX, isOfTheMoment, isRefusal } from "./delays.ts";
import { SALE_UNFINISHED, afterFailure, isPassing, newGoal } from "./goals.ts";
import type { Goal } from "./goals.ts";
import { priceOf, qtyOf, ticksOf } from "./plain-numbers.ts";
import {
  directionOf,
  isAtMarket,
  isOnce,
  isPlainLimit,
  isResting,
  isStopOrder,
  isWorkedSale,
  wantedLots,
} from "./position-orders.ts";
import { unixMsOf } from "./strategy-port.ts";
import { type HostedFill, type OwnOrder, type WorkingOrders, requestRejected } from "./working-orders.ts";

/** Fees and a moving price explain a purchase that is smaller by this share. */
const TRIM_MAX = 0.05;
/** A sale that is not done after this long is an alert. */
const BLOCKED_MS = 3_000;
/** The pause of a displaced order that was refused on its way back. */
const REFUSED_MS = 3_000;

interface Orders {
  readonly working: WorkingOrders;
  /** Has the order saved anew. */
  note(own: OwnOrder): void;
  bounds(market: Market): Pick<Goal, "priceTicks" | "untilMs">;
  placeRest(own: OwnOrder, worstTicks: Ticks | undefined): void;
}

/**
 * A strategy's orders that its host does not have: they never left, were canceled while it was away, or fell short of their
 * goal. An order comes here only once its host has reported its end, so one of unknown fate is never sent again.
 */
export class DormantOrders {
  readonly ids = new Set<number>();
  /** Those of them that have waited since a restart. */
  readonly restored = new Set<number>();
  /** On a desk. */
  readonly scene: DeskScene | undefined;
  readonly #host: AgentHost;
  readonly #orders: Orders;

  constructor(host: AgentHost, orders: Orders) {
    this.#host = host;
    this.#orders = orders;
    const { store } = host.port;
    this.scene = store && { host, store, working: orders.working };
  }

  /** Whether a new entry must wait here, for an earlier sale in its market. */
  holdsBack(own: OwnOrder): boolean {
    if (own.order.reduceOnly === true || own.order.orderType !== "market" || this.#host.port.store === undefined)
      return false;
    const failed = this.#sales().filter(({ id, goal }) => this.ids.has(id) || goal?.failures !== 0);
    if (own.goal !== undefined) own.goal.awaitsSale = failed.length > 0;
    own.isBehind = failed.some(({ market }) => market === own.market);
    return own.isBehind;
  }

  /** @returns the fill as the strategy is to see it */
  onFill(own: OwnOrder, fill: HostedFill): HostedFill {
    if (own.goal === undefined) return fill;
    own.goal.leavesLots -= fill.qtyLots;
    own.goal.repeats = 0;
    if (fill.leavesLots > 0 || !this.#goesOn(own, own.goal, { status: "filled", reason: "cut" }, fill.qtyLots))
      return fill;
    return { ...fill, leavesLots: own.goal.leavesLots };
  }

  /** @returns the event as the strategy is to see it; undefined if it concerns only one attempt */
  onOrder(own: OwnOrder, given: OrderEvent, pendingChange: OwnOrder["change"]): OrderEvent | undefined {
    const { scene } = this;
    const event = scene === undefined || own.goal !== undefined ? given : withAllFills(own, given);
    const { status, reason, leavesLots } = event;
    if (status === "requestRejected") return this.#onRequestRejected(own, event);
    if (status === "triggered") return event;
    const isTaken = status === "accepted" || status === "replaced";
    if (isTaken && own.goal === undefined && scene !== undefined) return this.#onTaken(own, event, pendingChange);
    if (status === "replaced") return event;
    if (scene !== undefined && own.isUnwanted !== true) this.#workIfOwed(own, event);
    const { goal } = own;
    // An order to leave was sent together with an entry, which has not filled yet.
    const lacksEntry =
      status === "denied" && own.order.reduceOnly === true && goal === undefined && awaitsEntry(this.#orders, own);
    if (reason === SALE_UNFINISHED || lacksEntry) {
      own.isBehind = true;
      this.ids.add(own.id);
      return undefined;
    }
    if (scene !== undefined && isResting(own)) {
      own.change ??= pendingChange;
      return this.#onLeftBook(scene, own, event);
    }
    if (goal === undefined) {
      if (isStopOrder(own) && own.isAccepted === true && own.isUnwanted !== true && !isOnce(own) && isRefusal(event))
        this.giveUp(own, `it was ${status} as ${reason}`);
      // A stop or a close needs its side of the book clear. A reversal comes back afterwards.
      const isRefused = this.#isRefusedForNow(own, event);
      own.isDisplaced = isRefused ? own.isDisplaced === true : reason === "flattening";
      if (isRefused) own.dueMs = unixMsOf(this.#host) + REFUSED_MS;
      if (!own.isDisplaced) return event;
      if (own.isUnwanted === true) return isRefused ? event : { ...event, reason: "canceledByOwner" };
      this.ids.add(own.id);
      return undefined;
    }
    if (status === "accepted") {
      // Further attempts must not get around a limit that has cut a purchase.
      if (own.order.reduceOnly !== true && !goal.awaitsSale) goal.leavesLots = Math.min(goal.leavesLots, leavesLots);
      const isFirst = !goal.isAccepted;
      goal.isAccepted = true;
      return isFirst ? event : undefined;
    }
    return this.#goesOn(own, goal, event, 0) ? undefined : { ...event, filledLots: own.filledLots };
  }

  /** The desk knows nothing of an order that waits here. Its cancel or its replace is still to be carried out. */
  #onRequestRejected(own: OwnOrder, event: OrderEvent): OrderEvent | undefined {
    const isOpen = this.ids.has(own.id) && (own.isUnwanted === true || own.change !== undefined);
    if (event.reason !== "unknownOrder" || !isOpen || this.scene === undefined) return event;
    this.#host.port.met("checked-replaces");
    return undefined;
  }

  /** An order is accepted once. If it comes back with other terms, it counts as replaced. */
  #onTaken(own: OwnOrder, event: OrderEvent, pendingChange: OwnOrder["change"]): OrderEvent | undefined {
    const isBack = own.delay !== undefined || own.isDisplaced === true;
    const isFirst =
      own.isAccepted === false || (own.isAccepted === undefined && !isBack && event.status === "accepted");
    const isAnswer = event.status === "replaced" || (own.change !== undefined && pendingChange === undefined);
    const hasOtherPrice = isPlainLimit(own) && event.priceTicks !== own.order.priceTicks;
    const isChanged = isAnswer || hasOtherPrice || event.leavesLots !== own.leavesLots;
    if (isBack || event.status === "replaced") own.change = undefined;
    if (own.isAccepted === false) own.isAccepted = true;
    own.isDisplaced = false;
    own.delay = undefined;
    if (isFirst) return { ...event, status: "accepted" };
    if (event.status === "replaced") return event;
    this.#host.port.met("lasting-fills");
    return isChanged ? { ...event, status: "replaced", reason: "lostPriority" } : undefined;
  }

  /** Has an order repeated that otherwise gets one attempt, if that attempt was not its own to lose. */
  #workIfOwed(own: OwnOrder, event: OrderEvent): void {
    if (own.goal !== undefined || !isRefusal(event) || own.order.timeInForce === "FOK") return;
    const { market, order } = own;
    const hasStop = this.#host.port.holding(market).stopTicks !== undefined;
    const isBehindStop = isAtMarket(own) && event.reason === "insufficientFunds" && hasStop && this.#reduces(own);
    const isTriggered = isStopOrder(own) && own.isAccepted === true && order.oco === undefined && !isOnce(own);
    const isTriggeredEntry = isTriggered && order.reduceOnly !== true && isOfTheMoment(event.reason);
    if (!isBehindStop && !isTriggeredEntry) return;
    this.#host.port.met("resting-orders");
    const { triggerTicks: _trigger, trailTicks: _trail, ...plain } = order;
    if (isBehindStop) own.order = { ...order, reduceOnly: true };
    else own.order = { ...plain, orderType: order.orderType === "stop" ? "market" : "limit" };
    this.#orders.working.keep(own);
    if (!isAtMarket(own)) return;
    const bounds = { ...this.#orders.bounds(market), sinceMs: unixMsOf(this.#host) };
    own.goal = { ...newGoal(own.leavesLots || event.qtyLots, bounds), isAccepted: own.isAccepted === true };
  }

  /** A limit order is not in the book. It waits here unless it has ended for good. */
  #onLeftBook(scene: DeskScene, own: OwnOrder, event: OrderEvent): OrderEvent | undefined {
    const { status, reason } = event;
    const isDisplaced = status === "canceled" && reason === "flattening";
    if (own.isUnwanted === true) return isDisplaced ? { ...event, reason: "canceledByOwner" } : event;
    if (!isRefusal(event)) return event;
    const { port } = this.#host;
    const nowMs = unixMsOf(this.#host);
    const { untilMs } = this.#orders.bounds(own.market);
    const delay = own.delay ?? delayOf(scene, own, { sinceMs: nowMs, untilMs, mayShrink: !isDisplaced });
    if (!isDisplaced) port.met("resting-orders");
    const next = isDisplaced ? delay : afterRefusal(scene, own, delay, reason);
    const isChangeRefused =
      next === undefined && own.change !== undefined && (own.isAccepted !== false || own.delay !== undefined);
    if (next === undefined && !isChangeRefused) {
      const isExpected = reason === "postOnlyWouldTrade" && own.delay === undefined;
      const hasNothingToClose = delay.closesOnly && this.#closableLots(own) <= 0 && own.isAccepted !== false;
      if (!isExpected && !hasNothingToClose) this.giveUp(own, `it was ${status} as ${reason}`);
      return event;
    }
    if (isFlood(scene, own, delay)) {
      this.giveUp(own, `it was ${status} as ${reason}, and ${DELAYED_ORDERS_MAX} others already wait to be placed`);
      return event;
    }
    own.isDisplaced = true;
    this.ids.add(own.id);
    if (next === undefined) {
      // The old terms go back into the book.
      own.change = undefined;
      own.delay = delayOf(scene, own, { sinceMs: nowMs, untilMs, mayShrink: true });
      return requestRejected(own, reason);
    }
    own.delay = next;
    if (next.closesOnly && nowMs - next.sinceMs >= BLOCKED_MS && takes(scene, own)) {
      const detail = `a limit order to close has reached its price, and the desk keeps trying: the last attempt ended as ${reason}`;
      scene.store.alert("exitBlocked", own.market, detail);
    }
    return undefined;
  }

  /**
   * Places what is left of them, under their old ids, as far as their markets can be traded.
   * @param staleMs market orders that were decided on before this are placed only if they reduce a position
   * @returns the reports of those that end instead
   */
  wake(staleMs: number): OrderEvent[] {
    const ended: OrderEvent[] = [];
    let isSaleBlocked = false;
    if (this.ids.size === 0) return ended;
    const pace = new RetryPace(this.#orders.working.byId.values(), unixMsOf(this.#host), ({ id }) => this.ids.has(id));
    for (const id of [...this.ids].sort((a, b) => a - b)) {
      const own = this.#orders.working.byId.get(id);
      const status = own && (this.#endOf(own, staleMs) ?? this.#endOfDelay(own));
      if (own !== undefined && status !== undefined) ended.push(this.#end(own, status));
      else if (own !== undefined) {
        const isMarket = own.order.orderType === "market";
        const isUntriedPurchase = isMarket && !this.#reduces(own) && (own.goal?.failures ?? 0) === 0;
        if (!this.#mayPlace(own) || (isUntriedPurchase && isSaleBlocked) || !pace.admit(own)) {
          isSaleBlocked ||= isMarket && this.#reduces(own) && !this.#isTooSmall(own);
          continue;
        }
        if (own.goal !== undefined) own.goal.awaitsSale &&= this.#sales().length > 0;
        this.#orders.placeRest(own, this.#worstTicks(own));
      }
      this.ids.delete(id);
      this.restored.delete(id);
    }
    return ended;
  }

  /** Tells the user that an order is not tried again. */
  giveUp({ market, order, goal, delay, filledLots, leavesLots }: OwnOrder, why: string): void {
    const qtyLots = goal?.qtyLots ?? filledLots + leavesLots;
    const reason = (goal ?? delay)?.reason ?? "none";
    const priceTicks = order.triggerTicks ?? order.priceTicks;
    const at = order.orderType === "market" || priceTicks === undefined ? "" : ` at ${priceOf(market, priceTicks)}`;
    const done = `${qtyOf(market, filledLots)} of ${qtyOf(market, qtyLots)}`;
    const last = reason === "none" ? "" : `; an attempt ended as ${reason}`;
    this.#host.port.store?.alert(
      "orderGivenUp",
      market,
      `an order to ${order.side}${at} has filled ${done}: ${why}${last}`,
    );
  }

  /** An attempt is over. @returns whether there will be another */
  #goesOn(own: OwnOrder, goal: Goal, end: { status: string; reason: string }, lastFillLots: Lots): boolean {
    const { status, reason } = end;
    if (own.isUnwanted === true) return false;
    const isSale = own.order.reduceOnly === true;
    const isWorthAnOrder = goal.leavesLots >= this.#host.port.leastLots(own.market);
    const goesOn = isSale
      ? this.#reduces(own) && (isWorthAnOrder || goal.leavesLots >= this.#closableLots(own))
      : isWorthAnOrder && (goal.awaitsSale || isPassing(status, reason) || this.#lacksPrices(own, reason));
    if (!goesOn) {
      const filledLots = own.filledLots + lastFillLots;
      const why = status === "filled" ? "a limit or the free cash has cut it" : `it was ${status} as ${reason}`;
      if (filledLots < (1 - TRIM_MAX) * goal.qtyLots && (!isSale || this.#reduces(own)))
        this.giveUp({ ...own, filledLots }, why);
      return false;
    }
    own.goal = afterFailure(goal, reason, unixMsOf(this.#host));
    // A purchase that lacked cash is tried again when the sales are done, and not before.
    if (!isSale && !isPassing(status, reason)) own.goal.reason = "freeBalance";
    own.leavesLots = goal.leavesLots;
    this.ids.add(own.id);
    if (isSale) this.#onSaleFailed();
    return true;
  }

  /** Whether the desk found no funds only because it could not value something. */
  #lacksPrices({ market }: OwnOrder, reason: string): boolean {
    return (reason === "freeBalance" || reason === "budget") && this.#host.port.store?.canValue(market) === false;
  }

  #onSaleFailed(): void {
    for (const own of this.#orders.working.byId.values()) {
      if (own.goal === undefined || own.order.reduceOnly === true) continue;
      own.goal.awaitsSale = true;
      this.#orders.note(own);
    }
  }

  #mayPlace(own: OwnOrder): boolean {
    const { port } = this.#host;
    const { store } = port;
    const { market, order, goal } = own;
    if (store === undefined) return true;
    const isSale = order.orderType === "market" && order.reduceOnly === true;
    if (own.isBehind === true && this.#sales().some((sale) => sale.market === market && sale.id < own.id)) return false;
    if (own.isBehind === true && order.reduceOnly === true && awaitsEntry(this.#orders, own)) return false;
    const mayTrade = store.mayTrade(market, isSale ? "exit" : "other");
    if (unixMsOf(this.#host) < (own.dueMs ?? 0)) return false;
    if (own.delay !== undefined && this.scene !== undefined && !isDue(this.scene, own, own.delay)) return false;
    if (own.isDisplaced === true)
      return mayTrade && !store.isStopping(market, order.side) && !this.#sales().some((sale) => sale.market === market);
    if (goal === undefined) return mayTrade;
    const nowMs = unixMsOf(this.#host);
    if (isSale) {
      const isTooSmall = goal.failures > 0 && this.#isTooSmall(own);
      if (nowMs - goal.sinceMs >= BLOCKED_MS) this.#tellBlocked(own, goal, { isTooSmall, mayTrade });
      return mayTrade && nowMs >= goal.dueMs && !isTooSmall;
    }
    const waitsFor = (sale: OwnOrder): boolean =>
      goal.reason === "freeBalance" || (sale.market === market && sale.id < own.id);
    const beyondTicks = directionOf(own) * (ticksOf(market, port.price(market)) - (this.#worstTicks(own) ?? NaN));
    return mayTrade && nowMs >= goal.dueMs && !(beyondTicks > 0) && !this.#sales().some(waitsFor);
  }

  #tellBlocked(own: OwnOrder, goal: Goal, { isTooSmall, mayTrade }: Record<"isTooSmall" | "mayTrade", boolean>): void {
    if (mayTrade && goal.failures === 0) return;
    const { market, id } = own;
    const obstacle = mayTrade
      ? `the last attempt ended as ${goal.reason}`
      : "trading is halted, or there are no prices";
    const why = isTooSmall ? "they are worth less than the exchange's minimum" : obstacle;
    const detail = `${qtyOf(market, goal.leavesLots)} are still to be closed, and the desk keeps trying: ${why}`;
    this.#host.port.store?.alert("exitBlocked", market, detail, id);
  }

  #endOf(own: OwnOrder, staleMs: number): "canceled" | "expired" | undefined {
    const { orderType, timeInForce = "GTC", algorithm, expireTimeNs = 0 } = own.order;
    const nowMs = unixMsOf(this.#host);
    if (nowMs >= (own.expiresMs ?? Infinity)) return "expired";
    if (own.isUnwanted === true || (own.filledLots > 0 && wantedLots(own) <= 0)) return "canceled";
    if (own.goal !== undefined && own.order.reduceOnly === true)
      return this.#reduces(own) || own.goal.failures === 0 ? undefined : "canceled";
    const isFresh = own.goal === undefined ? (own.decidedMs ?? Infinity) >= staleMs : nowMs < own.goal.untilMs;
    if (orderType === "market" || algorithm !== undefined) {
      if (own.goal === undefined && own.isForNext !== true && this.#reduces(own)) return undefined;
      if (this.#host.port.store?.endsPurchase(own.market, own.id) === true) return "canceled";
      return isFresh ? undefined : "expired";
    }
    if (own.delay !== undefined) return undefined;
    // An IOC or FOK order may have had its one try.
    const lasts = timeInForce === "GTC" || expireTimeNs > this.#host.nowNs || (timeInForce === "DAY" && isFresh);
    return lasts ? undefined : "expired";
  }

  #endOfDelay(own: OwnOrder): "canceled" | "expired" | undefined {
    const { scene } = this;
    const end = scene && own.delay && endOfDelay(scene, own, own.delay, this.restored.has(own.id));
    if (end !== undefined) this.#host.port.met("resting-orders");
    if (end?.why !== undefined) this.giveUp(own, end.why);
    return end?.status;
  }

  #end(own: OwnOrder, status: "canceled" | "expired"): OrderEvent {
    const { id, market, order, goal, leavesLots: qtyLots, filledLots } = own;
    if (own.isUnwanted !== true && order.reduceOnly !== true && order.orderType === "market")
      this.giveUp(
        own,
        status === "expired" ? "it could not trade in time and near its price" : "a halt or a loss limit has ended it",
      );
    if (
      status === "expired" &&
      own.expiresMs === undefined &&
      own.isBehind !== true &&
      (goal?.failures ?? 0) === 0 &&
      (own.delay === undefined || this.restored.has(id))
    )
      this.#host.port.notice(`order ${id} in ${market.symbol} has expired while the strategy was away`);
    own.isUnwanted = true;
    const amounts = { priceTicks: order.priceTicks ?? 0, qtyLots, leavesLots: 0, filledLots };
    return { market, status, orderId: id, side: order.side, reason: goal?.reason ?? "none", ...amounts };
  }

  /** A later attempt at a purchase stays within the collar around the price of its decision. */
  #worstTicks(own: OwnOrder): Ticks | undefined {
    const { store } = this.#host.port;
    const { goal, order, market } = own;
    if (store === undefined || goal === undefined || goal.priceTicks === 0 || order.reduceOnly === true)
      return undefined;
    return goal.priceTicks + directionOf(own) * Math.floor(goal.priceTicks * store.collar(market));
  }

  /** Whether an order has not reached the book, for a reason that will pass. */
  #isRefusedForNow(own: OwnOrder, { status, reason }: OrderEvent): boolean {
    if (reason === "tooLate") return true;
    if (reason === "selfCross") return this.#facesMarketOrder(own);
    return (status === "denied" || status === "rejected") && reason !== "reducingOnly" && isPassing(status, reason);
  }

  /** Until a market order is done, the desk keeps opposite limit orders away from its worst price. */
  #facesMarketOrder({ market, order }: OwnOrder): boolean {
    return this.#orders.working
      .in(market)
      .some((other) => other.order.orderType === "market" && other.order.side !== order.side);
  }

  /** Those that purchases may wait for. */
  #sales(): OwnOrder[] {
    return [...this.#orders.working.sales].filter((own) => isWorkedSale(own) && !this.#isTooSmall(own));
  }

  #isTooSmall(own: OwnOrder): boolean {
    return this.#closableLots(own) < this.#host.port.leastLots(own.market);
  }

  #reduces(own: OwnOrder): boolean {
    const closableLots = this.#closableLots(own);
    return (
      closableLots > 0 && (own.order.reduceOnly === true || (own.leavesLots > 0 && own.leavesLots <= closableLots))
    );
  }

  #closableLots(own: OwnOrder): Lots {
    return -directionOf(own) * this.#host.position(own.market);
  }
}

/** A host counts only the fills of the attempt that it has. */
function withAllFills({ filledLots }: OwnOrder, event: OrderEvent): OrderEvent {
  if (event.status === "requestRejected" || event.filledLots >= filledLots) return event;
  const isWorking = event.leavesLots > 0;
  return { ...event, filledLots, qtyLots: isWorking ? filledLots + event.leavesLots : event.qtyLots };
}
