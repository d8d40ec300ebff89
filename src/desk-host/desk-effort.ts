import type { Nanos } from "../core/units.ts";
import type { ActorContext } from "../kernel/actor.ts";

/**
 * How long a desk is busy: for its compute delay with each thing that it deals with. Market data that is only taken in,
 * because more waits behind it, takes no time; delivering it does.
 */
export class DeskEffort {
  readonly #computeDelayNs: Nanos;
  readonly #context: () => ActorContext;
  /** Whether the current event has been charged, including one delivery. */
  #isPaid = false;

  constructor(computeDelayNs: Nanos, context: () => ActorContext) {
    this.#computeDelayNs = computeDelayNs;
    this.#context = context;
  }

  /** Market data has arrived; its cost depends on its deliveries. */
  onMarketData(): void {
    this.#isPaid = false;
  }

  /** Anything else has come, or a timer is due. */
  onEvent(): void {
    this.#context().spend(this.#computeDelayNs);
    this.#isPaid = true;
  }

  /** Market data is delivered to a subscriber. */
  onNotifying(): void {
    if (!this.#isPaid) this.#context().spend(this.#computeDelayNs);
    this.#isPaid = false;
  }
}
