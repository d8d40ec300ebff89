import type { NetworkFault } from "./fault.ts";

/** Why an actor takes no part in a run for a while. */
export type Outage = "crashed" | "paused" | "cutOff";

/** The gravest comes last. */
const OUTAGES = [
  ["isolate", "cutOff"],
  ["pause", "paused"],
  ["crash", "crashed"],
] as const;

/** Who is down and who reaches whom, until the next fault begins or ends. Actors are given by name. */
export class OutageMap {
  readonly #own = new Map<string, Outage>();
  readonly #partOfPlace = new Map<number, number>();
  readonly #placeOf: (actor: string) => number;

  /** @param partsApart the numbers of the places in each part of the network but the largest */
  constructor(
    faults: readonly NetworkFault[],
    partsApart: readonly (readonly number[])[],
    placeOf: (actor: string) => number,
  ) {
    this.#placeOf = placeOf;
    for (const [kind, outage] of OUTAGES)
      for (const fault of faults)
        if (fault.kind === kind) for (const actor of fault.actors) this.#own.set(actor, outage);
    for (const [index, places] of partsApart.entries())
      for (const place of places) this.#partOfPlace.set(place, index + 1);
  }

  get isEmpty(): boolean {
    return this.#own.size === 0 && this.#partOfPlace.size === 0;
  }

  /** What a fault does to the actor itself, wherever it is. */
  of(actor: string): Outage | undefined {
    return this.#own.get(actor);
  }

  /** A trader is also cut off if it has a route to none of its venues. */
  ofTrader(trader: string, venues: readonly string[]): Outage | undefined {
    const part = this.#partOf(trader);
    return this.of(trader) ?? (venues.some((venue) => this.#partOf(venue) === part) ? undefined : "cutOff");
  }

  /** A replica is also cut off if its part of the network holds no majority of all replicas. */
  ofReplica(replica: string, replicas: readonly string[]): Outage | undefined {
    const part = this.#partOf(replica);
    const near = replicas.filter((each) => this.#partOf(each) === part);
    return this.of(replica) ?? (2 * near.length > replicas.length ? undefined : "cutOff");
  }

  /** The largest number of these actors that are up and reach each other. */
  mostTogether(actors: readonly string[]): number {
    const up = actors.filter((actor) => !this.#own.has(actor));
    const parts = Map.groupBy(up, (actor) => this.#partOf(actor));
    return Math.max(0, ...Array.from(parts.values(), ({ length }) => length));
  }

  #partOf(actor: string): number {
    return this.#partOfPlace.size === 0 ? 0 : (this.#partOfPlace.get(this.#placeOf(actor)) ?? 0);
  }
}
