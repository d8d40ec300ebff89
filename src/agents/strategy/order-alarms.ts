import type { StrategyOrders } from "./strategy-orders.ts";
import type { StrategyStore } from "./strategy-port.ts";

const WAKE_EVERY_MS = 250;

/** On a desk, wakes a strategy's orders between its handlers: those for a close in time, those that wait often, and all after a kill. */
export class OrderAlarms {
  readonly #orders: StrategyOrders;
  readonly #wake: () => void;
  #isWakeDue = false;
  #hearsKills = false;
  /** When the timer for the next held order fires. */
  #heldDueMs = Infinity;

  constructor(orders: StrategyOrders, wake: () => void) {
    this.#orders = orders;
    this.#wake = wake;
  }

  /** Sets the timers that are missing. */
  set(store: StrategyStore, nowMs: number): void {
    if (!this.#hearsKills) store.onKill(() => void (this.#orders.isPending && this.#wake()));
    this.#hearsKills = true;
    const dueMs = this.#orders.heldDueMs;
    if (dueMs < this.#heldDueMs) {
      this.#heldDueMs = dueMs;
      store.after(Math.max(0, dueMs - nowMs), () => {
        if (this.#heldDueMs === dueMs) this.#heldDueMs = Infinity;
        this.#wake();
      });
    }
    if (this.#isWakeDue || !this.#orders.isWaiting) return;
    this.#isWakeDue = true;
    store.after(WAKE_EVERY_MS, () => {
      this.#isWakeDue = false;
      this.#wake();
    });
  }
}
