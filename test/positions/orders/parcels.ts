import type { OrderLife } from "./order-life.ts";
import { ticksIn } from "./order-steps.ts";

/** What is left of one entry's lots. The judge does not say which entry an order of the strategy's closes, so it has bounds. */
export interface Parcel {
  readonly entry: OrderLife;
  readonly stopTicks: number;
  readonly profitTicks: number | undefined;
  leastLots: number;
  mostLots: number;
}

const FIXED_EXITS: ReadonlySet<string> = new Set(["stopPrice", "stopTicks", "profitPrice", "profitTicks"]);

/** The position, by the stops that its entries have brought. Exits that move or are shared are left to the judge of positions. */
export class Parcels {
  /** Undefined from the first lots without a stop at a price of their own, until the position ends. */
  all: Parcel[] | undefined = [];
  /** Those that have left since the position began. */
  gone: Parcel[] = [];
  #sign = 0;
  /** The orders whose exits `setExits` may have changed. */
  readonly #changed = new Set<OrderLife>();
  #mayHaveTargets = false;

  /** The most lots that take-profits may have on offer. */
  get targetLots(): number {
    if (this.all === undefined) return this.#mayHaveTargets ? Infinity : 0;
    return this.all.reduce((sum, parcel) => sum + (parcel.profitTicks === undefined ? 0 : parcel.mostLots), 0);
  }

  /** Whether an order may have exits that it was not sent with. */
  hasOtherExits(life: OrderLife): boolean {
    return this.#changed.has(life);
  }

  onExitsChanged(working: readonly OrderLife[]): void {
    for (const life of working) this.#changed.add(life);
    this.all = undefined;
    this.#mayHaveTargets = true;
  }

  /** @param life undefined for the fill of an exit */
  onFill(life: OrderLife | undefined, { lotsBefore, lotsAfter }: Record<"lotsBefore" | "lotsAfter", number>): void {
    const isNewPosition = lotsBefore * lotsAfter <= 0;
    const addedLots = Math.abs(lotsAfter) - (isNewPosition ? 0 : Math.abs(lotsBefore));
    if (isNewPosition) this.#begin(Math.sign(lotsAfter));
    if (life === undefined) return;
    if (addedLots > 0) return this.#add(life, addedLots);
    for (const parcel of this.all ?? []) parcel.leastLots = Math.max(0, parcel.leastLots + addedLots);
  }

  /**
   * The parcels that the market has left. One whose exit it has reached and left again may or may not be gone.
   * @param bids since things were last calm, the present one last
   */
  after(bids: readonly number[]): Parcel[] | undefined {
    const present = bids[bids.length - 1];
    return this.all
      ?.filter((parcel) => !this.#leavesAt(parcel, present))
      .map((parcel) => (bids.some((bid) => this.#leavesAt(parcel, bid)) ? { ...parcel, leastLots: 0 } : parcel));
  }

  /** @param bids since things were last calm */
  hasReachedStop(bids: readonly number[]): boolean {
    return this.all?.some((parcel) => bids.some((bid) => this.#isStoppedAt(parcel, bid))) ?? false;
  }

  settle(heldLots: number, bids: readonly number[]): void {
    this.gone.push(...(this.all?.filter((parcel) => this.#leavesAt(parcel, bids[bids.length - 1])) ?? []));
    this.all = this.after(bids);
    if (heldLots === 0) this.#begin(0);
  }

  #begin(sign: number): void {
    this.#sign = sign;
    this.all = [];
    this.gone = [];
    this.#mayHaveTargets = false;
  }

  #add(entry: OrderLife, lots: number): void {
    const { exits = {} } = entry.order;
    const stopTicks = ticksIn(exits.stopPrice, exits.stopTicks);
    const profitTicks = ticksIn(exits.profitPrice, exits.profitTicks);
    const isFixed = Object.keys(exits).every((field) => FIXED_EXITS.has(field)) && !this.#changed.has(entry);
    // An addition without exits takes along those that the position had when it was sent.
    this.#mayHaveTargets ||= profitTicks !== undefined || !isFixed || entry.order.exits === undefined;
    if (stopTicks === undefined || !isFixed) this.all = undefined;
    else this.all?.push({ entry, stopTicks, profitTicks, leastLots: lots, mostLots: lots });
  }

  #isStoppedAt({ stopTicks }: Parcel, bidTicks: number): boolean {
    return this.#sign * (bidTicks - stopTicks) <= 0;
  }

  #leavesAt(parcel: Parcel, bidTicks: number): boolean {
    const { profitTicks } = parcel;
    const hasGained = profitTicks !== undefined && this.#sign * (bidTicks - profitTicks) >= 0;
    return hasGained || this.#isStoppedAt(parcel, bidTicks);
  }
}
