import type { Execution } from "../execution/execution.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { ContingentBook } from "./contingent-book.ts";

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

  /** Takes in the parts of an earlier epoch, and cancels those whose order it had ended. */
  takeOver(execution: Execution, book: ContingentBook): void {
    for (const record of execution.orders.working) {
      const { part, number } = record.plan;
      if (part === undefined) continue;
      if (book.find(part.number) === undefined) execution.cancel(number);
      else this.add(part.number, record);
    }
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
