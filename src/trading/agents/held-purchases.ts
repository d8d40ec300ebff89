import type { OrderRequest } from "../../agents/hosted-agent.ts";
import { SALE_UNFINISHED } from "../../agents/strategy/goals.ts";
import { cutToFit } from "../../agents/strategy/targets.ts";
import type { Lots, Units } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { endsPurchases } from "../../desk/monitor/kill-switch.ts";
import { exitTicks } from "../../desk/risk/exit-price.ts";
import { unitsForOrder, unitsTiedForLot } from "../../desk/risk/given.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { budgetLeft } from "../../desk/risk/budget.ts";
import { openingUnits } from "../../desk/model/instrument-terms.ts";

/** A sale that takes longer holds nothing up any more. */
const SALE_NS_MAX = 30 * NS_PER_SECOND;
/** How long purchases wait for a desk that is comparing its account with an exchange's, and would deny them. */
const DOUBT_NS_MAX = 10 * NS_PER_SECOND;
const LOOK_NS = NS_PER_SECOND / 20;
/** The least that a purchase may pay above the ask, where the account cannot reserve for the usual worst price. */
const REACH_MIN = 1.002;

interface Held {
  readonly agent: number;
  readonly market: number;
  request: OrderRequest;
}

export interface PurchaseHost {
  readonly reports: AgentReports;
  send(agent: number, market: number, request: OrderRequest): void;
  /** What the agent's equity and leverage allow it to add, in the reporting asset. */
  roomOf(agent: number): Units;
}

/** Orders of agents on bars that add to a position wait here until the market orders that reduce one are done. */
export class HeldPurchases {
  readonly #desk: DeskAgentsDependencies;
  readonly #host: PurchaseHost;
  /** By agent and market. An order keeps its place behind an earlier one in its market. */
  readonly #held = new Map<string, Held[]>();
  /** By agent and order id: the timer at which it is given up, and what is to be done at its end. */
  readonly #sales = new Map<string, { readonly timer: number; readonly onEnd: (() => void) | undefined }>();
  /** By agent and market: where one of those has left. What follows it there may open a position. */
  readonly #selling = new Set<string>();
  #isDue = false;

