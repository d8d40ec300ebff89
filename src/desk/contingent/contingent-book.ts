import type { Lots, Ticks } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import {
  activeLeg,
  copyOf,
  isTriggered,
  restingLeg,
  restingStopOf,
  standsFor,
  sharesOfMerged,
} from "../model/contingent-order.ts";
import type { ContingentOrder, MergedExit } from "../model/contingent-order.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { OrderPlan } from "../model/order-record.ts";
import type { RestingStop } from "../model/venue-port.ts";
import { allCalm, isCalm, isReached, narrow, trailed } from "./leg.ts";
import type { Calm, Touch } from "./leg.ts";

/** A price's effect on a leg: its trigger is reached or moved. */
export interface LegEvent {
  readonly order: ContingentOrder;
  readonly leg: number;
  /** The new trigger price; undefined if the trigger was reached. */
  readonly movedTo: Ticks | undefined;
}

/** The contingent orders of a desk, and at which prices something happens to them. */
export class ContingentBook {
  readonly #orders = new Map<number, ContingentOrder>();
  /** By market, oldest first. */
  readonly #byMarket: readonly Set<ContingentOrder>[];
  /** By agent and market: its exits there. Each order of an agent's looks here, however many others have some. */
  readonly #exits = new Map<number, Set<ContingentOrder>>();
  /** By market; undefined if it must be recomputed. */
  readonly #calm: (Calm | undefined)[];
  /** Orders whose slice is gone. The desk that trades takes their parts back before it removes them. */
  readonly #spent = new Set<ContingentOrder>();
  #next: number;

  /** @param next the number of the first order, from which others are counted down */
  constructor(markets: number, next = -1) {
    this.#next = next;
    this.#byMarket = Array.from({ length: markets }, () => new Set());
    this.#calm = Array.from({ length: markets }, () => undefined);
  }

  get count(): number {
    return this.#orders.size;
  }

  get all(): IterableIterator<ContingentOrder> {
    return this.#orders.values();
  }

  find(number: number): ContingentOrder | undefined {
    return this.#orders.get(number);
  }

  /** Whether any of an agent's triggered exits, with lots left to trade on this side, passes the test. */
  hasStop(agent: number, market: number, side: Side, isMeant: (order: ContingentOrder) => boolean): boolean {
    for (const order of this.exitsOf(agent, market)) {
      if (isTriggered(order) && order.lots > 0 && activeLeg(order).side === side && isMeant(order)) return true;
    }
    return false;
  }

  /** An agent's exit orders in a market. */
  exitsOf(agent: number, market: number): ReadonlySet<ContingentOrder> {
    return this.#exits.get(this.#keyOf(agent, market)) ?? NO_ORDERS;
  }

  /** Takes in an order of its own, and gives it a number. */
  hold(terms: Omit<ContingentOrder, "number" | "active">): ContingentOrder {
    const order: ContingentOrder = { ...terms, number: this.nextNumber(), active: restingLeg(terms.legs) };
    this.add(order);
    return order;
  }

  nextNumber(): number {
    return this.#next--;
  }

  /** Brings the orders that stand for a position's slices up to date. One whose slice is gone stays, without lots. */
  showSlices({ agent, market }: Pick<ContingentOrder, "agent" | "market">, orders: readonly ContingentOrder[]): void {
    const numbers = new Set(orders.map(({ number }) => number));
    for (const order of this.exitsOf(agent, market)) {
      if (order.slice === undefined || numbers.has(order.number)) continue;
      order.lots = 0;
      this.#spent.add(order);
    }
    for (const order of orders) {
      const known = this.#orders.get(order.number);
      if (known === undefined) this.add(order);
      else this.#spent.delete(Object.assign(known, order));
    }
    this.#calm[market] = undefined;
  }

  remove(order: ContingentOrder): void {
    this.#orders.delete(order.number);
    this.#spent.delete(order);
    this.#byMarket[order.market].delete(order);
    const key = this.#keyOf(order.agent, order.market);
    const exits = this.#exits.get(key);
    exits?.delete(order);
    if (exits?.size === 0) this.#exits.delete(key);
    this.#calm[order.market] = undefined;
  }

  /** Another of its legs trades from now on. */
  activate(order: ContingentOrder, leg: number): void {
    order.active = leg;
    this.#calm[order.market] = undefined;
  }

