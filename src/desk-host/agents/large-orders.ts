import type { OrderRequest } from "../../agents/hosted-agent.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Child } from "../../desk/execution/algorithms/parent-order.ts";
import { ParentOrders } from "../../desk/execution/algorithms/parent-orders.ts";
import type { ParentOrdersHost, Part } from "../../desk/execution/algorithms/parent-orders.ts";
import type { ExecutionReport } from "../../desk/execution/algorithms/shortfall.ts";
import { restingMarket, takingRoutes } from "../../desk/execution/routing/router.ts";
import type { Route } from "../../desk/execution/routing/router.ts";
import { activeLeg, isBracket } from "../../desk/model/contingent-order.ts";
import type { ContingentOrder } from "../../desk/model/contingent-order.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { ParentEntry } from "../../desk/model/entries/parent-entry.ts";
import type { StrategyEntry } from "../../desk/model/entries/strategy-entry.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import type { Algorithm, ParentPlan } from "../../desk/model/parent-plan.ts";
import { reachAt } from "../../desk/model/right-of-way.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import { closesAtMarket, entryBoundTicks } from "../../desk/risk/exit-price.ts";
import { SHADOW_ORDERS_FROM } from "../../desk/shadow/shadow-desk.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { nextDayEndNs } from "../../model/trading-day.ts";
import { DeskRoutes } from "../desk-routes.ts";
import { AgentOrders } from "./agent-orders.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { WaitingOrders } from "./waiting-orders.ts";
import type { Claim } from "../../desk/model/order-label.ts";

type PartRoute = Pick<Route, "market" | "lots"> & { readonly limitTicks: Ticks | undefined };

/** Orders of a desk's agents that are worked off in parts: each part is an intent of its agent. */
export class LargeOrders implements DeskObserver {
  /** Real parent orders, which are journaled. */
  readonly parents: ParentOrders;
  readonly #dependencies: DeskAgentsDependencies;
  readonly #reports: AgentReports;
  readonly #waiting: WaitingOrders;
  readonly #routes: DeskRoutes;
  /** Shadow parent orders, which are not journaled. */
  readonly #shadow: ParentOrders;
  /** By the parent's number. */
  readonly #agentOrders = new AgentOrders();

  constructor(dependencies: DeskAgentsDependencies, reports: AgentReports, waiting: WaitingOrders) {
    this.#dependencies = dependencies;
    this.#reports = reports;
    this.#waiting = waiting;
    waiting.onStopped = (stop) => this.#cancelWhere((plan) => isEntryOf(plan, stop));
    dependencies.kill.waitingCancelers.add((kill) => this.#cancelFor(kill));
    this.#routes = new DeskRoutes(dependencies);
    this.parents = this.#open(dependencies.write);
    this.#shadow = this.#open(() => 0, SHADOW_ORDERS_FROM);
  }

  start(agent: number, market: number, request: OrderRequest): void {
    const { orderId, side, qtyLots, limitTicks, reduceOnly, exits, signal, algorithm = sweepOf(request) } = request;
    const markets = request.route === "best" ? this.#routes.marketsLike(market) : [market];
    const { nowNs, options } = this.#dependencies;
    const expiry = request.timeInForce === TimeInForce.DAY && {
      expiresNs: nextDayEndNs(nowNs(), options.listing.markets[market].terms?.dayEnd ?? options.dayEndNs),
    };
    const { desk } = this.#dependencies.strategies.pathOf(agent).risk;
    const order = { ...request, agent, market };
    const isBounded = limitTicks === undefined && !closesAtMarket(desk, order);
    const boundTicks = isBounded ? (request.boundTicks ?? entryBoundTicks(desk, order)) : undefined;
    const plan: ParentPlan = {
      agent,
      market,
      markets,
      side,
      qtyLots,
      limitTicks,
      ...(boundTicks !== undefined && { boundTicks }),
      algorithm,
      reduceOnly,
      exits,
      label: request.label,
      ...expiry,
      ...(request.timeInForce === TimeInForce.IOC && request.algorithm !== undefined && { takesOnly: true }),
    };
    if (signal !== undefined && signal.expiresNs < this.#dependencies.context().nowNs) {
      this.#reports.deniedEarly(plan, orderId, "intentExpired");
      return;
    }
    // Parts trade one by one, so they cannot be all or nothing, and some take liquidity.
    if (request.timeInForce === TimeInForce.FOK || request.postOnly) {
      this.#reports.deniedEarly(plan, orderId, "invalidIntent");
      return;
    }
    const parents = this.#of(plan.agent);
    if (parents.isFull) {
      this.#reports.deniedEarly(plan, orderId, "tooManyWorking");
      return;
    }
    // Known and reported before the first part is sent, because that may end at once.
    this.#agentOrders.add(parents.next, { agent: plan.agent, orderId });
    this.#reportAccepted(plan, { orderId, filledLots: 0 });
    parents.start(plan);
  }

  /** Reports an order as accepted again, unless its agent knows its total. */
  restate(agent: number, orderId: number, knownLots: Lots | undefined): void {
    const number = this.#agentOrders.orderOf(agent, orderId);
    const parent = number === undefined ? undefined : this.#with(number).find(number);
    if (parent !== undefined && knownLots === undefined)
      this.#reportAccepted(parent.plan, { orderId, filledLots: parent.filledLots });
  }

  #reportAccepted(plan: ParentPlan, known: { readonly orderId: number; readonly filledLots: Lots }): void {
    const { qtyLots } = plan;
    this.#reports.order(plan, { status: "accepted", qtyLots, leavesLots: qtyLots - known.filledLots, ...known });
  }

