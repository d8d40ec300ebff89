import { NS_PER_SECOND, type Nanos } from "../../../core/units.ts";

/** A fill may be reported this late, and still find its mid. */
const KEPT_NS = 10 * NS_PER_SECOND;
const KEPT_MAX = 16_384;
const SPARE_CHANGES = 32;

/** The last changes of a market's mid, in half ticks. 0 stands for no mid. */
export class RecentMids {
  readonly #timesNs: Nanos[] = [];
  readonly #halfTicks: number[] = [];
  #count = 0;
  #forgetsAt = SPARE_CHANGES;

  add(timeNs: Nanos, halfTicks: number): void {
    if (this.#count >= this.#forgetsAt) this.#forgetBefore(timeNs - KEPT_NS);
    this.#timesNs[this.#count] = timeNs;
    this.#halfTicks[this.#count] = halfTicks;
    this.#count++;
  }

  /** 0 if there was none, or if it is forgotten. */
  before(timeNs: Nanos): number {
    const at = this.#lastBefore(timeNs);
    return at < 0 ? 0 : this.#halfTicks[at];
  }

  #lastBefore(timeNs: Nanos): number {
    let at = this.#count - 1;
    while (at >= 0 && this.#timesNs[at] >= timeNs) at--;
    return at;
  }

  #forgetBefore(timeNs: Nanos): void {
    const first = Math.max(0, this.#lastBefore(timeNs), this.#count - KEPT_MAX);
    this.#count -= first;
    for (let at = 0; at < this.#count; at++) {
      this.#timesNs[at] = this.#timesNs[first + at];
      this.#halfTicks[at] = this.#halfTicks[first + at];
    }
    this.#forgetsAt = 2 * this.#count + SPARE_CHANGES;
  }
}
