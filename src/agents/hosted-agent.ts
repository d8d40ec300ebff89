import { assert } from "../core/assert.ts";
import type { RandomStream } from "../core/random.ts";
import type { Nanos, Ticks } from "../core/units.ts";
import type { Algorithm } from "../desk/model/parent-plan.ts";
import type { IntentTerms } from "../desk/model/intent.ts";
import type { Leg } from "../desk/model/order-leg.ts";
import type { PositionSize } from "../desk/risk/sizing/position-size.ts";
import type { OrderHandling } from "../desk/model/venue-port.ts";
import type { OrderTypeName } from "../model/order-flags.ts";
import { OrderType, TimeInForce } from "../model/order-flags.ts";
import { Side } from "../model/side.ts";
import type { AgentDesk, AgentSignal } from "./agent-desk.ts";
import { checkInt32, codeOf } from "./order-command.ts";
import type { AgentHandlers, AskOptions, FeedOptions, NewOrder, Routing, RunningAgent, SizedOrder } from "./port.ts";
import type { Market } from "./market.ts";
import type { NewPeerMessage, PeerPort } from "./swarm/peers/peer-port.ts";
import { NO_PEERS } from "./swarm/peers/peer-port.ts";

/** An agent's order in the desk's numbers: the terms of an intent, and how the desk is to work it. */
export interface OrderRequest extends IntentTerms {
  /** The agent's own id of the order. */
  readonly orderId: number;
  /** The rule by which the desk computes `qtyLots`, if the agent gave none. */
  readonly size: PositionSize | undefined;
  readonly algorithm: Algorithm | undefined;
  readonly route: Routing;
  /** The legs of a stop or OCO order. */
  readonly legs: readonly Leg[] | undefined;
  readonly signal: AgentSignal | undefined;
}

/** An order's new terms; `qtyLots` includes filled lots. */
export interface OrderTerms {
  readonly priceTicks: number;
  readonly qtyLots: number;
}

/** The desk's services for one of its agents. */
export interface AgentHost {
  readonly nowNs: Nanos;
  readonly desk: AgentDesk;
  /** Left out where the agent is alone. */
  readonly peers?: PeerPort;
  random(purpose: string): RandomStream;
  submit(market: Market, request: OrderRequest): void;
  cancel(market: Market, orderId: number): void;
  replace(market: Market, orderId: number, change: OrderTerms): void;
  cancelAll(market: Market): void;
  subscribe(market: Market, options: FeedOptions): void;
  unsubscribe(market: Market, options: FeedOptions): void;
  requestQuote(market: Market): void;
  publish(topic: number, content: unknown): void;
  ask(service: string, request: unknown, options?: AskOptions): number;
  listen(topic: number): void;
  setTimer(delayNs: Nanos, tag: number): number;
  cancelTimer(timer: number): void;
  position(market: Market): number;
  spend(durationNs: Nanos): void;
}

/**
 * An agent on a desk. It has the same API as any agent, but each order is a request that the desk checks first. A
 * refused request is reported as a denied order.
 */
export class HostedAgent implements RunningAgent {
  readonly name: string;
  readonly handlers: AgentHandlers;
  readonly #host: AgentHost;
  #submitted = 0;

  constructor(name: string, handlers: AgentHandlers, host: AgentHost) {
    this.name = name;
    this.handlers = handlers;
    this.#host = host;
  }

  get nowNs(): Nanos {
    return this.#host.nowNs;
  }

  get desk(): AgentDesk {
    return this.#host.desk;
  }

  /** How many orders it has wanted: they are numbered from 1 on. */
  get ordersSubmitted(): number {
    return this.#submitted;
  }

  random(purpose: string): RandomStream {
    return this.#host.random(purpose);
  }

