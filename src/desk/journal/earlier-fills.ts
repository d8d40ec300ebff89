import type { Nanos } from "../../core/units.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { partiesOf } from "../model/entries/ensemble-entry.ts";
import type { OrderPlan } from "../model/order-record.ts";
import { HOUSE } from "../model/roster.ts";
import type { VenueFill } from "../model/venue-fill.ts";

/** Far more than a power cut can take from a file that is synced each second. */
const FILLS_MAX = 1_000;

/** A change of a position that an earlier epoch has booked. */
export interface EarlierFill {
  readonly fill: VenueFill;
  readonly agent: number;
  readonly plan: OrderPlan | undefined;
  /** Set for a trade inside the desk. */
  readonly cause: string | undefined;
  readonly bookedNs: Nanos;
}

interface Books {
  planOf(clientOrderId: string): OrderPlan | undefined;
  /** One side of a trade inside the desk, as its observers were told of it. */
  innerFillOf(
    entry: Extract<DeskEntry, { kind: "positionTransferred" | "feeTakenInKind" }>,
    agent: number,
    atNs: Nanos,
  ): VenueFill;
}

/** The latest fills in the journal since its checkpoint. A desk's results take from it what a power cut has taken from them. */
export class EarlierFills implements DurableStage {
  /** Oldest first. */
  readonly all: EarlierFill[] = [];
  readonly #books: Books;

  constructor(books: Books) {
    this.#books = books;
  }

  follow(entry: DeskEntry, bookedNs: Nanos): void {
    if (entry.kind === "fillBooked" && entry.fill.isOfOthers !== true) {
      const plan = this.#books.planOf(entry.fill.clientOrderId);
      this.#add({ fill: entry.fill, agent: plan?.agent ?? HOUSE, plan, cause: undefined, bookedNs });
    } else if (entry.kind === "positionTransferred" || entry.kind === "feeTakenInKind") {
      const isFee = entry.kind === "feeTakenInKind";
      for (const agent of isFee ? [entry.agent] : partiesOf(entry)) {
        const fill = this.#books.innerFillOf(entry, agent, bookedNs);
        this.#add({ fill, agent, plan: undefined, cause: isFee ? "fee" : entry.cause, bookedNs });
      }
    }
  }

  remembered(): readonly DeskEntry[] {
    return [];
  }

  #add(fill: EarlierFill): void {
    if (this.all.push(fill) > FILLS_MAX) this.all.shift();
  }
}
