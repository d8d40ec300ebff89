import { areFewEnough, grantOfNumber, grantsByMarket, windowOf } from "../model/ahead-grants.ts";
import type { AheadEntry, AheadGrant } from "../model/entries/ahead-entry.ts";
import type { DeskListing } from "../model/listing.ts";
import { isQuote } from "../model/order-label.ts";
import type { OrderPlan } from "../model/order-record.ts";
import { HOUSE } from "../model/roster.ts";

/** The process's word on where orders may leave ahead of the disk. */
export interface AheadTerms {
  readonly epoch: number;
  /** Those that can be asked for an order by its id. */
  readonly venues: readonly number[];
}

/**
 * Decides which orders may leave before the disk has them: only those that a successor could find at the exchange, and give
 * to the right agent. The disk must first hold a grant for the agent and the market, and an order at most a window before.
 */
export class SendAhead {
  readonly #listing: DeskListing;
  readonly #write: (entry: AheadEntry) => number;
  #terms: AheadTerms = { epoch: 0, venues: [] };
  #granted: Extract<AheadEntry, { kind: "aheadGranted" }> | undefined;
  #byMarket = grantsByMarket([]);
  #window = 0;
  /** The entry of the last grant, until the disk has it; then 0. */
  #awaitedGrant = 0;
  /** The last order that is known to be on the disk. */
  #syncedOrder = -Infinity;
  readonly #unsynced: { readonly entry: number; readonly order: number }[] = [];

  constructor(listing: DeskListing, write: (entry: AheadEntry) => number) {
    this.#listing = listing;
    this.#write = write;
  }

  /** The grants in force, as the journal has them. */
  get granted(): Extract<AheadEntry, { kind: "aheadGranted" }> | undefined {
    return this.#granted;
  }

  set granted(entry: Extract<AheadEntry, { kind: "aheadGranted" }> | undefined) {
    const grants = entry?.grants ?? [];
    this.#granted = entry;
    this.#byMarket = grantsByMarket(grants);
    this.#window = windowOf(grants);
  }

  /** Without terms, every order waits for the disk. Grants stay in the journal, since orders may have left under them. */
  setTerms(terms: AheadTerms): void {
    this.#terms = terms;
  }

  /** The first number from `next` on that an agent's order may have in a market. */
  numberFor(agent: number, market: number, next: number): number {
    const grants = this.#byMarket.get(market);
    if (grants === undefined || grants.length === 1) return next;
    for (let number = next; number < next + grants.length; number++)
      if (grantOfNumber(grants, number).agent === agent) return number;
    return next;
  }

  /** An order has been written. The first one of an agent in a market brings its grant, and waits for the disk. */
  onPlaced(plan: OrderPlan, entry: number): void {
    if (this.#terms.venues.length === 0) return;
    this.#unsynced.push({ entry, order: plan.number });
    if (this.#grantOf(plan) !== undefined || !this.#isRecoverable(plan)) return;
    const { agent, market, label } = plan;
    const grants = [...(this.#granted?.grants ?? []), { agent, market, label }];
    if (!areFewEnough(grants)) return;
    const granted = { kind: "aheadGranted", epoch: this.#terms.epoch, grants } as const;
    this.granted = granted;
    this.#awaitedGrant = this.#write(granted);
  }

  onDurable(entry: number): void {
    if (entry >= this.#awaitedGrant) this.#awaitedGrant = 0;
    const unsynced = this.#unsynced;
    while (unsynced.length > 0 && unsynced[0].entry <= entry) {
      this.#syncedOrder = unsynced[0].order;
      unsynced.shift();
    }
  }

  /** Whether an order, or its move or its cancel, may leave now. */
  allows(plan: OrderPlan): boolean {
    const grant = this.#grantOf(plan);
    if (grant === undefined || this.#awaitedGrant > 0 || !this.#isRecoverable(plan)) return false;
    const hasGrantsLabel = (grant.label === undefined) === (plan.label === undefined);
    return hasGrantsLabel && plan.number <= this.#syncedOrder + this.#window;
  }

  /** Whether a successor would take an order's first attempt for one that went ahead, if it found it only at the exchange. */
  isInGrantedMarket({ market }: OrderPlan): boolean {
    return this.#byMarket.has(market);
  }

  #grantOf({ agent, market }: OrderPlan): AheadGrant | undefined {
    const grants = this.#byMarket.get(market);
    if (grants !== undefined) for (const grant of grants) if (grant.agent === agent) return grant;
    return undefined;
  }

  /** The exchange knows nothing of an order's exits, of what it is a part of, or of a strategy's state that counts with it. */
  #isRecoverable(plan: OrderPlan): boolean {
    if (!this.#terms.venues.includes(this.#listing.markets[plan.market].venue) || plan.agent === HOUSE) return false;
    const closes = plan.reduceOnly || plan.cancelsOwn === true;
    const belongsToMore = (plan.exits ?? plan.part ?? plan.parent ?? plan.stop) !== undefined;
    return !closes && !belongsToMore && (plan.label === undefined || isQuote(plan));
  }
}
