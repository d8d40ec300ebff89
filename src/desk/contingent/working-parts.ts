import type { OrderRecord } from "../model/order-record.ts";

const NONE: ReadonlySet<OrderRecord> = new Set();

/** What contingent orders have at their venues, by their numbers. */
export class WorkingParts {
  readonly #parts = new Map<number, Set<OrderRecord>>();

  of(number: number): ReadonlySet<OrderRecord> {
    return this.#parts.get(number) ?? NONE;
  }

  has(number: number): boolean {
    return this.#parts.has(number);
  }

  add(number: number, part: OrderRecord): void {
    this.#parts.set(number, (this.#parts.get(number) ?? new Set<OrderRecord>()).add(part));
  }

  delete(number: number, part: OrderRecord): void {
    const parts = this.#parts.get(number);
    parts?.delete(part);
    if (parts?.size === 0) this.#parts.delete(number);
  }
}