  constructor(desk: DeskAgentsDependencies, host: PurchaseHost) {
    this.#desk = desk;
    this.#host = host;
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
    if (queue !== undefined) queue.push({ agent, market, request });
    else if ((isPlain(request) || isBehindSale) && !reduces) {
      this.#held.set(`${agent} ${market}`, [{ agent, market, request }]);
      this.#lookSoon();
    } else {
      if (isAtMarket(request)) {
        this.#selling.add(`${agent} ${market}`);
        const leftLots = this.#riskOf(agent).exposure.closable(agent, market, side) - request.qtyLots;
        this.awaitSale(agent, orderId, () => this.#returnIfShort({ agent, market, request }, leftLots));
      }
      this.#send({ agent, market, request });
    }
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

  /** A purchase that is repeated leaves with a limit, which keeps it near the price of its decision. */
  #send({ agent, market, request }: Held): void {
    const { side, attempt } = request;
    const boundTicks = attempt && (attempt.worstTicks ?? request.limitTicks);
    if (boundTicks === undefined) return this.#host.send(agent, market, request);
    const risk = this.#riskOf(agent);
    const ownTicks = request.limitTicks ?? exitTicks(risk, { agent, market, side }) ?? boundTicks;
    const worstTicks = side === Side.buy ? Math.min(ownTicks, boundTicks) : Math.max(ownTicks, boundTicks);
    // Like a market order, it stops short of the desk's own orders.
    const limitTicks = risk.ownPrices[market].clearOf(side, worstTicks);
    this.#host.send(agent, market, { ...request, limitTicks, timeInForce: TimeInForce.IOC });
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
  #lookSoon(waitedNs = 0): void {
    if (this.#isDue || this.#held.size === 0) return;
    this.#isDue = true;
    this.#desk.timers.after(Math.min(waitedNs, LOOK_NS), () => {
      this.#isDue = false;
      if (this.#sales.size > 0) return;
      if (waitedNs < DOUBT_NS_MAX && this.#awaitsAccount()) this.#lookSoon(waitedNs + LOOK_NS);
      else this.#host.reports.serve(() => this.#release());
    });
  }

  /** Never at the cost of an order that closes a position. */
  #awaitsAccount(): boolean {
    let isInDoubt = false;
    for (const { agent, market, request } of [...this.#held.values()].flat()) {
      const { rules, isReconciling, listing, exposure } = this.#riskOf(agent);
      if (exposure.closable(agent, market, request.side) > 0) return false;
      isInDoubt ||= rules[market] !== undefined && isReconciling[listing.markets[market].venue];
    }
    return isInDoubt && !this.#meetsKill();
  }

  /** A purchase that a person's halt covers must be denied while that lasts, or `resume` would let it through. */
  #meetsKill(): boolean {
    const kills = this.#desk.kill.engaged.filter(endsPurchases);
    const isCovered = ({ agent, market }: Held): boolean =>
      kills.some(({ scope }) => this.#riskOf(agent).scopes.of(market, agent).includes(scope));
    const isMet = [...this.#held.values()].flat().some(isCovered);
    if (isMet) this.#desk.record.met("resting-orders");
    return isMet;
  }

  #release(): void {
    const all = [...this.#held].flatMap(([key, queue]) => this.#takeDue(key, queue));
    for (const [agent, orders] of Map.groupBy(all, (held) => held.agent)) {
      const targets = orders.filter(({ request }) => request.isTarget === true && request.reduceOnly !== true);
      if (targets.length > 0) this.#fit(agent, targets);
      for (const { market, request } of orders) {
        if (request.isTarget !== true || request.qtyLots > 0) this.#send({ agent, market, request });
        else this.#host.reports.denied({ ...request, agent, market }, request.orderId, "freeBalance");
      }
    }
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

  /** Cuts a target's purchases to the agent's own means, and then to the account's. */
  #fit(agent: number, orders: readonly Held[]): void {
    const { listing, valuation, references, rules } = this.#riskOf(agent);
    const wanted = orders.map(({ request }) => request.qtyLots);
    let room = this.#host.roomOf(agent);
    for (const { market } of orders)
      room -= valuation.worthOf(listing.markets[market].listed.quoteAsset, unitsForOrder(listing.markets[market])) ?? 0;
    cut(orders, room, ({ market }) => {
      const { listed, terms } = listing.markets[market];
      if (terms !== undefined)
        return valuation.unitsOf(
          listed.quoteAsset,
          openingUnits(terms, references[market].askTicks * listed.tickLotUnits),
        );
      const fee = this.#desk.options.shadow.fees[listing.markets[market].venue].takerMillionths / 1e6;
      return valuation.unitsOfLot(listing.markets[market], references[market].askTicks) * (1 + fee);
    });
    // A short contract takes margin, like a long one.
    const buys = orders.filter(
      ({ request, market }) =>
        (request.side === Side.buy || rules[market]?.kind === "contract") && references[market].askTicks > 0,
    );
    for (const paidAlike of Map.groupBy(buys, ({ market }) => listing.markets[market].listed.quoteAsset).values())
      this.#fitToFunds(agent, paidAlike);
    for (const [at, { request }] of orders.entries())
      if (request.qtyLots < wanted[at]) this.#desk.record.onCut(agent, "freeBalance");
  }

  /** A market order reserves for a price far above the ask. With little to spare, a nearer limit buys more. */
  #fitToFunds(agent: number, orders: readonly Held[]): void {
    const risk = this.#riskOf(agent);
    const { listing, references, funds } = risk;
    const { venue, listed } = listing.markets[orders[0].market];
    let free = funds.free(venue, listed.quoteAsset);
    for (const { number, venue: at, listed: other } of listing.markets) {
      if (risk.rules[number]?.kind !== "contract" || at !== venue || other.quoteAsset !== listed.quoteAsset) continue;
      // The books count a short's proceeds as cash. They are not free, and nor is its margin.
      const shortLots = risk.exposure.closable(risk.scopes.portfolio.row, number, Side.buy);
      free -= 2 * shortLots * references[number].askTicks * other.tickLotUnits;
    }
    if (risk.budget !== undefined)
      free = Math.min(free, Math.max(0, budgetLeft(risk)) / risk.valuation.unitsOf(listed.quoteAsset, 1));
    for (const { market } of orders) free -= unitsForOrder(listing.markets[market]);
    const worstOf = (market: number): number => exitTicks(risk, { agent, market, side: Side.buy }) ?? 0;
    const limitOf = (market: number, reach: number): number =>
      Math.min(worstOf(market), Math.floor(references[market].askTicks * reach));
    const costOf = (market: number, reach: number): Units =>
      unitsTiedForLot(listing.markets[market], limitOf(market, reach));
    const totalAt = (reach: number): Units =>
      orders.reduce((sum, { market, request }) => sum + request.qtyLots * costOf(market, reach), 0);
    if (totalAt(Infinity) <= free) return;
    const reach = Math.max(REACH_MIN, free / totalAt(REACH_MIN));
    cut(orders, free, ({ market }) => costOf(market, reach));
    for (const held of orders.filter(({ request }) => request.side === Side.buy))
      held.request = { ...held.request, limitTicks: limitOf(held.market, reach), timeInForce: TimeInForce.IOC };
  }

  #riskOf(agent: number): RiskDesk {
    return this.#desk.strategies.pathOf(agent).risk.desk;
  }
}

function isPlain({ legs, algorithm, route }: OrderRequest): boolean {
  return (legs ?? algorithm ?? route) === undefined;
}

function isAtMarket(request: OrderRequest): boolean {
  return isPlain(request) && request.limitTicks === undefined;
}

function cut(orders: readonly Held[], room: Units, lotCostOf: (held: Held) => Units): void {
  const lots = cutToFit(
    orders.map((held) => ({ lots: held.request.qtyLots, lotCost: lotCostOf(held) })),
    room,
  );
  for (const [at, held] of orders.entries()) held.request = { ...held.request, qtyLots: lots[at] };
}
