import type { OrderRequest } from "../../agents/hosted-agent.ts";
import type { Lots } from "../../core/units.ts";
import type { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import { type ContingentOrder, isTakeProfit, isWaitingLimit } from "../../desk/model/contingent-order.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import { type OrderPlan, type OrderRecord, isRestingOfStrategy } from "../../desk/model/order-record.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { Intent } from "../../desk/model/intent.ts";
import { hasReduceOnly } from "../../desk/model/market-rules.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { closerOf, mayRest } from "../../desk/model/right-of-way.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import { exceedsNet } from "../../desk/order-path/opposite-holders.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { openLotsOf } from "../../desk/order-path/yielding-orders.ts";
import { isTaking } from "../../desk/risk/exit-price.ts";
import { leastLotsAt, sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DirectOrders } from "./direct-orders.ts";
import type { WaitingOrders } from "./waiting-orders.ts";

/**
 * Where an exchange lets only one order have a position's lots, the stop gets them. A strategy's limit orders that reduce the
 * position then wait at the desk, like any take-profit.
 */
export class RoomForStops implements DeskObserver {
  readonly #dependencies: DeskAgentsDependencies;
  readonly #path: OrderPath;
  readonly #contingent: ContingentOrders;
  readonly #waiting: WaitingOrders;
  readonly #direct: DirectOrders;

  constructor(dependencies: DeskAgentsDependencies, waiting: WaitingOrders, direct: DirectOrders) {
    this.#dependencies = dependencies;
    this.#path = dependencies.path;
    this.#waiting = waiting;
    this.#contingent = waiting.contingent;
    this.#direct = direct;
  }

  /**
   * Whether a new sale on spot is to wait at the desk from the start, because the position's exits have locked its coins.
   * Sent to the exchange, it would be denied beside a take-profit, and would leave a moment without the stop.
   */
  mustWait(holder: Holder, request: OrderRequest): boolean {
    const { agent, market } = holder;
    const { side, qtyLots, limitTicks } = request;
    const { strategies, intents } = this.#dependencies;
    const { desk } = this.#path.risk;
    const isSpotSale = side === Side.sell && desk.rules[market] !== undefined && sellsOwnCoinsOnly(desk, market);
    if (!isSpotSale || !isPlainOfStrategy(request) || strategies.pathOf(agent) !== this.#path) return false;

    const isSound =
      qtyLots >= leastLotsAt(desk, market, limitTicks ?? 0) && qtyLots <= desk.exposure.closable(agent, market, side);
    const mustLeave = isTaking({ market, side, limitTicks }, desk) || this.#contingent.isFull;
    if (!isSound || mustLeave || !this.#areCoinsLocked(holder, qtyLots)) return false;

    const { rule } = intents.preview(agent, market, request, request.signal);
    const lacksOnlyCoins = rule === undefined || rule === "freeBalance" || rule === "reducingOnly";
    return lacksOnlyCoins && !this.#path.exits.isStopping({ agent, market, side });
  }

  /** Whether a resting stop or take-profit leaves fewer coins than these. */
  #areCoinsLocked({ agent, market }: Holder, lots: Lots): boolean {
    const stopLots = openLotsOf(this.#path.execution.orders.stopsOf(agent, market));
    const isOffered = (exit: ContingentOrder): boolean =>
      isTakeProfit(exit) && this.#contingent.sentLots(exit.number) > 0;
    const hasExit = stopLots > 0 || [...this.#contingent.exitsOf(agent, market)].some(isOffered);
    return hasExit && lots > this.#path.risk.desk.exposure.reducible(agent, market, Side.sell) - stopLots;
  }

  onSettled(order: OrderRecord): void {
    if (this.#mayWait(order) && this.#contingent.stops.lacksRoom(order.plan)) this.#direct.yieldToStop(order);
  }

  /** An order that trades at once is done before the next valuation, and the exchange then ends those that it has overtaken. */
  onDecided(intent: Intent, outcome: IntentOutcome): void {
    const { execution, risk } = this.#path;
    const isOfStrategy = intent.label?.joins !== undefined;
    if (outcome.kind !== "placed" || !isOfStrategy || !hasReduceOnly(risk.desk.rules[intent.market])) return;
    if (isTaking(intent, risk.desk)) for (const order of execution.orders.working) this.#returnIfOpening(order);
  }

  onValued(): void {
    if (this.#path.accounts.followers.size === 0) return;
    // A stop may be set after the orders.
    for (const order of this.#path.execution.orders.working) {
      this.onSettled(order);
      this.#returnIfOpening(order);
      this.#returnIfBeyondNet(order);
    }
    // One that no longer fits the position, or has no stop to yield to, goes back to its strategy as a plain order.
    for (const order of this.#contingent.all) {
      if (order.mayOpen === false && isWaitingLimit(order)) this.#waiting.shrinkLimit(order);
      if (order.mayOpen !== true) continue;
      const closableLots = this.#path.risk.desk.exposure.closable(order.agent, order.market, order.legs[0].side);
      if (order.lots > closableLots || this.#contingent.stops.stopLots(order) === 0)
        this.#contingent.cancel(order.number, "none");
    }
  }

  /**
   * Beside a stop, a plain order is reduce-only at the exchange. It could not fill once the position has turned around, or
   * later orders are to turn it. So it goes back to its strategy, which places it anew.
   */
  #returnIfOpening(order: OrderRecord): void {
    const { agent, market, side, label, reduceOnly, reducesAccount, number } = order.plan;
    if (label?.joins === undefined || reduceOnly || reducesAccount !== true || order.isUnwanted) return;
    const { execution, risk } = this.#path;
    const isReversed = risk.desk.exposure.closable(agent, market, oppositeOf(side)) > 0;
    if (!isReversed && !this.#isOvertaken(order.plan)) return;
    order.isDisplaced = true;
    execution.cancel(number);
  }

  /** An agent on the other side has made the account's position too small for a reduce-only order. Its strategy places it anew. */
  #returnIfBeyondNet(order: OrderRecord): void {
    if (!isRestingOfStrategy(order.plan) || order.isUnwanted || !exceedsNet(order, this.#path.risk.desk)) return;
    order.isDisplaced = true;
    this.#path.execution.cancel(order.plan.number);
  }

  /** Whether the strategy has since placed nearer orders, which leave too few lots for this one to close. */
  #isOvertaken(own: OrderPlan): boolean {
    if (!mayRest(own)) return false;
    const { agent, market, side } = own;
    const { execution, risk } = this.#path;
    const upToOwn = execution.orders.working
      .filter(({ plan }) => plan.agent === agent && plan.market === market && plan.side === side)
      .filter(({ plan, isUnwanted }) => !isUnwanted && !plan.reduceOnly)
      .filter(({ plan }) => closerOf(plan).reach >= closerOf(own).reach);
    const hasOpener = upToOwn.some(({ plan }) => plan.number > own.number && plan.reducesAccount !== true);
    return hasOpener && openLotsOf(upToOwn) > risk.desk.exposure.closable(agent, market, side);
  }

  #mayWait(order: OrderRecord): boolean {
    const { agent, market, side } = order.plan;
    if (!isPlainOfStrategy(order.plan) || !isSettled(order) || order.isUnwanted) return false;
    return openLotsOf([order]) <= this.#path.risk.desk.exposure.closable(agent, market, side);
  }
}

/** Whether it is a strategy's limit order with no terms that would be lost while it waits at the desk. */
function isPlainOfStrategy(order: OrderRequest | OrderPlan): boolean {
  const { label, limitTicks, timeInForce, postOnly, handling, exits } = order;
  const isPlain = limitTicks !== undefined && timeInForce === TimeInForce.GTC && postOnly !== true;
  return label?.joins !== undefined && isPlain && (handling ?? exits) === undefined;
}
