import type { Nanos } from "../../core/units.ts";

/** Slots per window: the window's edge is exact to a 64th of its length. */
const SLOTS = 64;

/** The sum of what came within a window of time that moves along. O(1) amortised, in constant memory. */
export class RollingSum {
  readonly #slotNs: Nanos;
  readonly #sums = new Float64Array(SLOTS);
  #slot = -Infinity;
  #total = 0;

  constructor(windowNs: Nanos) {
    this.#slotNs = windowNs / SLOTS;
  }

  add(nowNs: Nanos, amount: number): void {
    this.#moveTo(nowNs);
    this.#sums[this.#slot % SLOTS] += amount;
    this.#total += amount;
  }

  total(nowNs: Nanos): number {
    this.#moveTo(nowNs);
    return this.#total;
  }

  clear(): void {
    this.#sums.fill(0);
    this.#total = 0;
  }

  #moveTo(nowNs: Nanos): void {
    const slot = Math.floor(nowNs / this.#slotNs);
    if (slot <= this.#slot) return;
    if (slot - this.#slot >= SLOTS) this.clear();
    else {
      for (let gone = this.#slot + 1; gone <= slot; gone++) {
        this.#total -= this.#sums[gone % SLOTS];
        this.#sums[gone % SLOTS] = 0;
      }
    }
    this.#slot = slot;
  }
}
