import type { Lots, Ticks } from "../../core/units.ts";
import type { SideName } from "../../model/side.ts";
import type { Market } from "../market.ts";
import type { Agent } from "../port.ts";

interface OpenOrder {
  readonly orderId: number;
  readonly level: number;
  readonly priceTicks: Ticks;
  leavesLots: Lots;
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

  /** Sends the planned orders that are missing, as far as the position stays within its limit if all orders trade. */
  place(agent: Agent, limits: { readonly levels: number; readonly inventoryLotsMax: Lots }): void {
    const market = this.#market;
    const room = limits.inventoryLotsMax - this.sign * agent.position(market);
    for (let level = limits.levels; level < this.#levels.length; level++) this.cancel(agent, level);
    for (let level = 0; level < limits.levels; level++) {
      if (this.#levels[level] !== undefined) continue;
      // Half of the room stays free for the next change of the inner levels.
      const qtyLots = Math.min(this.#wantedLots[level], Math.floor((room - this.#openLots) / 2));
      if (qtyLots < market.instrument.qtyLotsMin) return;
      const priceTicks = this.#wantedTicks[level];
      const orderId = agent.submit(market, { side: this.#side, priceTicks, qtyLots });
      const order = { orderId, level, priceTicks, leavesLots: qtyLots };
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

  cancel(agent: Agent, level: number): void {
    const order = this.#levels[level];
    if (order !== undefined) agent.cancel(this.#market, order.orderId);
    this.#levels[level] = undefined;
  }
}
