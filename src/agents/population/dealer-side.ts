import type { Lots, Ticks } from "../../core/units.ts";
import type { SideName } from "../../model/side.ts";
import type { Market } from "../market.ts";
import type { Agent } from "../port.ts";

interface OpenOrder {
  readonly orderId: number;
  readonly level: number;
  /** As it was sent, fills included. */
  readonly qtyLots: Lots;
  priceTicks: Ticks;
  leavesLots: Lots;
  /** Whether `place` is to move it to its planned price. */
  isBehind: boolean;
}

/** A dealer's bids or asks: one order for each level, and the canceled ones that may still trade. */
export class DealerSide {
  /** 1 for bids, -1 for asks. */
  readonly sign: number;
  readonly #market: Market;
  readonly #side: SideName;
  readonly #levels: (OpenOrder | undefined)[] = [];
  readonly #open = new Map<number, OpenOrder>();
  readonly #wantedTicks: Ticks[] = [];
  readonly #wantedLots: Lots[] = [];
  #openLots = 0;

  constructor(market: Market, side: SideName) {
    this.sign = side === "buy" ? 1 : -1;
    this.#market = market;
    this.#side = side;
  }

  /** Plans a level's order. @returns by how many ticks the present one is off, 0 if there is none */
  plan(level: number, priceTicks: Ticks, qtyLots: Lots): Ticks {
    this.#wantedTicks[level] = priceTicks;
    this.#wantedLots[level] = qtyLots;
    return Math.abs((this.#levels[level]?.priceTicks ?? priceTicks) - priceTicks);
  }

  /**
   * Takes a level's order to its planned price: at once if that is further from the other side, else in `place`. An order
   * of another size than planned is canceled instead.
   */
  amend(agent: Agent, level: number): void {
    const order = this.#levels[level];
    if (order?.leavesLots !== this.#wantedLots[level]) this.cancel(agent, level);
    else if (this.sign * (this.#wantedTicks[level] - order.priceTicks) < 0) this.#move(agent, order);
    else order.isBehind = true;
  }

  /** Sends the planned orders that are missing, as far as the position stays within its limit if all orders trade. */
  place(agent: Agent, limits: { readonly levels: number; readonly inventoryLotsMax: Lots }): void {
    const market = this.#market;
    const room = limits.inventoryLotsMax - this.sign * agent.position(market);
    for (let level = limits.levels; level < this.#levels.length; level++) this.cancel(agent, level);
    for (let level = 0; level < this.#levels.length; level++) {
      const order = this.#levels[level];
      if (order?.isBehind === true) this.#move(agent, order);
    }
    for (let level = 0; level < limits.levels; level++) {
      if (this.#levels[level] !== undefined) continue;
      // Half of the room stays free for the next change of the inner levels.
      const qtyLots = Math.min(this.#wantedLots[level], Math.floor((room - this.#openLots) / 2));
      if (qtyLots < market.instrument.qtyLotsMin) return;
      const priceTicks = this.#wantedTicks[level];
      const orderId = agent.submit(market, { side: this.#side, priceTicks, qtyLots });
      const order = { orderId, level, qtyLots, priceTicks, leavesLots: qtyLots, isBehind: false };
      this.#levels[level] = order;
      this.#open.set(orderId, order);
      this.#openLots += qtyLots;
    }
  }

  /** Notes what the venue says is left of an order. */
  update(orderId: number, leavesLots: Lots): void {
    const order = this.#open.get(orderId);
    if (order === undefined) return;
    this.#openLots -= order.leavesLots - leavesLots;
    order.leavesLots = leavesLots;
    if (leavesLots > 0) return;
    this.#open.delete(orderId);
    if (this.#levels[order.level] === order) this.#levels[order.level] = undefined;
  }

  /** Cancels an order that the venue has refused to move, and which so stands at a price of the past. */
  withdraw(agent: Agent, orderId: number): void {
    const level = this.#levels.findIndex((order) => order?.orderId === orderId);
    if (level >= 0) this.cancel(agent, level);
  }

  cancel(agent: Agent, level: number): void {
    const order = this.#levels[level];
    if (order !== undefined) agent.cancel(this.#market, order.orderId);
    this.#levels[level] = undefined;
  }

  #move(agent: Agent, order: OpenOrder): void {
    order.priceTicks = this.#wantedTicks[order.level];
    order.isBehind = false;
    agent.replace(this.#market, order.orderId, { priceTicks: order.priceTicks, qtyLots: order.qtyLots });
  }
}