  /** @returns whether there was such an order */
  cancel(agent: number, orderId: number): boolean {
    const parent = this.#agentOrders.orderOf(agent, orderId);
    if (parent !== undefined) this.#with(parent).cancel(parent);
    return parent !== undefined;
  }

  has(agent: number, orderId: number): boolean {
    return this.#agentOrders.orderOf(agent, orderId) !== undefined;
  }

  /** Includes orders from the agent's earlier epochs. */
  cancelAll(agent: number, market: number): void {
    this.#cancelWhere((plan) => plan.agent === agent && plan.market === market);
  }

  /** Reports the claimed orders of earlier epochs under their old ids. */
  adopt(claim: Claim): void {
    for (const entry of this.parents.remembered()) {
      if (entry.kind !== "parentHeld") continue;
      const orderId = claim(entry.plan)?.orderId;
      if (orderId !== undefined) this.#agentOrders.add(entry.number, { agent: entry.plan.agent, orderId });
    }
  }

  /** All others end by themselves. */
  cancelSweeps(claim: Claim): void {
    this.#cancelWhere((plan) => plan.algorithm.kind === "sweep" && claim(plan) === undefined);
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    if (order === undefined || outcome.kind !== "booked") return;
    const { agent, parent: number = 0 } = order.plan;
    const parents = this.#with(number);
    const parent = parents.find(number);
    if (parent === undefined) return;
    parents.onFill(order.plan, fill);
    const leavesLots = parent.plan.qtyLots - parent.filledLots;
    this.#reports.fill(fill, { agent, orderId: this.#agentOrders.agentOrderOf(number)?.orderId ?? 0, leavesLots });
  }

  onFinal(order: OrderRecord): void {
    this.#with(order.plan.parent ?? 0).onChildDone(order);
  }

  /** Cancels a strategy's parent orders when it is switched. */
  onSwitched({ strategy }: StrategyEntry): void {
    const { strategyOf, strategies } = this.#dependencies.options.roster;
    this.#cancelWhere(({ agent }) => strategies[strategyOf[agent]] === strategy);
  }

