import type { OrderRequest } from "../../agents/hosted-agent.ts";
import { inTurn } from "../../agents/strategy/allotment.ts";
import { SALE_UNFINISHED } from "../../agents/strategy/goals.ts";
import { type Lots, type Nanos, NS_PER_SECOND } from "../../core/units.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { endsPurchases } from "../../desk/monitor/kill-sources.ts";
import { entryBoundTicks } from "../../desk/risk/exit-price.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskCopies } from "./desk-copies.ts";
import { type Funded, type FundsHost, type Held, PurchaseFunds, isFitted, isPlain } from "./purchase-funds.ts";

/** A sale that takes longer holds nothing up any more. */
const SALE_NS_MAX = 30 * NS_PER_SECOND;
/** How long purchases wait for a desk that is comparing its account with an exchange's, and would deny them. */
const DOUBT_NS_MAX = 10 * NS_PER_SECOND;
const LOOK_NS = NS_PER_SECOND / 20;
/** How long they wait for their strategy's other copies to decide on the same close. */
const DECIDING_NS_MAX = 5 * NS_PER_SECOND;
/** In simulated time a copy in another process takes a nanosecond for each call. The pauses double from here. */
const DECIDING_LOOK_NS = 64;

export interface PurchaseHost extends FundsHost {
  readonly reports: AgentReports;
  readonly copies: DeskCopies;
  send(agent: number, market: number, request: OrderRequest): void;
  isWorking(agent: number, orderId: number): boolean;
  placeOf(agent: number): number | undefined;
}

/**
 * Orders of agents on bars that add to a position wait here until the market orders that reduce one are done. Then they
 * leave in turn. A strategy with money of its own has one of these for itself.
 */
export class HeldPurchases {
  readonly #desk: DeskAgentsDependencies;
  readonly #host: PurchaseHost;
  readonly #funds: PurchaseFunds;
  /** By agent and market. An order keeps its place behind an earlier one in its market. */
  readonly #held = new Map<string, Held[]>();
  /** By agent and order id: the timer at which it is given up, and what is to be done at its end. */
  readonly #sales = new Map<string, { readonly timer: number; readonly onEnd: (() => void) | undefined }>();
  /** By agent and market: where one of those has left. What follows it there may open a position. */
  readonly #selling = new Set<string>();
  readonly #awaitedCancels = new WeakSet<OrderRecord>();
  #isDue = false;

  constructor(desk: DeskAgentsDependencies, host: PurchaseHost) {
    this.#desk = desk;
    this.#host = host;
    this.#funds = new PurchaseFunds(desk, host);
  }

