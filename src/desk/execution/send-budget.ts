import type { Nanos } from "../../core/units.ts";

/** The scope of a rate limit: all messages, or new orders only. */
export const RATE_LIMITED = ["messages", "orders"] as const;
export type RateLimited = (typeof RATE_LIMITED)[number];

/** A venue's published limit: so many messages in any window of that length. */
export interface RateLimit {
  readonly messages: number;
  readonly windowNs: Nanos;
  /** Everything if left out. */
  readonly counts?: RateLimited;
}

/** Of what a venue takes in all, orders leave one part in so many to cancels and questions. */
const KEPT_PART = 5;

/**
 * How many messages a venue still takes: the times of the last ones, for each of its limits. A window slides, so after
 * a burst the next message may go exactly when the oldest of the window is over. Part of the budget is reserved for
 * cancels, so that a burst of orders can be canceled at once.
 */
export class SendBudget {
  readonly #limits: readonly RateLimit[];
  /** By limit: a ring of the times of its last messages. */
  readonly #sent: readonly Float64Array[];
  readonly #next: number[];

  constructor(limits: readonly RateLimit[]) {
    this.#limits = limits;
    this.#sent = limits.map(({ messages }) => new Float64Array(messages).fill(-Infinity));
    this.#next = limits.map(() => 0);
  }

  /** From when on the next message may be sent; not in the future where it may be sent now. */
  freeNs(kind: RateLimited): Nanos {
    let free = -Infinity;
    for (let place = 0; place < this.#limits.length; place++) {
      const limit = this.#limits[place];
      if (!isCounted(limit, kind)) continue;
      const { messages, windowNs, counts } = limit;
      const kept = kind === "orders" && counts !== "orders" ? Math.floor(messages / KEPT_PART) : 0;
      free = Math.max(free, this.#sent[place][(this.#next[place] + kept) % messages] + windowNs);
    }
    return free;
  }

  /** A message has left; `orders` are messages too. */
  spend(kind: RateLimited, nowNs: Nanos): void {
    for (let place = 0; place < this.#limits.length; place++) {
      if (!isCounted(this.#limits[place], kind)) continue;
      const sent = this.#sent[place];
      sent[this.#next[place]] = nowNs;
      this.#next[place] = (this.#next[place] + 1) % sent.length;
    }
  }
}

function isCounted({ counts }: RateLimit, kind: RateLimited): boolean {
  return counts !== "orders" || kind === "orders";
}