  submit(market: Market, order: NewOrder | SizedOrder): number {
    const { orderType = "limit", side, priceTicks, timeInForce = "GTC", exits, algorithm } = order;
    codeOf(OrderType, orderType, "orderType");
    const legs = legsOf(order);
    assert(
      order.oco === undefined || exits === undefined,
      () => `${this.name} sends an OCO order, which cannot have exits`,
    );
    assert(
      legs === undefined || (algorithm ?? order.route) === undefined,
      () => `${this.name} sends an order that waits for a price, which cannot have an algorithm or a route`,
    );
    const orderId = ++this.#submitted;
    this.#host.submit(market, {
      orderId,
      side: codeOf(Side, side, "side"),
      qtyLots: "qtyLots" in order ? order.qtyLots : 0,
      size: "size" in order ? order.size : undefined,
      limitTicks: limitOf(orderType, priceTicks),
      timeInForce: codeOf(TimeInForce, timeInForce, "timeInForce"),
      postOnly: order.postOnly !== undefined,
      reduceOnly: order.reduceOnly ?? false,
      handling: handlingOf(order),
      algorithm,
      route: order.route,
      exits,
      legs,
      signal: order.signal,
    });
    return orderId;
  }

  commit(): never {
    assert(false, () => `a desk commits and reveals no orders, and ${this.name} wants to`);
  }

  reveal(): never {
    assert(false, () => `a desk commits and reveals no orders, and ${this.name} wants to`);
  }

  cancel(market: Market, orderId: number): void {
    this.#host.cancel(market, orderId);
  }

  cancelAll(market: Market): void {
    this.#host.cancelAll(market);
  }

  replace(market: Market, orderId: number, change: OrderTerms): void {
    checkInt32(change.priceTicks, "priceTicks");
    assert(Number.isSafeInteger(change.qtyLots), () => `qtyLots is a whole number, found ${change.qtyLots}`);
    this.#host.replace(market, orderId, change);
  }

  subscribe(market: Market, options: FeedOptions = {}): void {
    this.#host.subscribe(market, options);
  }

  unsubscribe(market: Market, options: FeedOptions = {}): void {
    this.#host.unsubscribe(market, options);
  }

  requestQuote(market: Market): void {
    this.#host.requestQuote(market);
  }

  ask(service: string, request: unknown, options?: AskOptions): number {
    return this.#host.ask(service, request, options);
  }

  get peers(): PeerPort {
    return this.#host.peers ?? NO_PEERS;
  }

  send(to: string, message: NewPeerMessage): void {
    this.peers.send(to, message);
  }

  publish(topic: number, content: unknown): void {
    this.#host.publish(topic, content);
  }

  listen(topic: number): void {
    checkInt32(topic, "topic");
    this.#host.listen(topic);
  }

  setTimer(delayNs: Nanos, tag = 0): number {
    assert(delayNs >= 0, () => `a timer's delay is a number of nanoseconds, found ${delayNs}`);
    checkInt32(tag, "tag");
    return this.#host.setTimer(delayNs, tag);
  }

  cancelTimer(timer: number): void {
    this.#host.cancelTimer(timer);
  }

  position(market: Market): number {
    return this.#host.position(market);
  }

  spend(durationNs: Nanos): void {
    this.#host.spend(durationNs);
  }
}

/** Undefined for most orders. */
function handlingOf(order: NewOrder | SizedOrder): OrderHandling | undefined {
  const { displayLots, hidden, postOnly, expireTimeNs, priorityFeeGwei } = order;
  const slides = postOnly === "slide";
  const isPlain =
    displayLots === undefined &&
    hidden !== true &&
    !slides &&
    expireTimeNs === undefined &&
    priorityFeeGwei === undefined;
  return isPlain ? undefined : { displayLots, isHidden: hidden, slides, expireTimeNs, priorityFeeGwei };
}

/**
 * The worst price of an order; undefined for any. A limit order without a price must not go at the market: it gets NaN,
 * and is denied.
 */
function limitOf(orderType: OrderTypeName, priceTicks: Ticks | undefined): Ticks | undefined {
  return orderType === "limit" || orderType === "stopLimit" ? (priceTicks ?? Number.NaN) : undefined;
}

/** The ways in which an order may trade, where one of them waits for a price. */
function legsOf({
  side,
  orderType = "limit",
  priceTicks,
  triggerTicks,
  trailTicks,
  oco,
}: NewOrder | SizedOrder): Leg[] | undefined {
  const isStop = orderType === "stop" || orderType === "stopLimit";
  assert(!isStop || triggerTicks !== undefined, "a stop has a trigger");
  if (!isStop && oco === undefined) return undefined;
  const limitTicks = limitOf(orderType, priceTicks);
  // Other orders have no use for one, as at any venue.
  const waits = isStop ? { triggerTicks, trailTicks } : { triggerTicks: undefined };
  const legs: Leg[] = [{ side: Side[side], ...waits, limitTicks }];
  if (oco !== undefined) {
    const { triggerTicks: other, priceTicks: worst, trailTicks: trail } = oco;
    legs.push({
      side: codeOf(Side, oco.side ?? side, "side"),
      triggerTicks: other,
      trailTicks: trail,
      limitTicks: worst,
    });
  }
  return legs;
}