  submit(agent: number, market: number, request: OrderRequest): void {
    const { reduceOnly, isTarget, side, orderId } = request;
    const reduces =
      reduceOnly === true ||
      (isTarget !== true &&
        !this.#selling.has(`${agent} ${market}`) &&
        this.#riskOf(agent).exposure.closable(agent, market, side) > 0);
    const queue = this.#held.get(`${agent} ${market}`);
    // A stop entry behind a sale would be taken for a stop-loss of the lots that are being sold.
    const isBehindSale = request.legs !== undefined && this.#selling.has(`${agent} ${market}`);
    if (queue !== undefined) queue.push(this.#bounded({ agent, market, request }));
    else if ((isPlain(request) || isBehindSale) && !reduces) {
      this.#held.set(`${agent} ${market}`, [this.#bounded({ agent, market, request })]);
      this.#lookSoon();
    } else {
      if (isAtMarket(request)) {
        this.#selling.add(`${agent} ${market}`);
        const leftLots = this.#riskOf(agent).exposure.closable(agent, market, side) - request.qtyLots;
        this.awaitSale(agent, orderId, () => this.#returnIfShort({ agent, market, request }, leftLots));
      }
      this.#host.send(agent, market, request);
    }
  }

  /** The market may move while an entry waits here, and its bound must not move along. */
  #bounded(held: Held): Held {
    const { agent, market, request } = held;
    if (!isAtMarket(request) || request.reduceOnly === true || request.boundTicks !== undefined) return held;
    const boundTicks = entryBoundTicks(this.#riskOf(agent), { agent, market, side: request.side });
    return { agent, market, request: { ...request, boundTicks } };
  }

  awaitSale(agent: number, orderId: number, onEnd?: () => void): void {
    const timer = this.#desk.timers.after(SALE_NS_MAX, () => this.onEnded(agent, orderId));
    this.#sales.set(`${agent} ${orderId}`, { timer, onEnd });
  }

  /** What follows a sale in its market counts on it. If the sale has fallen short, the strategy gets that back, to send it later. */
  #returnIfShort({ agent, market, request: sale }: Held, leftLots: Lots): void {
    const closableLots = this.#riskOf(agent).exposure.closable(agent, market, sale.side);
    if (sale.attempt === undefined || sale.reduceOnly !== true || closableLots <= Math.max(0, leftLots)) return;
    const queue = this.#held.get(`${agent} ${market}`) ?? [];
    this.#held.delete(`${agent} ${market}`);
    for (const { request } of queue)
      this.#host.reports.denied({ ...request, agent, market }, request.orderId, SALE_UNFINISHED);
  }

  onEnded(agent: number, orderId: number): void {
    const sale = this.#sales.get(`${agent} ${orderId}`);
    if (sale === undefined) return;
    this.#desk.timers.cancel(sale.timer);
    sale.onEnd?.();
    this.#sales.delete(`${agent} ${orderId}`);
    if (this.#sales.size === 0) this.#selling.clear();
    this.#lookSoon();
  }

  /** @param orderId all of that market if left out @returns whether there was such an order */
  cancel(agent: number, market: number, orderId?: number): boolean {
    const queue = this.#held.size === 0 ? undefined : this.#held.get(`${agent} ${market}`);
    if (queue === undefined) return false;
    const meant = queue.filter(({ request }) => request.orderId === (orderId ?? request.orderId));
    for (const held of meant) {
      const { request } = held;
      queue.splice(queue.indexOf(held), 1);
      const report = { orderId: request.orderId, qtyLots: request.qtyLots, leavesLots: 0, filledLots: 0 };
      this.#host.reports.order({ ...request, agent, market }, { status: "canceled", ...report }, "canceledByOwner");
    }
    if (queue.length === 0) this.#held.delete(`${agent} ${market}`);
    return meant.length > 0;
  }

  /** An order must be at the desk before it can be replaced. */
  releaseFor(agent: number, market: number, orderId: number): void {
    const queue = this.#held.size === 0 ? undefined : this.#held.get(`${agent} ${market}`);
    if (queue?.some(({ request }) => request.orderId === orderId) !== true) return;
    this.#held.delete(`${agent} ${market}`);
    for (const { request } of queue) this.#host.send(agent, market, request);
  }

  /** By a timer, so that all agents have had the close. */
  #lookSoon(waitedNs: Nanos = 0): void {
    if (this.#isDue || this.#held.size === 0) return;
    this.#isDue = true;
    this.#desk.timers.after(Math.min(waitedNs, LOOK_NS), () => {
      this.#isDue = false;
      if (this.#sales.size > 0) return;
      const pauseNs = Math.min(Math.max(waitedNs, DECIDING_LOOK_NS), LOOK_NS);
      if (waitedNs < DECIDING_NS_MAX && this.#awaitsCopies()) this.#lookSoon(waitedNs + pauseNs);
      else if (waitedNs < DOUBT_NS_MAX && this.#awaitsAccount()) this.#lookSoon(waitedNs + LOOK_NS);
      else this.#host.reports.serve(() => this.#release());
    });
  }

  /** Like `#awaitsAccount`, never at the cost of an order that closes a position. */
  #awaitsCopies(): boolean {
    const all = [...this.#held.values()].flat();
    if (all.some((held) => this.#mayClose(held))) return false;
    return all.some(({ agent }) => this.#host.copies.awaitsOthers(agent)) && !this.#meetsKill();
  }

  #mayClose({ agent, market, request }: Held): boolean {
    return this.#riskOf(agent).exposure.closable(agent, market, request.side) > 0;
  }

  /** Never at the cost of an order that closes a position. */
  #awaitsAccount(): boolean {
    let isInDoubt = false;
    for (const { agent, market, request } of [...this.#held.values()].flat()) {
      const { rules, health, listing, exposure } = this.#riskOf(agent);
      if (exposure.closable(agent, market, request.side) > 0) return false;
      isInDoubt ||= rules[market] !== undefined && !health[listing.markets[market].venue].isReconciled;
    }
    return isInDoubt && !this.#meetsKill();
  }

  /** A purchase that a person's halt covers must be denied while that lasts, or `resume` would let it through. */
  #meetsKill(): boolean {
    const kills = this.#desk.kill.engaged.filter(endsPurchases);
    const isCovered = ({ agent, market }: Held): boolean =>
      kills.some(({ scope }) => this.#riskOf(agent).scopes.of(market, agent).includes(scope));
    return [...this.#held.values()].flat().some(isCovered);
  }

  #release(): void {
    const all = [...this.#held].flatMap(([key, queue]) => this.#takeDue(key, queue));
    const { roster, markets } = this.#desk.options;
    const turns = all.map((held) => {
      const { agent, market, request } = held;
      const place = this.#host.placeOf(agent);
      return { ...held, sender: roster.agents[agent], symbol: markets[market].symbol, place, orderId: request.orderId };
    });
    const sent: Held[] = [];
    const later = new Map<string, Held[]>();
    // An order that closes a position may be queued behind a purchase, and must not wait with it.
    const mayWait = !all.some((held) => this.#mayClose(held));
    let isWaiting = false;
    for (const orders of Map.groupBy(inTurn(turns), ({ agent }) => this.#host.copies.sharersOf(agent)[0]).values()) {
      const funded = this.#funds.allot(orders);
      isWaiting ||= mayWait && this.#awaitsCancels(funded);
      for (const together of leavingTogether(funded)) {
        isWaiting ||= mayWait && this.#awaitsFills(together, sent);
        if (!isWaiting) this.#funds.fitToAccount(together);
        for (const order of together) {
          const { agent, market, request } = order;
          const key = `${agent} ${market}`;
          const waits = isWaiting && (order.wantedLots > 0 || later.has(key));
          if (waits) later.set(key, [...(later.get(key) ?? []), { agent, market, request }]);
          else this.#sendFunded(order);
          if (!waits) sent.push(order);
        }
      }
    }
    for (const [key, queue] of later) this.#held.set(key, [...queue, ...(this.#held.get(key) ?? [])]);
  }

  /** An order that is being canceled still has its slot and its cash. Orders that need those wait for it, once. */
  #awaitsCancels(orders: readonly Funded[]): boolean {
    const [{ agent }] = orders;
    const sharers = this.#host.copies.sharersOf(agent);
    const leaving = this.#desk.strategies.pathOf(agent).execution.orders.working.filter((order) => {
      const { plan, isUnwanted } = order;
      if (!isUnwanted || plan.reduceOnly || this.#awaitedCancels.has(order)) return false;
      return sharers.includes(plan.agent) && this.#host.isWorking(plan.agent, plan.label?.orderId ?? 0);
    });
    if (leaving.length === 0 || !this.#funds.areCramped(orders)) return false;
    for (const order of leaving) {
      this.#awaitedCancels.add(order);
      this.awaitSale(order.plan.agent, order.plan.label?.orderId ?? 0);
    }
    return true;
  }

  /** Market orders reserve more than they will cost. An order that lacks the difference waits for their fills, instead of being cut. */
  #awaitsFills(orders: readonly Funded[], sent: readonly Held[]): boolean {
    if (orders.every(({ lots }) => lots === 0)) return false;
    const coming = sent.filter(
      ({ agent, request }) => isAtMarket(request) && this.#host.isWorking(agent, request.orderId),
    );
    if (coming.length === 0 || !this.#funds.lackReserves(orders)) return false;
    for (const { agent, request } of coming) this.awaitSale(agent, request.orderId);
    return true;
  }

  #sendFunded(order: Funded): void {
    const { agent, market, request, lots, lacksCash, nearTicks } = order;
    // The risk stage cuts the other kinds itself, and without a budget they are not bound to the agent's equity.
    const isCut = lacksCash && (isFitted(order) || (lots === 0 && this.#host.copies.hasOwnBudget(agent)));
    const qtyLots = isCut ? lots : request.qtyLots;
    if ((isCut || isFitted(order)) && qtyLots <= 0) {
      const denied = { ...request, qtyLots, agent, market };
      return this.#host.reports.deniedEarly(denied, request.orderId, "freeBalance", request.qtyLots);
    }
    if (isCut) this.#desk.record.onCut(agent, "freeBalance");
    this.#host.send(agent, market, { ...request, qtyLots, boundTicks: nearTicks ?? request.boundTicks });
  }

  /** An order against a market order ahead of it would cross that, or lack its lots, and so waits for its end. Stops do not. */
  #takeDue(key: string, queue: Held[]): Held[] {
    const first = queue.findIndex(({ request }) => isAtMarket(request));
    const against =
      first < 0
        ? -1
        : queue.findIndex(
            ({ request }, at) => at > first && isPlain(request) && request.side !== queue[first].request.side,
          );
    this.#held.delete(key);
    if (against < 0) return queue;
    const waits = ({ request }: Held, at: number): boolean => at >= against && request.legs === undefined;
    for (const { agent, request } of queue.slice(0, against))
      if (isAtMarket(request)) this.awaitSale(agent, request.orderId);
    this.#held.set(key, queue.filter(waits));
    return queue.filter((held, at) => !waits(held, at));
  }

  #riskOf(agent: number): RiskDesk {
    return this.#desk.strategies.pathOf(agent).risk.desk;
  }
}

function isAtMarket(request: OrderRequest): boolean {
  return isPlain(request) && request.limitTicks === undefined;
}

/** Orders of targets that follow each other leave together, and all others one by one. */
function leavingTogether(orders: readonly Funded[]): Funded[][] {
  const groups: Funded[][] = [];
  for (const order of orders) {
    const last = groups.at(-1);
    if (order.isShared && last?.[0].isShared === true) last.push(order);
    else groups.push([order]);
  }
  return groups;
}
