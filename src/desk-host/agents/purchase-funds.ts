import type { OrderRequest } from "../../agents/hosted-agent.ts";
import { type Caps, type Means, type Purchase, type Turn, allot } from "../../agents/strategy/allotment.ts";
import { cutToFit } from "../../agents/strategy/targets.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import { openingUnits } from "../../desk/model/instrument-terms.ts";
import {
  buyingPowerAt,
  investedAt,
  isDivided,
  leverageAt,
  ownBudgetOf,
  type Place,
  tiedByOrders,
  worthAt,
} from "../../desk/risk/budget.ts";
import { exitTicks } from "../../desk/risk/exit-price.ts";
import { unitsForOrder, unitsTiedForLot } from "../../desk/risk/given.ts";
import { type Budget, type RiskDesk, leastLotsAt, sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { Side } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";

/** The least that a purchase may pay above the ask, where the account cannot reserve for the usual worst price. */
const REACH_MIN = 1.002;

export interface Held {
  readonly agent: number;
  readonly market: number;
  readonly request: OrderRequest;
}

/** A held order, and what it may have. */
export interface Funded extends Held {
  /** What it would add to a position as soon as it is sent. */
  readonly wantedLots: Lots;
  /** Whether it shares the cash with others of its kind, instead of taking it in turn. */
  readonly isShared: boolean;
  lots: Lots;
  lacksCash: boolean;
  /** Set if the funds cover only a worst price that is nearer than usual. */
  nearTicks?: Ticks;
}

export interface FundsHost {
  /** What the equity and leverage of the agent, or of its strategy, allow, in the reporting asset. */
  meansOf(agent: number): Means;
  isOfTarget(agent: number, orderId: number): boolean;
}

/** Cuts purchases to their strategy's means, as a backtest does, and then to what the account can reserve. */
export class PurchaseFunds {
  readonly #desk: DeskAgentsDependencies;
  readonly #host: FundsHost;

  constructor(desk: DeskAgentsDependencies, host: FundsHost) {
    this.#desk = desk;
    this.#host = host;
  }

  /** @param orders in their turn, of agents that have the same money */
  allot(orders: readonly (Held & Turn)[]): Funded[] {
    const risk = this.#riskOf(orders[0].agent);
    const own = ownBudgetOf(risk, orders[0].agent);
    if (own === undefined || !isDivided(risk)) return this.#allotOf(this.#host.meansOf(orders[0].agent), orders);
    const funded: Funded[] = [];
    for (const there of Map.groupBy(orders, (held) => this.#partOf(held)).values()) {
      const means = this.#meansAt(this.#placeOf(there[0]), own);
      for (const [at, order] of this.#allotOf(means, there).entries()) funded[orders.indexOf(there[at])] = order;
    }
    return funded;
  }

  #meansAt(place: Place, own: Budget): Means {
    const risk = this.#riskOf(place.agent);
    const stated = this.#desk.options.ownBudgets?.statedLeverages?.[place.agent] ?? 1;
    const buyingPower = Math.min(stated, leverageAt(risk, place)) * Math.max(0, worthAt(own, place.venue));
    return { buyingPower, cash: buyingPower - investedAt(risk, place) };
  }

  #placeOf({ agent, market }: Pick<Held, "agent" | "market">): Place {
    return { agent, venue: this.#desk.options.listing.markets[market].venue };
  }

  /** The venue whose part of a divided budget pays. */
  #partOf(held: Pick<Held, "agent" | "market">): number | undefined {
    return isDivided(this.#riskOf(held.agent)) ? this.#placeOf(held).venue : undefined;
  }

  /** Groups the orders that draw on the same money. */
  #paidAlike(orders: readonly Funded[]): Funded[][] {
    const { markets } = this.#desk.options.listing;
    const groups = Map.groupBy(orders, (held) => `${markets[held.market].listed.quoteAsset} ${this.#partOf(held)}`);
    return [...groups.values()];
  }

  #allotOf({ cash, buyingPower }: Means, orders: readonly (Held & Turn)[]): Funded[] {
    const purchases = orders.map((held) => this.#purchaseOf(held));
    const means = { cash: cash - this.#tiedElsewhere(orders), buyingPower };
    const allotments = allot<Held & Purchase>(purchases, means, this.#caps);
    return purchases.map(({ agent, market, request, lots: wantedLots, isOfTarget }, at) => {
      const { lots, lacksCash } = allotments[at];
      return { agent, market, request, wantedLots, isShared: isOfTarget, lots, lacksCash };
    });
  }

  /** Whether the funds or a budget fall short of what these orders would reserve now. */
  lackReserves(orders: readonly Funded[]): boolean {
    return this.#paidAlike(orders).some((alike) => {
      const paid = alike.filter((order) => this.#isPaid(order));
      const lacksFunds = paid.length > 0 && this.#reserveOf(paid) > this.#freeFunds(paid[0]);
      return lacksFunds || this.#reserveOf(alike) > this.#freeBudget(alike[0]);
    });
  }

  /** Whether a limit or the funds would deny or cut one of these orders, if they were all sent now as they are wanted. */
  areCramped(funded: readonly Funded[]): boolean {
    const orders = funded.flatMap((order) => (order.wantedLots > 0 ? { ...order, lots: order.wantedLots } : []));
    if (this.lackReserves(orders)) return true;
    const undoings: (() => void)[] = [];
    const isMet = orders.some((order) => {
      if (this.#caps.allowedLots(order) < order.lots) return true;
      undoings.push(this.#caps.suppose(order, order.lots));
      return false;
    });
    for (const undo of undoings) undo();
    return isMet;
  }

  #reserveOf(orders: readonly Funded[]): Units {
    return orders.reduce((sum, order) => {
      const priceTicks = order.request.limitTicks ?? this.#highestTicks(order);
      return sum + order.lots * unitsTiedForLot(this.#riskOf(order.agent).listing.markets[order.market], priceTicks);
    }, 0);
  }

  /** The price for which an order at the market reserves; 0 without an ask. */
  #highestTicks({ agent, market, request }: Held): Ticks {
    const boundTicks = request.side === Side.buy ? request.boundTicks : undefined;
    return exitTicks(this.#riskOf(agent), { agent, market, side: Side.buy, boundTicks }) ?? 0;
  }

  /** Cuts orders that leave together. Those that the risk stage is to cut stay as they are. */
  fitToAccount(orders: readonly Funded[]): void {
    const paid = orders.filter((order) => isFitted(order) && order.lots > 0 && this.#isPaid(order));
    for (const paidAlike of this.#paidAlike(paid)) this.#fitToFunds(paidAlike);
  }

  readonly #caps: Caps<Held & Pick<Purchase, "lots">> = {
    allowedLots: ({ agent, market, request, lots }) => {
      if (request.side === Side.sell && sellsOwnCoinsOnly(this.#riskOf(agent), market)) return 0;
      return this.#desk.intents.lotsWithinCaps(agent, market, { ...request, qtyLots: lots }, request.signal);
    },
    suppose: ({ agent, market, request: { side } }, lots) => {
      const { exposure } = this.#riskOf(agent);
      exposure.reserve(agent, market, side, lots);
      return () => exposure.release(agent, market, side, lots);
    },
  };

  /** What a strategy's resting orders in other markets take of its own budget. Those in these markets count in the risk stage. */
  #tiedElsewhere(orders: readonly Held[]): Units {
    const [{ agent: first }] = orders;
    const risk = this.#riskOf(first);
    const own = ownBudgetOf(risk, first);
    if (own === undefined) return 0;
    const markets = new Set(orders.map(({ market }) => market));
    const part = this.#partOf(orders[0]);
    return tiedByOrders(
      risk,
      (agent, market) =>
        ownBudgetOf(risk, agent) === own && !markets.has(market) && this.#partOf({ agent, market }) === part,
    );
  }

  #purchaseOf(held: Held & Turn): Held & Purchase {
    const { agent, market, request } = held;
    const { size, side, orderId } = request;
    const risk = this.#riskOf(agent);
    const mayClose = !isFitted(held) && risk.exposure.closable(agent, market, side) > 0;
    const adds = isPlain(request) && request.reduceOnly !== true && !mayClose;
    const wantedLots = size === undefined ? request.qtyLots : this.#desk.intents.lotsOf(size, agent, market, request);
    const priceTicks = this.#priceOf(held);
    return {
      ...held,
      side,
      lots: adds && wantedLots > 0 ? wantedLots : 0,
      leastLots: priceTicks > 0 ? leastLotsAt(risk, market, priceTicks) : 1,
      lotCost: this.#lotCost(held, { leverage: leverageAt(risk, this.#placeOf(held)) }),
      orderCost: this.#orderCost(held),
      isOfTarget: this.#host.isOfTarget(agent, orderId),
    };
  }

  #priceOf({ agent, market, request: { side, limitTicks } }: Held): Ticks {
    const { askTicks } = this.#riskOf(agent).references[market];
    if (limitTicks === undefined) return askTicks;
    return side === Side.buy ? Math.min(limitTicks, askTicks) : Math.max(limitTicks, askTicks);
  }

  /** A fee lowers the equity, and so takes as much more buying power as the leverage lends. */
  #lotCost(held: Held, { leverage }: { readonly leverage: number }): Units {
    const { listing, valuation } = this.#riskOf(held.agent);
    const market = listing.markets[held.market];
    const { listed, terms, venue } = market;
    const priceTicks = this.#priceOf(held);
    if (terms !== undefined)
      return valuation.unitsOf(listed.quoteAsset, openingUnits(terms, priceTicks * listed.tickLotUnits));
    const fee = this.#desk.options.shadow.fees[venue].takerMillionths / 1e6;
    return valuation.unitsOfLot(market, priceTicks) * (1 + fee * leverage);
  }

  #orderCost({ agent, market }: Held): Units {
    const { listing, valuation } = this.#riskOf(agent);
    return valuation.worthOf(listing.markets[market].listed.quoteAsset, unitsForOrder(listing.markets[market])) ?? 0;
  }

  /** A short contract takes margin, like a long one. */
  #isPaid({ agent, market, request }: Held): boolean {
    const { rules, references } = this.#riskOf(agent);
    return (request.side === Side.buy || rules[market]?.kind === "contract") && references[market].askTicks > 0;
  }

  /** In the market's quote asset, like `#freeBudget`. */
  #freeFunds({ agent, market }: Held): Units {
    const { listing, references, funds, rules, exposure, scopes } = this.#riskOf(agent);
    const { venue, listed } = listing.markets[market];
    let free = funds.free(venue, listed.quoteAsset);
    for (const { number, venue: at, listed: other } of listing.markets) {
      if (rules[number]?.kind !== "contract" || at !== venue || other.quoteAsset !== listed.quoteAsset) continue;
      // The books count a short's proceeds as cash. They are not free, and nor is its margin.
      const shortLots = exposure.closable(scopes.portfolio.row, number, Side.buy);
      free -= 2 * shortLots * references[number].askTicks * other.tickLotUnits;
    }
    return free;
  }

  #freeBudget({ agent, market }: Held): Units {
    const risk = this.#riskOf(agent);
    const power = buyingPowerAt(risk, this.#placeOf({ agent, market }));
    if (power === Infinity) return Infinity;
    return Math.max(0, power) / risk.valuation.unitsOf(risk.listing.markets[market].listed.quoteAsset, 1);
  }

  /** A market order reserves for a price far above the ask. With little to spare, a nearer limit buys more. */
  #fitToFunds(orders: readonly Funded[]): void {
    const [first] = orders;
    const risk = this.#riskOf(first.agent);
    const { listing, references } = risk;
    let free = Math.min(this.#freeFunds(first), this.#freeBudget(first));
    for (const { market } of orders) free -= unitsForOrder(listing.markets[market]);
    const limitOf = (held: Held, reach: number): Ticks =>
      Math.min(this.#highestTicks(held), Math.floor(references[held.market].askTicks * reach));
    const costOf = (held: Held, reach: number): Units =>
      unitsTiedForLot(listing.markets[held.market], limitOf(held, reach));
    const totalAt = (reach: number): Units => orders.reduce((sum, order) => sum + order.lots * costOf(order, reach), 0);
    if (totalAt(Infinity) <= free) return;
    const reach = Math.max(REACH_MIN, free / totalAt(REACH_MIN));
    cut(orders, free, (held) => costOf(held, reach));
    for (const order of orders) if (order.request.side === Side.buy) order.nearTicks = limitOf(order, reach);
  }

  #riskOf(agent: number): RiskDesk {
    return this.#desk.strategies.pathOf(agent).risk.desk;
  }
}

export function isPlain({ legs, algorithm, route }: OrderRequest): boolean {
  return (legs ?? algorithm ?? route) === undefined;
}

/** Whether it is a market order of `buy`, `sell` or `target` that adds. Only those are cut before they reach the risk stage. */
export function isFitted({ request }: Held): boolean {
  return request.isTarget === true && request.reduceOnly !== true;
}

function cut(orders: readonly Funded[], room: Units, lotCostOf: (held: Held) => Units): void {
  const purchases = orders.map((order) => ({ lots: order.lots, lotCost: lotCostOf(order) }));
  for (const [at, lots] of cutToFit(purchases, room).entries()) {
    orders[at].lacksCash ||= lots < orders[at].lots;
    orders[at].lots = lots;
  }
}
