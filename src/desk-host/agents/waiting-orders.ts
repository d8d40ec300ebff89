import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import type { OrderEvent } from "../../agents/port.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { ContingentOrdersHost } from "../../desk/contingent/contingent-host.ts";
import { heldLots } from "../../desk/contingent/contingent-parts.ts";
import { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import { copyOf, isTriggered, isWaitingLimit } from "../../desk/model/contingent-order.ts";
import type { ContingentOrder, MergedExit } from "../../desk/model/contingent-order.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import { goingTicks } from "../../desk/model/going-price.ts";
import { type Leg, reachedLeg } from "../../desk/model/order-leg.ts";
import type { OrderPlan, OrderRecord } from "../../desk/model/order-record.ts";
import { splitMergedFill } from "../../desk/model/split-fill.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import { leastLotsAt, sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { SHADOW_ORDERS_FROM } from "../../desk/shadow/shadow-desk.ts";
import type { ShadowDesk } from "../../desk/shadow/shadow-desk.ts";
import { DISABLED } from "../../desk/strategies/strategies.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { nextDayEndNs } from "../../model/trading-day.ts";
import { AgentOrders } from "./agent-orders.ts";
import type { AgentOrder } from "./agent-orders.ts";
import type { AgentReports, ReportedOrder } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { Claim } from "../../desk/model/order-label.ts";
import { shortfallReason } from "./direct-order.ts";

/** The newest ones. An agent that has more was probably leaking them. */
const KEPT_STOPS_MAX = 100;

/** An order that waits, as its agent knows it. */
interface WaitingOrder extends AgentOrder {
  readonly wantedLots: number;
  /** What its agent has been told is left of it, once it has had a fill. */
  toldLots?: number | undefined;
  /** Whether it stands for the exits of an entry order. */
  readonly isBracket: boolean;
}

/** Orders of a desk's agents that wait for a price, and the exits of those that have some. */
export class WaitingOrders implements DeskObserver {
  /** Real contingent orders, which are journaled. */
  readonly contingent: ContingentOrders;
  /** Called when the stop of a position has been triggered. */
  onStopped: (stop: ContingentOrder) => void = () => undefined;
  #shadow: ContingentOrders | undefined;
  readonly #dependencies: DeskAgentsDependencies;
  readonly #reports: AgentReports;
  readonly #agentOrders = new AgentOrders<WaitingOrder>();

  constructor(dependencies: DeskAgentsDependencies, reports: AgentReports) {
    this.#dependencies = dependencies;
    this.#reports = reports;
    this.contingent = this.#open(dependencies, dependencies.write);
    dependencies.observers.add(this.contingent);
    dependencies.kill.waitingCancelers.add((kill) => this.#cancelFor(kill));
  }

  /** @returns how many of the canceled orders had no part at a venue */
  #cancelFor(kill: Kill): number {
    const meant = this.contingent.all.filter(
      (order) => this.#dependencies.kill.covers(kill, order) && this.#isEndedBy(kill, order),
    );
    const unsent = meant.filter(({ number }) => this.contingent.sentLots(number) === 0);
    for (const { number } of meant) this.contingent.cancel(number);
    return unsent.length;
  }

  /** Exits outlast every kill. A stop that would first close a position ends only with a flatten. */
  #isEndedBy({ grade }: Kill, order: ContingentOrder): boolean {
    const { agent, market, legs, isExit } = order;
    const { exposure } = this.#dependencies.path.risk.desk;
    if (isExit) return isWaitingLimit(order) && grade !== "reduceOnly";
    const closing = legs.filter(({ side }) => exposure.closable(agent, market, side) > 0);
    if (grade === "reduceOnly") return closing.length === 0;
    return grade === "flatten" || closing.every(({ triggerTicks }) => triggerTicks === undefined);
  }

  /** Shadow contingent orders are kept separately, and not journaled. */
  openShadow(shadow: ShadowDesk): void {
    const contingent = this.#open(shadow, () => 0, 0 - SHADOW_ORDERS_FROM);
    this.#shadow = contingent;
    shadow.observers.add(contingent);
    this.#dependencies.observers.add({ onMarketEvent: (event) => contingent.onMarketEvent(event) });
  }

  /** Whether an agent's orders with exits must be refused. */
  isFullFor(agent: number): boolean {
    return this.of(agent).isFull;
  }

  start(agent: number, market: number, request: OrderRequest, legs: readonly Leg[]): void {
    const { orderId, qtyLots, reduceOnly = false, timeInForce, exits, label } = request;
    const contingent = this.of(agent);
    if (contingent.isFull) {
      const { side, limitTicks } = legs[0];
      this.#reports.deniedEarly({ agent, market, side, limitTicks, qtyLots }, orderId, "tooManyWorking");
      return;
    }
    // A stop at the market is immediate anyway, and as an exit it is repeated.
    const isOnce =
      timeInForce === TimeInForce.FOK || (timeInForce === TimeInForce.IOC && legs[0].limitTicks !== undefined);
    const isExit = reduceOnly || this.#protectsRealPosition({ agent, market, legs, exits, lots: qtyLots });
    const { references } = this.#dependencies.path.risk.desk;
    const decidedTicks = isExit ? 0 : (request.decidedTicks ?? goingTicks(references[market]));
    const order = contingent.hold({
      agent,
      market,
      legs,
      lots: qtyLots,
      isExit,
      ...(decidedTicks > 0 && { decidedTicks: Math.round(decidedTicks) }),
      ...(exits !== undefined && !reduceOnly && { exits }),
      label,
      ...(isOnce && { timeInForce }),
      ...this.#lastingTerms(market, request),
    });
    this.#agentOrders.add(order.number, { agent, orderId, wantedLots: qtyLots, isBracket: false });
    this.#report(order, "accepted");
  }

  /** Takes an order of `lotsToKeepAtPool`. One at the market goes as an exit whose stop has been reached. */
  startAtPool(holder: Holder, request: OrderRequest): void {
    const { orderId, side, limitTicks, qtyLots: lots, filledLots = 0, exits, label } = request;
    const contingent = this.of(holder.agent);
    const isAtMarket = limitTicks === undefined;
    const isExit = isAtMarket || request.reduceOnly === true;
    if (contingent.isFull) return this.#reports.deniedEarly({ ...request, ...holder }, orderId, "tooManyWorking");
    const order = contingent.hold({
      ...holder,
      legs: [isAtMarket ? reachedLeg(side) : { side, triggerTicks: undefined, limitTicks }],
      lots,
      label,
      isExit,
      ...(isExit ? { endsWhenFlat: true } : { exits }),
      ...this.#lastingTerms(holder.market, request),
    });
    // Its agent has set no trigger, and so is not told of one.
    if (isAtMarket) contingent.release(order);
    const known = { agent: holder.agent, orderId, wantedLots: filledLots + lots, isBracket: false };
    this.#agentOrders.add(order.number, known);
    this.#report(order, "accepted");
  }

  /** When an order ends by itself, and how a pool is to get its swaps. */
  #lastingTerms(market: number, request: OrderRequest): Pick<ContingentOrder, "expiresNs" | "handling"> {
    const { nowNs, options } = this.#dependencies;
    const { terms, swaps } = options.listing.markets[market];
    const { isHidden, priorityFeeGwei, expireTimeNs } = (swaps && request.handling) ?? {};
    const isForDay = request.timeInForce === TimeInForce.DAY;
    const expiresNs = isForDay ? nextDayEndNs(nowNs(), terms?.dayEnd ?? options.dayEndNs) : expireTimeNs;
    const hasHandling = isHidden === true || priorityFeeGwei !== undefined;
    return {
      ...(expiresNs !== undefined && { expiresNs }),
      ...(hasHandling && { handling: { isHidden, priorityFeeGwei } }),
    };
  }

  /** An order has fallen short. If it was a `close` at an exchange or a pool, the position's plan offers the rest until it is gone. */
  finishClose(holder: Holder, { isClose, side }: OrderRequest): void {
    if (isClose !== true) return;
    const { agent, market } = holder;
    const { rules, exposure, listing, scopes, holdsCloses, trading } =
      this.#dependencies.strategies.pathOf(agent).risk.desk;
    // As an exit, the close would pass the halt that has denied it.
    if (scopes.of(market, agent).some(({ number }) => trading[number] === "halted" && holdsCloses[number])) return;
    const mayFallShort = (rules[market] ?? listing.markets[market].swaps) !== undefined;
    if (mayFallShort && exposure.closable(agent, market, side) > 0) this.of(agent).plans.close(holder, "close");
  }

  /** Takes a new limit order whose lots the position's exits need at the exchange. */
  startLimit(holder: Holder, request: OrderRequest): void {
    const { orderId, qtyLots: leavesLots, filledLots = 0, reduceOnly = false } = request;
    const terms = { ...request, ...holder, reduceOnly };
    const order = { orderId, leavesLots, filledLots };
    this.keepLimit(terms, order);
    this.#reports.order(terms, { status: "accepted", qtyLots: filledLots + leavesLots, ...order });
  }

  /** Takes over what is left of a limit order, whose lots a stop needs at the exchange. It leaves when its price is there. */
  keepLimit(
    { agent, market, side, limitTicks, label, reduceOnly }: ReportedOrder & Pick<OrderPlan, "label" | "reduceOnly">,
    order: Pick<OrderEvent, "orderId" | "leavesLots" | "filledLots">,
  ): void {
    const { orderId, leavesLots: lots, filledLots } = order;
    const legs = [{ side, triggerTicks: undefined, limitTicks }];
    const mayOpen = !reduceOnly && !sellsOwnCoinsOnly(this.#dependencies.path.risk.desk, market);
    const terms = { agent, market, legs, lots, label, mayOpen };
    const { number } = this.contingent.hold({ ...terms, isExit: true, endsWhenFlat: true });
    this.#agentOrders.add(number, { agent, orderId, wantedLots: filledLots + lots, isBracket: false });
  }

  /** @returns whether there was such an order among those of `keepLimit` */
  replaceLimit(agent: number, orderId: number, { priceTicks, qtyLots }: OrderTerms): boolean {
    const old = this.contingent.find(this.#agentOrders.orderOf(agent, orderId) ?? 0);
    const known = old && this.#agentOrders.agentOrderOf(old.number);
    if (old === undefined || known === undefined || !isWaitingLimit(old)) return false;
    const { path } = this.#dependencies;
    const wantedLots = qtyLots - (known.wantedLots - old.lots);
    const roomLots = old.mayOpen === true || !old.isExit ? Infinity : Math.max(1, heldLots(old, path));
    const isTooSmall = wantedLots > 0 && wantedLots < leastLotsAt(path.risk.desk, old.market, priceTicks);
    if (priceTicks < 1 || qtyLots < 1) this.#reports.refused(old, orderId, "invalidIntent");
    else if (isTooSmall) this.#reports.refused(old, orderId, "minNotional");
    else if (this.contingent.sentLots(old.number) > 0) this.#reports.refused(old, orderId, "tooLate");
    else if (wantedLots <= 0) this.contingent.cancel(old.number);
    else this.#changeLimit(old, known, { priceTicks, leavesLots: Math.min(wantedLots, roomLots) });
    return true;
  }

  /** Cuts a waiting limit order that may only close to what is left of its position. */
  shrinkLimit(order: ContingentOrder): void {
    const { path } = this.#dependencies;
    const known = this.#agentOrders.agentOrderOf(order.number);
    const positionLots = heldLots(order, path);
    const sentLots = this.contingent.sentLots(order.number);
    const leavesLots = Math.max(positionLots, sentLots);
    if (known === undefined || positionLots <= 0 || order.lots <= leavesLots) return;
    if (sentLots === 0) return this.#changeLimit(order, known, { priceTicks: order.legs[0].limitTicks, leavesLots });

    // The part at the exchange may fill at any moment, so it must stay this order's.
    const filledLots = known.wantedLots - order.lots;
    this.contingent.shrink(order, leavesLots);
    this.#agentOrders.add(order.number, { ...known, wantedLots: filledLots + leavesLots, toldLots: leavesLots });
    this.#report(order, "replaced");
  }

  #changeLimit(
    old: ContingentOrder,
    known: WaitingOrder,
    wanted: { priceTicks: Ticks | undefined; leavesLots: Lots },
  ): void {
    const terms = { ...old, side: old.legs[0].side, limitTicks: wanted.priceTicks, reduceOnly: old.mayOpen !== true };
    const order = { orderId: known.orderId, leavesLots: wanted.leavesLots, filledLots: known.wantedLots - old.lots };
    this.#agentOrders.delete(old.number);
    this.contingent.cancel(old.number);
    if (this.#dependencies.options.listing.markets[old.market].swaps === undefined) this.keepLimit(terms, order);
    else {
      const { number: _number, active: _active, ...kept } = old;
      const legs = [{ ...old.legs[0], limitTicks: wanted.priceTicks }];
      const { number } = this.contingent.hold({ ...kept, legs, lots: order.leavesLots });
      this.#agentOrders.add(number, { ...known, wantedLots: order.filledLots + order.leavesLots, toldLots: undefined });
    }
    this.#reports.order(
      terms,
      { status: "replaced", qtyLots: order.filledLots + order.leavesLots, ...order },
      "lostPriority",
    );
  }

  /** Reports an order as accepted again, unless its agent knows its total. */
  restate(agent: number, orderId: number, knownLots: Lots | undefined): void {
    const order = this.#find(this.#agentOrders.orderOf(agent, orderId) ?? 0);
    const known = order && this.#agentOrders.agentOrderOf(order.number);
    if (order === undefined || known?.isBracket !== false || known.wantedLots === knownLots) return;
    this.#report(order, "accepted");
  }

  /** Whether a stop that is not marked reduce-only can only be meant to close a position at a real exchange. */
  #protectsRealPosition({
    agent,
    market,
    legs,
    exits,
    lots,
  }: Omit<ContingentOrder, "number" | "active" | "isExit">): boolean {
    const { desk } = this.#dependencies.strategies.pathOf(agent).risk;
    const [{ side }] = legs;
    if (desk.rules[market] === undefined || exits !== undefined || legs.some((leg) => leg.side !== side)) return false;
    return (
      lots <= desk.exposure.closable(agent, market, side) || (side === Side.sell && sellsOwnCoinsOnly(desk, market))
    );
  }

  /**
   * Ends the waiting orders of earlier epochs, which agents no longer know. One that would close a position stays as its
   * exit, and ends with it.
   */
  cancelEarlierEntries(): void {
    const { risk, execution } = this.#dependencies.path;
    for (const order of this.contingent.all) {
      if (
        this.#agentOrders.agentOrderOf(order.number) !== undefined ||
        order.slice !== undefined ||
        order.endsWhenFlat === true ||
        (order.isExit && isTriggered(order))
      )
        continue;
      const { number, active: _, exits: __, ...terms } = copyOf(order);
      const { agent, market, legs } = terms;
      // It may have filled while the desk was away.
      const entry = execution.orders.working.findLast(
        ({ plan }) => plan.agent === agent && plan.market === market && plan.side !== legs[0].side,
      )?.plan.number;
      const closes = legs.every(({ side }) => risk.desk.exposure.closable(agent, market, side) > 0);
      this.contingent.supersede(number);
      if (closes || (order.isExit && entry !== undefined))
        this.contingent.hold({
          ...terms,
          label: undefined,
          isExit: true,
          endsWhenFlat: true,
          ...(entry !== undefined && { entry }),
        });
    }
  }

  /** Reports the claimed orders of earlier epochs under their old ids. */
  adopt(claim: Claim): void {
    for (const order of this.contingent.all) {
      const { number, agent, lots } = order;
      const claimed = claim(order);
      if (claimed === undefined) continue;
      const { orderId, filledLots } = claimed;
      this.#agentOrders.add(number, {
        agent,
        orderId,
        wantedLots: filledLots + lots,
        toldLots: lots,
        isBracket: false,
      });
    }
  }

  /** Registers an order with exits, which are reported under its id. */
  expectExits(order: number, agentOrder: AgentOrder, qtyLots: number): void {
    this.#agentOrders.add(order, { ...agentOrder, wantedLots: qtyLots, isBracket: true });
  }

  has(agent: number, orderId: number): boolean {
    const order = this.#agentOrders.orderOf(agent, orderId);
    return order !== undefined && this.#agentOrders.agentOrderOf(order)?.isBracket === false;
  }

  /** @returns whether there was such an order */
  cancel(agent: number, orderId: number): boolean {
    const order = this.#agentOrders.orderOf(agent, orderId);
    const isWaiting = this.has(agent, orderId);
    if (order !== undefined) this.#cancel(order);
    return isWaiting;
  }

  cancelAll(agent: number, market: number): void {
    for (const order of this.#agentOrders.of(agent)) {
      if (this.#find(order)?.market === market) this.#cancel(order);
    }
  }

  /** Turns the reduce-only stops of an agent that has failed into exits of its positions, which outlast its orders. */
  keepStops(agent: number): void {
    const contingent = this.of(agent);
    const { strategies } = this.#dependencies;
    const { risk, execution } = strategies.pathOf(agent);
    // By market and side: the newest order, which may fill before its cancel arrives.
    const entries = new Map<string, number>();
    for (const { plan } of execution.orders.working)
      if (plan.agent === agent) entries.set(`${plan.market} ${oppositeOf(plan.side)}`, plan.number);
    const isStop = ({ number, isExit, legs }: ContingentOrder): boolean =>
      isExit &&
      this.#agentOrders.agentOrderOf(number)?.isBracket === false &&
      legs.some(({ triggerTicks }) => triggerTicks !== undefined);
    const stops = this.#agentOrders.of(agent).flatMap((order) => {
      const stop = contingent.find(order);
      if (stop === undefined || !isStop(stop)) return [];
      const { side } = stop.legs[0];
      if (risk.desk.exposure.closable(agent, stop.market, side) > 0) return [copyOf(stop)];
      const entry = entries.get(`${stop.market} ${side}`);
      return entry === undefined ? [] : [{ ...copyOf(stop), entry }];
    });
    for (const { number, active: _, ...terms } of stops.slice(-KEPT_STOPS_MAX)) {
      contingent.supersede(number);
      contingent.hold({ ...terms, label: undefined, endsWhenFlat: true });
    }
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    const part = order?.plan.part;
    if (order === undefined || part === undefined || outcome.kind !== "booked") return;
    if (part.merged !== undefined && order.plan.label !== undefined)
      return this.#reportMerged(fill, order.plan.agent, part.merged);
    const leavesLots = this.#find(part.number)?.lots ?? this.contingent.ending.leftLots(part.number);
    const agentOrder = this.#agentOrders.agentOrderOf(part.number);
    if (agentOrder !== undefined) agentOrder.toldLots = leavesLots;
    const orderId = agentOrder?.orderId ?? 0;
    if (agentOrder !== undefined && order.plan.exits !== undefined)
      this.#agentOrders.alias(order.plan.number, { ...agentOrder, isBracket: true });
    this.#reports.fill(fill, { agent: order.plan.agent, orderId, leavesLots });
  }

  /** One stop at the exchange has filled for several of an agent's stop orders. */
  #reportMerged(fill: VenueFill, agent: number, merged: readonly MergedExit[]): void {
    const { ending } = this.contingent;
    // The book has given the fill to the orders that are still wanted first.
    const isEnding = (number: number): number => Math.sign(ending.leftLots(number));
    const numbers = merged.map(({ number }) => number).toSorted((a, b) => isEnding(a) - isEnding(b));
    const members = numbers.map((number) => this.#agentOrders.agentOrderOf(number));
    const leftLots = members.map((member) => member?.toldLots ?? member?.wantedLots ?? 0);
    for (const [place, share] of splitMergedFill(fill, leftLots)) {
      const member = members[place];
      const leavesLots = Math.max(0, leftLots[place] - share.qtyLots);
      if (member !== undefined) member.toldLots = leavesLots;
      ending.onFill(numbers[place], share.qtyLots);
      this.#reports.fill(share, { agent, orderId: member?.orderId ?? 0, leavesLots });
    }
  }

  onFinal({ plan }: OrderRecord): void {
    // Nothing of it was filled, or everything has been closed again.
    if (plan.exits !== undefined && this.#find(plan.number) === undefined) this.#agentOrders.delete(plan.number);
  }

  #open(
    { path, observers }: Pick<ShadowDesk, "path" | "observers">,
    write: (entry: DeskEntry) => number,
    next?: number,
  ): ContingentOrders {
    const { context, intents, timers, strategies, options } = this.#dependencies;
    const host: ContingentOrdersHost = {
      get nowNs() {
        return context().nowNs;
      },
      path,
      restsStops: options.stops !== "desk",
      // A strategy that has been switched over since closes here what it has left behind, and sends nothing more.
      intend: (agent, market, terms) =>
        strategies.pathOf(agent) === path ? intents.intend(agent, market, terms) : DISABLED,
      write,
      after: (delayNs, run) => timers.after(delayNs, run),
      followTrades: (market) => this.#dependencies.feed.follow(market, "trades"),
      onTriggered: (order) => {
        if (order.isExit) this.onStopped(order);
        this.#report(order, "triggered");
      },
      onHeld: (order) => observers.onHeld(order),
      onEnded: (order, reason) => {
        observers.onHoldEnded(order, reason);
        this.#onEnded(order, reason);
      },
    };
    return new ContingentOrders(host, options.markets.length, next);
  }

  /** The contingent orders of the path that an agent trades on. */
  of(agent: number): ContingentOrders {
    const { strategies, path } = this.#dependencies;
    return strategies.pathOf(agent) === path ? this.contingent : (this.#shadow ?? this.contingent);
  }

  /** Canceling an entry order leaves its exits in place: they protect what has been filled. */
  #cancel(order: number): void {
    if (this.#agentOrders.agentOrderOf(order)?.isBracket !== false) return;
    this.contingent.cancel(order);
    this.#shadow?.cancel(order);
  }

  #find(order: number): ContingentOrder | undefined {
    return this.contingent.find(order) ?? this.#shadow?.find(order);
  }

  #report(
    { number, agent, market, legs, active = 0, lots }: ContingentOrder,
    status: "accepted" | "triggered" | "replaced",
  ): void {
    const agentOrder = this.#agentOrders.agentOrderOf(number);
    if (agentOrder === undefined) return;
    const { side, limitTicks } = legs[active];
    const filledLots = agentOrder.isBracket ? 0 : agentOrder.wantedLots - lots;
    this.#reports.order(
      { agent, market, side, limitTicks },
      { status, orderId: agentOrder.orderId, qtyLots: lots + filledLots, leavesLots: lots, filledLots },
    );
  }

  #onEnded({ number, agent, market, legs, active = 0, lots, mayOpen, isExit }: ContingentOrder, reason: string): void {
    const agentOrder = this.#agentOrders.agentOrderOf(number);
    // An order with exits may be filled further, and then have some again.
    const { execution } = this.#dependencies.strategies.pathWith(number);
    if (agentOrder === undefined || execution.orders.find(number) !== undefined) return;
    this.#agentOrders.delete(number);
    if (agentOrder.isBracket || lots === 0) return;
    const order: ReportedOrder = { agent, market, side: legs[active].side, limitTicks: legs[active].limitTicks };
    const filledLots = agentOrder.wantedLots - lots;
    const ended = reason === "none" || reason === "canceledByOwner" ? "canceled" : "denied";
    const status = reason === "expired" ? reason : ended;
    let cause = mayOpen === true && reason === "none" ? "flattening" : reason;
    if (cause === "none" && !isExit && order.limitTicks === undefined) cause = shortfallReason(filledLots);
    this.#reports.order(
      order,
      { status, orderId: agentOrder.orderId, qtyLots: lots, leavesLots: 0, filledLots },
      status === "expired" ? "none" : cause,
    );
  }
}