  /** @returns how many orders that ended */
  #cancelFor(kill: Kill): number {
    const { path, kill: killSwitch } = this.#dependencies;
    const isMeant = (plan: ParentPlan): boolean =>
      plan.markets.every((market) => killSwitch.covers(kill, { agent: plan.agent, market })) &&
      (kill.grade !== "reduceOnly" || !closesAtMarket(path.risk.desk, { ...plan, limitTicks: undefined }));
    const { length } = this.parents.unsent.filter(({ plan }) => isMeant(plan));
    this.parents.cancelWhere(isMeant);
    return length;
  }

  #open(write: (entry: ParentEntry) => number, next?: number): ParentOrders {
    const { strategies, timers, path } = this.#dependencies;
    const host: ParentOrdersHost = {
      orders: () => path.execution.orders,
      view: (plan) => this.#routes.viewOf(plan),
      isInDoubt: (order) => this.#routes.isInDoubt(order),
      send: (parent, plan, child) => this.#send(parent, plan, child),
      cancel: (order) => strategies.pathWith(order).execution.cancel(order),
      after: (delayNs, run) => timers.after(delayNs, run),
      cancelTimer: (timer) => timers.cancel(timer),
      onDone: (parent, plan, report) => this.#onDone(parent, plan, report),
      write,
    };
    return new ParentOrders(host, next);
  }

  #of(agent: number): ParentOrders {
    const { strategies, path } = this.#dependencies;
    return strategies.pathOf(agent) === path ? this.parents : this.#shadow;
  }

  #with(parent: number): ParentOrders {
    return this.#shadow.find(parent) === undefined ? this.parents : this.#shadow;
  }

  #cancelWhere(isMeant: (plan: ParentPlan) => boolean): void {
    for (const parents of [this.parents, this.#shadow]) parents.cancelWhere(isMeant);
  }

  /** Sends a part as one order, or as several where it is shared out over venues. */
  #send(parent: number, plan: ParentPlan, child: Child): readonly Part[] {
    // The desk has ended between the switch of its strategy and the order's end.
    if (this.#of(plan.agent) !== this.#with(parent)) return [];
    const routes = this.#routesOf(plan, child);
    const resting = plan.expiresNs === undefined ? TimeInForce.GTC : TimeInForce.DAY;
    return routes.flatMap(({ market, lots, limitTicks }): Part[] => {
      const { agent, side, reduceOnly, exits, boundTicks } = plan;
      const outcome = this.#dependencies.intents.intend(agent, market, {
        side,
        qtyLots: lots,
        limitTicks: limitTicks && withinBound(plan, limitTicks),
        boundTicks,
        timeInForce: child.style === "take" ? TimeInForce.IOC : resting,
        postOnly: false,
        reduceOnly,
        exits,
        label: plan.label,
        parent,
      });
      if (outcome.kind === "denied") return [];
      const { number, qtyLots } = outcome.order.plan;
      const agentOrder = this.#agentOrders.agentOrderOf(parent);
      if (exits !== undefined && agentOrder !== undefined) this.#waiting.expectExits(number, agentOrder, qtyLots);
      return [{ order: number, lots: qtyLots }];
    });
  }

  #routesOf(plan: ParentPlan, { qtyLots: lots, limitTicks, style }: Child): readonly PartRoute[] {
    if (plan.markets.length === 1) return [{ market: plan.market, lots, limitTicks }];
    const offers = this.#routes.offers(plan);
    if (style === "take")
      return takingRoutes({ side: plan.side, lots, limitTicks: limitTicks ?? plan.boundTicks }, offers);
    const market = restingMarket(offers);
    return market === undefined ? [] : [{ market, lots, limitTicks }];
  }

  #onDone(parent: number, plan: ParentPlan, report: ExecutionReport): void {
    this.#dependencies.record.executions.push({ agent: plan.agent, algorithm: plan.algorithm.kind, report });
    const agentOrder = this.#agentOrders.agentOrderOf(parent);
    this.#agentOrders.delete(parent);
    const { filledLots } = report;
    const qtyLots = plan.qtyLots - filledLots;
    if (agentOrder === undefined || qtyLots === 0) return;
    const status = this.#dependencies.nowNs() >= (plan.expiresNs ?? Infinity) ? "expired" : "canceled";
    this.#reports.order(plan, { status, orderId: agentOrder.orderId, qtyLots, leavesLots: 0, filledLots });
  }
}

function withinBound({ side, boundTicks }: ParentPlan, limitTicks: Ticks): Ticks {
  return (side === Side.buy ? Math.min : Math.max)(limitTicks, boundTicks ?? limitTicks);
}

/** The algorithm for a routed order: sweep at once, and rest the remainder if allowed. */
function sweepOf({ limitTicks, timeInForce }: OrderRequest): Algorithm {
  const rests = limitTicks !== undefined && (timeInForce === TimeInForce.GTC || timeInForce === TimeInForce.DAY);
  return { kind: "sweep", rests };
}

/** Whether a large order would go on adding to the position that a stop is closing, under a stop that is no wider. */
function isEntryOf({ agent, markets, side, exits }: ParentPlan, stop: ContingentOrder): boolean {
  const { side: exitSide, triggerTicks } = activeLeg(stop);
  if (agent !== stop.agent || !markets.includes(stop.market) || side === exitSide) return false;
  if (exits?.stopTicks === undefined || exits.trailTicks !== undefined || !isBracket(stop)) return true;
  return reachAt(exitSide, exits.stopTicks) <= reachAt(exitSide, triggerTicks);
}
