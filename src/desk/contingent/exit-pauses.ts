import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Nanos } from "../../core/units.ts";
import { isStopped } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";

/** Initial and maximum delay before an exit is retried; the delay doubles each time. */
const PAUSE_NS: Nanos = 100 * NS_PER_MILLISECOND;
const PAUSE_NS_MAX: Nanos = 10 * NS_PER_SECOND;
/** For a stop at a real exchange, and for a close. There a close waits longer, while the position's stop rests again. */
const URGENT_PAUSE_NS_MAX: Nanos = NS_PER_SECOND;
const CLOSE_PAUSE_NS_MAX: Nanos = 3 * NS_PER_SECOND;

/** Exits that are backing off. */
export class ExitPauses {
  readonly #host: ContingentOrdersHost;
  readonly #onOver: (order: ContingentOrder) => void;
  readonly #pauses = new Map<ContingentOrder, { readonly untilNs: Nanos; readonly nextNs: Nanos }>();

  constructor(host: ContingentOrdersHost, onOver: (order: ContingentOrder) => void) {
    this.#host = host;
    this.#onOver = onOver;
  }

  begin(order: ContingentOrder): void {
    const { nextNs } = this.#pauses.get(order) ?? { nextNs: PAUSE_NS };
    const longerNs = Math.min(2 * nextNs, this.#longestNs(order));
    this.#pauses.set(order, { untilNs: this.#host.nowNs + nextNs, nextNs: longerNs });
    this.#host.after(nextNs, () => this.#onOver(order));
  }

  isPaused(order: ContingentOrder): boolean {
    return this.#host.nowNs < (this.#pauses.get(order)?.untilNs ?? 0);
  }

  hasFailed(order: ContingentOrder): boolean {
    return this.#pauses.has(order);
  }

  forget(order: ContingentOrder): void {
    this.#pauses.delete(order);
  }

  #longestNs(order: ContingentOrder): Nanos {
    const { rules, listing, hedges } = this.#host.path.risk.desk;
    // `PoolSwaps` paces these.
    if (listing.markets[order.market].swaps !== undefined) return URGENT_PAUSE_NS_MAX;
    const isReal = rules[order.market] !== undefined;
    if (isStopped(order)) return isReal ? URGENT_PAUSE_NS_MAX : PAUSE_NS_MAX;
    if (order.slice?.fired === undefined) return PAUSE_NS_MAX;
    // A pair's stop rests nowhere, and overtakes a close that goes in steps only at its next attempt.
    if (hedges.of(order.agent, order.market) !== undefined) return URGENT_PAUSE_NS_MAX;
    return isReal ? CLOSE_PAUSE_NS_MAX : URGENT_PAUSE_NS_MAX;
  }
}
