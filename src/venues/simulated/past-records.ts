// These hold numbers, not objects: those would be more than half of what a long run's garbage collector has to visit.
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";

/** Orders that are done, and fills, that a venue remembers of an account: the latest. */
export const DONE_ORDERS_MAX = 100_000;
export const FILLS_MAX = 100_000;

export interface DoneOrder {
  readonly filledLots: Lots;
  readonly revision: number;
  readonly endedNs: Nanos;
}

const ORDER_NUMBERS = 4;

export class DoneOrders {
  /** A ring: for each order its key, then its fields. */
  readonly #numbers: number[] = [];
  readonly #places = new Map<number, number>();
  #next = 0;

  add(key: number, { filledLots, revision }: Omit<DoneOrder, "endedNs">, endedNs: Nanos): void {
    const numbers = this.#numbers;
    const at = this.#next;
    this.#next = (at + ORDER_NUMBERS) % (DONE_ORDERS_MAX * ORDER_NUMBERS);
    // The key of the oldest order may have been used again since.
    if (at < numbers.length && this.#places.get(numbers[at]) === at) this.#places.delete(numbers[at]);
    this.#places.set(key, at);
    numbers[at] = key;
    numbers[at + 1] = filledLots;
    numbers[at + 2] = revision;
    numbers[at + 3] = endedNs;
  }

  get(key: number): DoneOrder | undefined {
    const at = this.#places.get(key);
    if (at === undefined) return undefined;
    return { filledLots: this.#numbers[at + 1], revision: this.#numbers[at + 2], endedNs: this.#numbers[at + 3] };
  }
}

export interface RememberedFill {
  readonly instrument: number;
  readonly orderId: number;
  readonly side: Side;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  readonly isMaker: boolean;
  readonly tradeId: number;
  readonly feeUnits: Units;
  readonly timeNs: Nanos;
}

const FILL_NUMBERS = 9;

export class PastFills {
  readonly #numbers: number[] = [];

  add({ timeNs, instrument, orderId, side, priceTicks, qtyLots, isMaker, tradeId, feeUnits }: RememberedFill): void {
    const numbers = this.#numbers;
    numbers.push(timeNs, instrument, orderId, side, priceTicks, qtyLots, isMaker ? 1 : 0, tradeId, feeUnits);
    if (numbers.length > FILLS_MAX * FILL_NUMBERS) numbers.splice(0, (FILLS_MAX / 2) * FILL_NUMBERS);
  }

  /** Oldest first, including those at `timeNs`. */
  since(timeNs: Nanos): RememberedFill[] {
    const numbers = this.#numbers;
    const fills: RememberedFill[] = [];
    for (let at = numbers.length - FILL_NUMBERS; at >= 0 && numbers[at] >= timeNs; at -= FILL_NUMBERS)
      fills.push({
        timeNs: numbers[at],
        instrument: numbers[at + 1],
        orderId: numbers[at + 2],
        side: numbers[at + 3] as Side,
        priceTicks: numbers[at + 4],
        qtyLots: numbers[at + 5],
        isMaker: numbers[at + 6] === 1,
        tradeId: numbers[at + 7],
        feeUnits: numbers[at + 8],
      });
    return fills.reverse();
  }
}
