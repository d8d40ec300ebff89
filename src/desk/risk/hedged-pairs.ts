import { assert } from "../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { HedgeMarks } from "../model/entries/hedge-entry.ts";
import type { ByLeg, HedgeTerms } from "../model/hedge.ts";
import type { Intent } from "../model/intent.ts";

/** An intent with the lots that earlier checks have left of it, and its worst price. */
export interface CheckedOrder {
  readonly intent: Intent;
  readonly lots: Lots;
  readonly priceTicks: Ticks;
}

/** Two of an agent's markets, by number, whose positions are to offset each other. */
export interface HedgedPair extends ByLeg<number>, HedgeMarks {
  readonly agent: number;
  lotSizes: ByLeg<number>;
  terms: HedgeTerms;
  /** The legs have been apart for longer than the rule allows. */
  isLate: boolean;
  /** Entries wait until then, after a hedge has failed. */
  entriesFromNs: Nanos;
  /** How much of an order may leave now, if it closes the pair in steps. Set once the pair is added. */
  stepLots?: (order: CheckedOrder) => Lots;
}

/** The hedged pairs of a desk. A position belongs to one at most. */
export class HedgedPairs {
  readonly all = new Set<HedgedPair>();
  readonly #byLeg = new Map<number, HedgedPair>();
  readonly #markets: number;

  constructor(markets: number) {
    this.#markets = markets;
  }

  /** The pair that has this position as either leg. */
  of(agent: number, market: number): HedgedPair | undefined {
    return this.all.size === 0 ? undefined : this.#byLeg.get(agent * this.#markets + market);
  }

  add(pair: HedgedPair): void {
    this.all.add(pair);
    for (const market of [pair.lead, pair.hedge]) {
      assert(this.of(pair.agent, market) === undefined, "a position is a leg of one pair");
      this.#byLeg.set(pair.agent * this.#markets + market, pair);
    }
  }

  delete(pair: HedgedPair): void {
    this.all.delete(pair);
    for (const market of [pair.lead, pair.hedge]) this.#byLeg.delete(pair.agent * this.#markets + market);
  }
}
