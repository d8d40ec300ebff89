import { assert } from "../../core/assert.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { QuarantineReason } from "../model/fill-outcome.ts";
import type { QuarantinedFill, QuarantineState } from "../model/entries/portfolio-entry.ts";
import type { FinalityEvent } from "../model/venue-port.ts";

/** The maximum of unclaimed fills. More suggest that this is the wrong account. */
export const QUARANTINED_FILLS_MAX = 10_000;

/** Fills that fit no known order. They are real money, so they are kept until they are claimed. */
export class FillQuarantine {
  readonly #fills = new Map<number, QuarantinedFill>();
  #next = 1;

  get count(): number {
    return this.#fills.size;
  }

  get isFull(): boolean {
    return this.#fills.size >= QUARANTINED_FILLS_MAX;
  }

  /** Oldest first. */
  list(): readonly QuarantinedFill[] {
    return [...this.#fills.values()];
  }

  add(fill: VenueFill, reason: QuarantineReason): QuarantinedFill {
    assert(!this.isFull, "a fill is refused, and the desk halted, before the quarantine overflows");
    const quarantined = { number: this.#next++, reason, fill };
    this.#fills.set(quarantined.number, quarantined);
    return quarantined;
  }

  /** Drops a provisional fill that was reverted, or keeps it as a final one. */
  resolve({ kind, fill: { market, clientOrderId, fillId } }: FinalityEvent): void {
    for (const { number, reason, fill } of this.#fills.values()) {
      const isSame = fill.market === market && fill.clientOrderId === clientOrderId && fill.fillId === fillId;
      if (!isSame || fill.isProvisional !== true) continue;
      if (kind === "fillReverted") this.#fills.delete(number);
      else this.#fills.set(number, { number, reason, fill: { ...fill, isProvisional: false } });
    }
  }

  get state(): QuarantineState {
    return { next: this.#next, fills: this.list() };
  }

  restore({ next, fills }: QuarantineState): void {
    this.#next = next;
    this.#fills.clear();
    for (const quarantined of fills) this.#fills.set(quarantined.number, quarantined);
  }

  /** @returns undefined when there is no such fill, or it has been claimed */
  take(number: number): QuarantinedFill | undefined {
    const quarantined = this.#fills.get(number);
    this.#fills.delete(number);
    return quarantined;
  }
}
