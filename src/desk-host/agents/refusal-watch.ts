import type { Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { DeskListing } from "../../desk/model/listing.ts";
import { type OrderRecord, isRestingOfStrategy } from "../../desk/model/order-record.ts";

/** In a minute. An agent that gets this many does not heed them. */
const REFUSALS_MAX = 100;

/**
 * Sets aside an agent that keeps a venue's rate limit used up, once that costs another agent an order. It serves where
 * the desk does not know the limit, and so cannot make its agents take turns.
 */
export class RefusalWatch implements DeskObserver {
  readonly #listing: DeskListing;
  readonly #setAside: (agent: number, reason: string) => void;
  /** By venue and agent: the orders refused in this minute. */
  readonly #refusals: readonly Map<number, number>[];
  /** By agent and id: the strategies' limit orders among them. Those are repeated unasked, so each counts once. */
  readonly #repeated = new Set<string>();
  #minuteEndNs: Nanos = 0;

  constructor(listing: DeskListing, setAside: (agent: number, reason: string) => void) {
    this.#listing = listing;
    this.#setAside = setAside;
    this.#refusals = listing.venues.map(() => new Map());
  }

  onFinal({ plan, reason }: OrderRecord): void {
    const { agent, market, label } = plan;
    if (reason !== "rateLimited") return;
    const key = `${agent} ${label?.orderId}`;
    if (isRestingOfStrategy(plan)) {
      if (this.#repeated.has(key)) return;
      this.#repeated.add(key);
    }
    const counts = this.#refusals[this.#listing.markets[market].venue];
    counts.set(agent, (counts.get(agent) ?? 0) + 1);
  }

  onValued(nowNs: Nanos): void {
    const isOver = nowNs >= this.#minuteEndNs;
    if (isOver) this.#minuteEndNs = nowNs + NS_PER_MINUTE;
    if (isOver) this.#repeated.clear();
    for (const [venue, counts] of this.#refusals.entries()) {
      if (counts.size > 1) this.#judge(this.#listing.venues[venue], counts);
      if (isOver) counts.clear();
    }
  }

  #judge(venue: string, counts: Map<number, number>): void {
    const [[agent, count]] = [...counts].sort((a, b) => b[1] - a[1]);
    if (count < REFUSALS_MAX) return;
    counts.clear();
    this.#setAside(agent, `it kept the rate limit of ${venue} used up, though ${count} of its orders were refused`);
  }
}
