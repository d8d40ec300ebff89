import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import { isOfTheMoment } from "../../agents/strategy/delays.ts";
import { type Lots, NS_PER_SECOND } from "../../core/units.ts";
import { fillableLots } from "../../desk/execution/replace.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import { type Claim, isQuote } from "../../desk/model/order-label.ts";
import { type OrderRecord, type ReplaceOutcome, isRestingOfStrategy } from "../../desk/model/order-record.ts";
import { reachedLeg } from "../../desk/model/order-leg.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { exceedsNet } from "../../desk/order-path/opposite-holders.ts";
import { closesAtMarket, exitTicks, isTaking, maySendRemainder } from "../../desk/risk/exit-price.ts";
import { ordersInTheWay } from "../../desk/risk/in-the-way.ts";
import { sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { type DirectOrder, asItRests, pendingOf, reasonOfEnd } from "./direct-order.ts";
import type { OwnTakers } from "./own-takers.ts";
import type { WaitingOrders } from "./waiting-orders.ts";
import { AgentOrders } from "./agent-orders.ts";

/** The desk's quotes may lag behind the venue's answers, so one more attempt is not always enough. */
const CLOSING_RESENDS_MAX = 5;
/** If a cancel takes longer, the strategy gets the successor back, and keeps it to the bounds of a late order. */
const SUCCESSOR_NS_MAX = 5 * NS_PER_SECOND;

/** Orders of a desk's agents that are sent as they are wanted, one intent each. */
export class DirectOrders implements DeskObserver {
  readonly #dependencies: DeskAgentsDependencies;
  readonly #reports: AgentReports;
  readonly #waiting: WaitingOrders;
  readonly #agentOrders = new AgentOrders<DirectOrder>();
  readonly #takers: OwnTakers;

  constructor(dependencies: DeskAgentsDependencies, reports: AgentReports, waiting: WaitingOrders, takers: OwnTakers) {
    this.#dependencies = dependencies;
    this.#reports = reports;
    this.#waiting = waiting;
    this.#takers = takers;
  }

  /** @param nettedLots the part that was filled inside the desk, which has reported the order as accepted */
  start(agent: number, market: number, request: OrderRequest, nettedLots = 0): void {
    if (nettedLots === 0 && this.#lacksFundsToClose(agent, market, request)) {
      // A stop that is already reached frees the funds, and waits for them.
      return this.#waiting.start(agent, market, { ...request, reduceOnly: true }, [reachedLeg(request.side)]);
    }
    const isNetted = nettedLots > 0;
    const terms = isNetted ? { ...request, qtyLots: request.qtyLots - nettedLots } : request;
    const { orderId } = terms;
    const denial = this.#send(market, {
      agent,
      orderId,
      terms,
      isNetted,
      filledBeforeLots: isNetted ? nettedLots : request.filledLots,
      change: undefined,
      isMakingRoom: false,
    });
    if (denial === undefined) return;
    this.#waiting.finishClose({ agent, market }, terms);
    if (isNetted) {
      const rest = {
        status: "canceled",
        orderId,
        qtyLots: terms.qtyLots,
        leavesLots: 0,
        filledLots: nettedLots,
      } as const;
      this.#reports.order({ agent, market, ...terms }, rest, denial.reason);
    } else this.#reports.denied({ agent, market, ...terms }, orderId, denial.reason, denial.clampedBy);
  }

  /** Reports an order of an earlier epoch under its old id. */
  adopt({ plan, filledLots }: OrderRecord, claimed: NonNullable<ReturnType<Claim>>): void {
    const { orderId } = claimed;
    const terms = {
      ...plan,
      orderId,
      size: undefined,
      algorithm: undefined,
      route: undefined,
      legs: undefined,
      signal: undefined,
    };
    const unchanged = {
      filledBeforeLots: Math.max(0, claimed.filledLots - filledLots),
      change: undefined,
      isMakingRoom: false,
    };
    this.#agentOrders.add(plan.number, { agent: plan.agent, orderId, terms, isNetted: false, ...unchanged });
  }

  /** @returns whether there was such an order */
  cancel(agent: number, orderId: number): boolean {
    const order = this.#agentOrders.orderOf(agent, orderId);
    if (order === undefined) return false;
    const agentOrder = this.#agentOrders.agentOrderOf(order);
    if (agentOrder !== undefined)
      Object.assign(agentOrder, { change: undefined, isMakingRoom: false, isYieldingToStop: false });
    this.#dependencies.strategies.pathWith(order).execution.cancel(order, "owner");
    return true;
  }

  cancelAll(agent: number, market: number): void {
    for (const order of this.#agentOrders.of(agent)) {
      const agentOrder = this.#agentOrders.agentOrderOf(order);
      if (
        agentOrder !== undefined &&
        this.#dependencies.strategies.pathWith(order).execution.orders.find(order)?.plan.market === market
      )
        this.cancel(agent, agentOrder.orderId);
    }
  }

  /** Takes a limit order back from the exchange, to wait at the desk for its price. */
  yieldToStop({ plan }: OrderRecord): void {
    const agentOrder = this.#agentOrders.agentOrderOf(plan.number);
    if (agentOrder === undefined || agentOrder.change !== undefined) return;
    agentOrder.isYieldingToStop = true;
    this.#dependencies.path.execution.cancel(plan.number, "owner");
  }

  /** Gives an order another price and another quantity in all. Of several changes that wait the last one counts. */
  replace(agent: number, market: number, orderId: number, change: OrderTerms): void {
    const order = this.#agentOrders.orderOf(agent, orderId);
    const agentOrder = order === undefined ? undefined : this.#agentOrders.agentOrderOf(order);
    if (order === undefined || agentOrder === undefined) {
      this.#reports.refused({ agent, market }, orderId);
      return;
    }
    if (agentOrder.terms.limitTicks === undefined) {
      this.#reports.refused({ agent, market }, orderId, "invalidFlags");
      return;
    }
    if (this.#takers.isInDoubt(order)) {
      agentOrder.change = change;
      return;
    }
    const record = this.#dependencies.strategies.pathWith(order).execution.orders.find(order);
    // A canceled order cannot be replaced.
    const goesOn = agentOrder.isMakingRoom || agentOrder.isYieldingToStop === true || record?.isDisplaced === true;
    if (record === undefined || (record.isUnwanted && !goesOn)) {
      this.#reports.refused({ agent, market }, orderId);
      return;
    }
    const refusal = change.qtyLots < 1 ? "invalidQty" : this.#reasonAgainst(record, agentOrder, change);
    if (refusal !== undefined) {
      this.#reports.refused(record.plan, orderId, refusal, pendingOf(agentOrder));
      return;
    }
    agentOrder.change = change;
    agentOrder.changeNs = this.#dependencies.nowNs();
    // An order that is on its way to wait elsewhere takes the change along.
    if (!record.isUnwanted || agentOrder.isMakingRoom) this.#change(record, agentOrder);
  }

  /** Where an order must be canceled before its successor leaves, the successor is checked first. */
  #reasonAgainst(
    order: OrderRecord,
    { agent, terms, filledBeforeLots = 0 }: DirectOrder,
    change: OrderTerms,
  ): string | undefined {
    const { strategies, intents } = this.#dependencies;
    const { market, number } = order.plan;
    const path = strategies.pathWith(number);
    const qtyLots = change.qtyLots - filledBeforeLots - order.filledLots;
    if (qtyLots <= 0 || path.execution.canReplace(order) || strategies.pathOf(agent) !== path) return undefined;
    const successor = { ...terms, limitTicks: change.priceTicks, qtyLots, replaces: number };
    const { lots, rule } = intents.preview(agent, market, successor, terms.signal);
    const mustNotTake = terms.postOnly === true && terms.handling?.slides !== true;
    const crossing =
      mustNotTake && isTaking({ ...successor, market }, path.risk.desk) ? "postOnlyWouldTrade" : undefined;
    const reason = lots === 0 ? rule : crossing;
    // A strategy places the successor when that is possible.
    if (reason === undefined || (isOfTheMoment(reason) && isRestingOfStrategy(order.plan))) return undefined;
    return reason;
  }

  /** Reports an order as accepted again, unless that is still to come, or its agent knows its total. */
  restate(agent: number, orderId: number, knownLots: Lots | undefined): void {
    const { strategies } = this.#dependencies;
    const number = this.#agentOrders.orderOf(agent, orderId);
    if (number === undefined) return;
    const order = strategies.pathWith(number).execution.orders.find(number);
    const { filledBeforeLots = 0 } = this.#agentOrders.agentOrderOf(number) ?? {};
    if (order?.isAcknowledged !== true || filledBeforeLots + order.plan.qtyLots === knownLots) return;
    this.onAccepted(order);
  }

  onAccepted(order: OrderRecord): void {
    const { plan, filledLots } = order;
    const agentOrder = this.#agentOrders.agentOrderOf(plan.number);
    if (agentOrder === undefined || agentOrder.isNetted || agentOrder.resends !== undefined) return;
    const { orderId, filledBeforeLots = 0 } = agentOrder;
    const isSuccessor = agentOrder.carriedChange !== undefined;
    agentOrder.carriedChange = undefined;
    agentOrder.former = undefined;
    if (agentOrder.isPutBack === true && !isSuccessor) return;
    const qtyLots = plan.qtyLots + (agentOrder.owed?.lots ?? 0);
    const reported = {
      status: isSuccessor ? "replaced" : "accepted",
      orderId,
      qtyLots: qtyLots + filledBeforeLots,
      leavesLots: qtyLots - filledLots,
      filledLots: filledLots + filledBeforeLots,
      ...pendingOf(agentOrder),
    } as const;
    const rests = asItRests(order);
    const reason = isSuccessor ? "lostPriority" : "none";
    this.#reports.order(rests, reported, rests.limitTicks === plan.limitTicks ? reason : "postOnlySlid");
  }

  onReplaced(order: OrderRecord, outcome: ReplaceOutcome, reason: string): void {
    const { plan, filledLots } = order;
    const agentOrder = this.#agentOrders.agentOrderOf(plan.number);
    if (agentOrder === undefined) return;
    const { orderId, filledBeforeLots = 0 } = agentOrder;
    if (isQuote(plan) && filledLots >= plan.qtyLots) {
      // Its last fill was reported with the larger size left, so its ladder has yet to hear of its end.
      agentOrder.owed = { lots: 0, reason: "replacedAway" };
      return;
    }
    if (outcome === "kept") {
      this.#reports.refused(plan, orderId, reason, pendingOf(agentOrder));
      return;
    }
    agentOrder.owed = undefined;
    const reported = {
      status: "replaced",
      orderId,
      qtyLots: plan.qtyLots + filledBeforeLots,
      leavesLots: plan.qtyLots - filledLots,
      filledLots: filledLots + filledBeforeLots,
      ...pendingOf(agentOrder),
    } as const;
    this.#reports.order(asItRests(order), reported, reason);
  }

  onSettled(order: OrderRecord): void {
    const agentOrder = this.#agentOrders.agentOrderOf(order.plan.number);
    if (agentOrder !== undefined) this.#change(order, agentOrder);
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    if (order === undefined || outcome.kind !== "booked") return;
    this.#takers.onFill(order, fill);
    const { plan, filledLots } = order;
    const agentOrder = this.#agentOrders.agentOrderOf(plan.number);
    if (agentOrder === undefined) return;
    const allLots = filledLots + fill.qtyLots;
    // A fill beyond the order's quantity has overtaken the answer to a replace.
    const isReplaced = allLots > plan.qtyLots;
    // A quote that is being enlarged may go on although its former size has filled.
    const totalLots = isReplaced || isQuote(plan) ? fillableLots(order) : plan.qtyLots;
    const leavesLots = totalLots - allLots + (agentOrder.owed?.lots ?? 0);
    this.#reports.fill(fill, { agent: plan.agent, orderId: agentOrder.orderId, leavesLots });
  }

  onFinal(order: OrderRecord): void {
    this.#takers.onFinal(order);
    if (!this.#takers.mayHaveMet(order)) return this.#end(order);
    // Until the answer the order counts as working. A cancel or a replace of it is carried out then.
    const otherReason = this.#reasonToComeBack(order);
    this.#takers.findOut(order, (comeback) => this.#end(order, comeback ?? otherReason));
  }

  /** @param comeback why its strategy is to place it again, if that is known already */
  #end(order: OrderRecord, comeback?: string): void {
    const { plan, status, filledLots, replace } = order;
    const agentOrder = this.#agentOrders.agentOrderOf(plan.number);
    if (agentOrder === undefined) return;
    this.#agentOrders.delete(plan.number);
    this.#dropSuccessorIfKilled(order, agentOrder);
    const { orderId, change, isMakingRoom, filledBeforeLots = 0 } = agentOrder;
    const allFilledLots = filledBeforeLots + filledLots;
    if (status === "canceled" && agentOrder.isYieldingToStop === true && !this.#waiting.isFullFor(plan.agent)) {
      this.#waiting.keepLimit(plan, { orderId, leavesLots: plan.qtyLots - filledLots, filledLots: allFilledLots });
      if (change !== undefined) this.#waiting.replaceLimit(plan.agent, orderId, change);
      return;
    }
    if (status === "filled" && agentOrder.owed !== undefined) {
      const { lots: qtyLots, reason } = agentOrder.owed;
      const rest = { status: "canceled", orderId, qtyLots, leavesLots: 0, filledLots: allFilledLots } as const;
      this.#reports.order(plan, { ...rest, ...pendingOf(agentOrder) }, reason);
    } else if (status !== "filled") {
      if (this.#sendRemainder(order, agentOrder) || this.#priceAnew(order, agentOrder)) return;
      if (isMakingRoom && !isRestingOfStrategy(plan))
        agentOrder.former ??= { priceTicks: plan.limitTicks ?? 0, qtyLots: filledBeforeLots + plan.qtyLots };
      const reason = isMakingRoom
        ? this.#sendAgain(plan.market, agentOrder, allFilledLots)
        : reasonOfEnd(order, allFilledLots);
      if (reason === undefined || this.#putBack(order, agentOrder, reason)) return;
      if (!order.isUnwanted) this.#waiting.finishClose(plan, agentOrder.terms);
      const wasAccepted = agentOrder.resends !== undefined || (status === "rejected" && agentOrder.isPutBack === true);
      const ended =
        (status === "rejected" || status === "expired") && !wasAccepted && comeback === undefined ? status : "canceled";
      const qtyLots = plan.qtyLots - filledLots;
      const reported = {
        status: ended,
        orderId,
        qtyLots,
        leavesLots: 0,
        filledLots: allFilledLots,
        ...pendingOf(agentOrder),
      } as const;
      this.#reports.order(asItRests(order), reported, comeback ?? this.#reasonToComeBack(order) ?? reason);
    }
    // Of what has ended by itself no change can be made, or none has come in time.
    const wasToChange = (replace !== undefined && filledLots <= plan.qtyLots) || change !== undefined;
    if (wasToChange && (status === "filled" || !isMakingRoom)) this.#reports.refused(plan, orderId);
  }

  /** The cancel for a replace may be confirmed only after a person's halt has come and gone. That halt has ended the order. */
  #dropSuccessorIfKilled({ plan, isKilled }: OrderRecord, agentOrder: DirectOrder): void {
    if (!isKilled || !agentOrder.isMakingRoom || !isRestingOfStrategy(plan)) return;
    agentOrder.isMakingRoom = false;
  }

  /** Answers a change whose successor was refused, and places the former order again. @returns whether it did */
  #putBack({ plan, status, filledLots, isUnwanted }: OrderRecord, agentOrder: DirectOrder, reason: string): boolean {
    const { former, terms, orderId, isMakingRoom, change, filledBeforeLots = 0 } = agentOrder;
    const isDenied = isMakingRoom && change !== undefined && reason !== "replacedAway";
    if (former === undefined || !(isDenied || (status === "rejected" && !isUnwanted))) return false;
    const allFilledLots = filledBeforeLots + filledLots;
    const qtyLots = former.qtyLots - allFilledLots;
    if (qtyLots <= 0) return false;
    this.#reports.refused(plan, orderId, reason);
    const settled = { change: undefined, carriedChange: undefined, former: undefined, isMakingRoom: false };
    const again = { ...terms, limitTicks: former.priceTicks, qtyLots };
    const back = { ...agentOrder, ...settled, terms: again, filledBeforeLots: allFilledLots, isPutBack: true };
    return this.#send(plan.market, back) === undefined;
  }

  /** Set if an order was only taken away: by the desk, by the exchange while the desk was cut off, or for a smaller net position. */
  #reasonToComeBack(order: OrderRecord): string | undefined {
    const { plan, status, reason, isDisplaced, isUnwanted, sentNs = -Infinity } = order;
    const { path, nowNs } = this.#dependencies;
    const displaced = isDisplaced ? "flattening" : undefined;
    if (!isRestingOfStrategy(plan)) return displaced;
    const { health, listing } = path.risk.desk;
    const isByExchange = status === "canceled" && !isUnwanted;
    if (!isUnwanted && status !== "rejected" && exceedsNet(order, path.risk.desk)) return "flattening";
    const wasCutOff =
      isByExchange &&
      (reason === "canceledOnDisconnect" || health[listing.markets[plan.market].venue].wasCutOff(sentNs, nowNs()));
    return wasCutOff ? "notConnected" : displaced;
  }

  /**
   * Replaces an order in place. If the venue cannot, cancels it and sends a new one after confirmation, so that both
   * never work at once.
   */
  #change(order: OrderRecord, agentOrder: DirectOrder): void {
    const { agent, orderId, terms, change, filledBeforeLots = 0 } = agentOrder;
    if (change === undefined) return;
    const { strategies, intents } = this.#dependencies;
    const { market, number } = order.plan;
    const path = strategies.pathWith(number);
    const leavesLots = change.qtyLots - filledBeforeLots - order.filledLots;
    if (leavesLots <= 0 || !path.execution.canReplace(order) || strategies.pathOf(agent) !== path) {
      agentOrder.isMakingRoom = true;
      path.execution.cancel(number, "owner");
      return;
    }
    if (!isSettled(order) || order.isUnwanted) return;
    agentOrder.change = undefined;
    const changed = { ...terms, limitTicks: change.priceTicks, qtyLots: leavesLots, replaces: number };
    const outcome = intents.intend(agent, market, changed, terms.signal);
    if (outcome.kind === "denied") this.#reports.refused(order.plan, orderId, outcome.reason);
  }

  /** Whether opening orders have reserved the funds that a closing market order needs. */
  #lacksFundsToClose(agent: number, market: number, request: OrderRequest): boolean {
    const { strategies, intents } = this.#dependencies;
    if (request.limitTicks !== undefined || request.timeInForce === TimeInForce.FOK || intents.isJudging) return false;
    const { risk } = strategies.pathOf(agent);
    const order = { ...request, agent, market };
    if (!closesAtMarket(risk.desk, order)) return false;
    const verdict = intents.preview(agent, market, request, request.signal);
    return ordersInTheWay(risk, { ...order, limitTicks: exitTicks(risk.desk, order) }, verdict).length > 0;
  }

  /** Sends the unfilled rest of a market order that only closes. @returns whether it did */
  #sendRemainder(order: OrderRecord, agentOrder: DirectOrder): boolean {
    const { plan, reason, filledLots, isUnwanted } = order;
    if (plan.limitTicks !== undefined || isUnwanted) return false;
    if (reason !== "iocRemainder" && reason !== "fokNotFillable") return false;
    const { strategies, intents } = this.#dependencies;
    const path = strategies.pathWith(plan.number);
    if (strategies.pathOf(plan.agent) !== path || !maySendRemainder(path.risk.desk, order)) return false;
    const qtyLots = plan.qtyLots - filledLots;
    const { resends = 0, filledBeforeLots = 0 } = agentOrder;
    if (resends >= CLOSING_RESENDS_MAX) return false;
    // A closing order outlives its signal.
    const terms = { ...agentOrder.terms, qtyLots, isRemainder: true, signal: undefined };
    const isAllowed = (): boolean => intents.preview(plan.agent, plan.market, terms).lots >= qtyLots;
    // Funds or limits that do not cover a price beyond the desk's own orders may cover the one short of them.
    terms.isRemainder = isAllowed();
    if (!terms.isRemainder && !isAllowed()) return false;
    const next = { ...agentOrder, terms, resends: resends + 1, filledBeforeLots: filledBeforeLots + filledLots };
    return this.#send(plan.market, next) === undefined;
  }

  /** A take-profit has left ahead of a market order, and stands within its worst price. @returns whether it goes again */
  #priceAnew({ plan, reason, sentNs, isUnwanted }: OrderRecord, agentOrder: DirectOrder): boolean {
    if (reason !== "selfCross" || sentNs !== undefined || plan.limitTicks !== undefined || isUnwanted) return false;
    // Stored runs of other agents repeat without this.
    const { rules } = this.#dependencies.strategies.pathWith(plan.number).risk.desk;
    return (plan.label ?? rules[plan.market]) !== undefined && this.#send(plan.market, agentOrder) === undefined;
  }

  /** @returns why nothing came in the order's place; undefined where something has */
  #sendAgain(market: number, agentOrder: DirectOrder, filledLots: Lots): string | undefined {
    const { change, terms } = agentOrder;
    if (change === undefined) return "none";
    const qtyLots = change.qtyLots - filledLots;
    if (qtyLots <= 0) return "replacedAway";
    const { nowNs } = this.#dependencies;
    if (isRestingOfStrategy(terms) && nowNs() - (agentOrder.changeNs ?? Infinity) > SUCCESSOR_NS_MAX) return "tooLate";
    const changed = { ...terms, limitTicks: change.priceTicks, qtyLots };
    return this.#send(market, {
      ...agentOrder,
      terms: changed,
      filledBeforeLots: filledLots,
      change: undefined,
      carriedChange: change,
      isMakingRoom: false,
    })?.reason;
  }

  /** The block, if there is one that passes, which lets only the closing part of a strategy's limit order through. */
  #passingCut(agent: number, market: number, terms: OrderRequest): string | undefined {
    if (!isRestingOfStrategy(terms) || terms.reduceOnly === true || isQuote(terms)) return undefined;
    const { intents, strategies } = this.#dependencies;
    const { desk } = strategies.pathOf(agent).risk;
    const { lots, rule } = intents.preview(agent, market, terms, terms.signal);
    if (lots === 0 || rule === undefined) return undefined;
    // Beside another order that is closing the position, one that trades at once may be taken for a mere close.
    const isTakenForClose =
      rule === "reducingOnly" && isTaking({ ...terms, market }, desk) && !sellsOwnCoinsOnly(desk, market);
    return isTakenForClose || isOfTheMoment(rule) ? rule : undefined;
  }

  /** @returns why it was denied; undefined where it is on its way */
  #send(market: number, agentOrder: DirectOrder): { reason: string; clampedBy?: string | undefined } | undefined {
    const { agent, terms } = agentOrder;
    // Refuse the entry if its exits could not be placed.
    if (terms.exits !== undefined && this.#waiting.isFullFor(agent)) return { reason: "tooManyWorking" };
    const block = this.#passingCut(agent, market, terms);
    const { desk } = this.#dependencies.strategies.pathOf(agent).risk;
    // Until its price is there, nothing is lost if the whole order waits.
    if (block !== undefined && !isTaking({ ...terms, market }, desk)) return { reason: block };
    const outcome = this.#dependencies.intents.intend(agent, market, terms, terms.signal);
    if (outcome.kind === "denied") return outcome;
    const { number, qtyLots } = outcome.order.plan;
    agentOrder.owed = block === undefined ? undefined : { lots: terms.qtyLots - qtyLots, reason: block };
    this.#agentOrders.add(number, agentOrder);
    if (terms.exits !== undefined) this.#waiting.expectExits(number, agentOrder, qtyLots);
    return undefined;
  }
}
