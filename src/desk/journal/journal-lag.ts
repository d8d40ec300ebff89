import type { Nanos } from "../../core/units.ts";

/** How far the disk is behind what a desk has written. It times one entry after the other, so that writing costs no more. */
export class JournalLag {
  #written = 0;
  #durable = 0;
  /** The entry that is being timed: it is done when it is durable. */
  #timed = 0;
  #timedSinceNs: Nanos = 0;
  #lastNs: Nanos = 0;

  /** Entries that are written and not yet durable. */
  get waiting(): number {
    return this.#written - this.#durable;
  }

  /** How long an entry took until the desk knew it to be durable; where one still waits, at least so long. */
  lagNs(nowNs: Nanos): Nanos {
    return this.#timed > this.#durable ? Math.max(this.#lastNs, nowNs - this.#timedSinceNs) : this.#lastNs;
  }

  /** Entries are written one by one. The first may have any number: those before it are an earlier epoch's. */
  onWritten(entry: number, nowNs: Nanos): void {
    if (this.#written === 0) this.#durable = Math.max(this.#durable, entry - 1);
    this.#written = entry;
    // It was durable at once.
    if (entry <= this.#durable) this.#lastNs = 0;
    if (entry <= this.#durable || this.#timed > this.#durable) return;
    this.#timed = entry;
    this.#timedSinceNs = nowNs;
  }

  onDurable(entry: number, nowNs: Nanos): void {
    if (entry <= this.#durable) return;
    if (this.#timed > this.#durable && entry >= this.#timed) this.#lastNs = nowNs - this.#timedSinceNs;
    this.#durable = entry;
  }
}