  /** Takes the fill of a part off its order. A slice's lots are its plan's to count. */
  onFilled(plan: OrderPlan, qtyLots: Lots): void {
    if (plan.part?.merged !== undefined) return this.#takeOffMerged(plan.part.merged, qtyLots);
    const whole = plan.part && this.#orders.get(plan.part.number);
    if (plan.stop !== undefined) this.#takeOffAlike(plan, plan.stop, qtyLots - (whole?.lots ?? 0));
    if (whole !== undefined && whole.slice === undefined) whole.lots = Math.max(0, whole.lots - qtyLots);
  }

  #takeOffMerged(merged: readonly MergedExit[], qtyLots: Lots): void {
    const members = merged.flatMap(({ number }) => this.#orders.get(number) ?? []);
    const shares = sharesOfMerged(
      qtyLots,
      members.map(({ lots }) => lots),
    );
    for (const [place, member] of members.entries())
      if (member.slice === undefined) member.lots = Math.max(0, member.lots - shares[place]);
  }

  /** One stop at an exchange stands for all exits with its prices. */
  #takeOffAlike({ agent, market, part }: OrderPlan, stop: RestingStop, lots: Lots): void {
    let leftLots = lots;
    for (const order of this.exitsOf(agent, market)) {
      if (leftLots <= 0 || order.number === part?.number || !standsFor(stop, restingStopOf(order))) continue;
      const takenLots = Math.min(order.lots, leftLots);
      if (order.slice === undefined) order.lots -= takenLots;
      leftLots -= takenLots;
    }
  }

  /** Applies a journal entry. */
  follow(entry: DeskEntry): void {
    for (const order of this.#spent) this.remove(order);
    if (entry.kind === "contingentHeld") {
      this.add(copyOf(entry.order));
      return;
    }
    const order = "number" in entry ? this.#orders.get(entry.number) : undefined;
    if (order === undefined) return;
    if (entry.kind === "contingentTriggered") this.activate(order, entry.leg);
    else if (entry.kind === "contingentTrailed") order.legs[entry.leg].triggerTicks = entry.triggerTicks;
    else if (entry.kind === "contingentGrown") order.lots += entry.lots;
    else if (entry.kind === "contingentEnded") this.remove(order);
  }

  /** Checks a market's orders against its best prices. Most quotes trigger nothing and cost four comparisons. */
  look(market: number, touch: Touch): readonly LegEvent[] {
    const calm = this.#calm[market];
    if (calm !== undefined && isCalm(calm, touch)) return NOTHING;
    const events: LegEvent[] = [];
    const next = allCalm();
    for (const order of this.#byMarket[market]) {
      if (isTriggered(order) || this.#spent.has(order)) continue;
      for (const [place, leg] of order.legs.entries()) {
        if (isReached(leg, touch)) {
          events.push({ order, leg: place, movedTo: undefined });
          // The first of its legs that is reached is the one that trades.
          break;
        }
        const movedTo = trailed(leg, touch);
        if (movedTo !== undefined) events.push({ order, leg: place, movedTo });
        narrow(next, leg);
      }
    }
    this.#calm[market] = events.length === 0 ? next : undefined;
    return events;
  }

  /** The legs that a trade triggers. Trailing stops move with quotes only. */
  triggeredBy(market: number, priceTicks: Ticks): readonly LegEvent[] {
    const calm = this.#calm[market];
    if (calm !== undefined && priceTicks > calm.bidAbove && priceTicks < calm.askBelow) return NOTHING;
    return this.look(market, { bidTicks: priceTicks, askTicks: priceTicks }).filter(
      ({ movedTo }) => movedTo === undefined,
    );
  }

  add(order: ContingentOrder): void {
    this.#next = Math.min(this.#next, order.number - 1);
    this.#orders.set(order.number, order);
    this.#byMarket[order.market].add(order);
    this.#calm[order.market] = undefined;
    if (!order.isExit) return;
    const key = this.#keyOf(order.agent, order.market);
    const exits = this.#exits.get(key) ?? new Set();
    this.#exits.set(key, exits.add(order));
  }

  #keyOf(agent: number, market: number): number {
    return agent * this.#byMarket.length + market;
  }
}

const NOTHING: readonly LegEvent[] = [];
const NO_ORDERS: ReadonlySet<ContingentOrder> = new Set();
