import type { Lots, Nanos } from "../../core/units.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import type { PastHoldingsEntry } from "../model/entries/portfolio-entry.ts";

/** Once there are twice as many changes, the older half goes. A busy maker makes this many in a quarter of an hour. */
const CHANGES_KEPT = 5_000;
/**
 * A checkpoint has at most so many changes, and none that is this much older than the last settled account. While opposite
 * sides may owe each other funding, it also has all that tell how much.
 */
const CHANGES_SAVED = 1_000;
const SAVED_NS = NS_PER_DAY;

/** A stretch of time. `toNs` is Infinity while it lasts. */
export interface Span {
  readonly fromNs: Nanos;
  readonly toNs: Nanos;
}

/** Who held how much of one market at a recent time, by the venue's clock. Funding is often heard of after later fills. */
export class PastHoldings {
  /** Earlier changes are forgotten. */
  knownSinceNs: Nanos = 0;
  /** Sub-accounts on opposite sides have paid each other the funding up to and including this time. */
  offsetUntilNs: Nanos = 0;
  /** The venue's last payment: its stamp, and when the positions were held that it was for. */
  lastPayment = { atNs: -Infinity, heldNs: -Infinity };
  readonly #heldNow: () => Lots[];
  /** The changes, in the order in which they were booked. That need not be the order of their times. */
  #timesNs: Nanos[] = [];
  #agents: number[] = [];
  #changeLots: Lots[] = [];

  /** @param heldNow gives the present positions, by sub-account */
  constructor(heldNow: () => Lots[]) {
    this.#heldNow = heldNow;
  }

  add(agent: number, lots: Lots, atNs: Nanos): void {
    if (this.#timesNs.length === 2 * CHANGES_KEPT) {
      this.knownSinceNs = this.#knownSinceWithout(CHANGES_KEPT);
      for (const column of [this.#timesNs, this.#agents, this.#changeLots]) column.splice(0, CHANGES_KEPT);
    }
    this.#timesNs.push(atNs);
    this.#agents.push(agent);
    this.#changeLots.push(lots);
  }

  /** By sub-account. A change at that very time has happened. */
  at(timeNs: Nanos): Lots[] {
    const held = this.#heldNow();
    for (const [change, atNs] of this.#timesNs.entries())
      if (atNs > timeNs) held[this.#agents[change]] -= this.#changeLots[change];
    return held;
  }

  /** The times of the changes that are at most so far from a time, the nearest first. */
  changesNear(timeNs: Nanos, withinNs: Nanos): Nanos[] {
    const distanceOf = (atNs: Nanos): Nanos => Math.abs(atNs - timeNs);
    return this.#timesNs.filter((atNs) => distanceOf(atNs) <= withinNs).sort((a, b) => distanceOf(a) - distanceOf(b));
  }

  /** From the first to the last moment at which both sides were held, of those whose funding may still be unpaid. */
  get unpaidOnBothSides(): Span | undefined {
    const sinceNs = Math.max(this.offsetUntilNs, this.knownSinceNs);
    const held = this.at(sinceNs);
    const timesNs = this.#timesNs;
    const later = [...timesNs.keys()].filter((change) => timesNs[change] > sinceNs);
    later.sort((a, b) => timesNs[a] - timesNs[b]);
    let fromNs = hasBothSides(held) ? sinceNs : Infinity;
    let toNs = Infinity;
    for (const [place, change] of later.entries()) {
      held[this.#agents[change]] += this.#changeLots[change];
      // A fill and the transfers that it brings about have one time, and count together.
      if (timesNs[later[place + 1]] === timesNs[change]) continue;
      const isOnBothSides = hasBothSides(held);
      if (isOnBothSides) fromNs = Math.min(fromNs, timesNs[change]);
      toNs = isOnBothSides || fromNs === Infinity ? Infinity : Math.min(toNs, timesNs[change]);
    }
    return fromNs === Infinity ? undefined : { fromNs, toNs };
  }

  /** @param settledNs until when the desk has agreed with the venue's account */
  saved(settledNs: Nanos): Omit<PastHoldingsEntry, "kind" | "market"> {
    const { length } = this.#timesNs;
    const firstRecent = this.#timesNs.findIndex((atNs) => atNs > settledNs - SAVED_NS);
    const { fromNs = Infinity, toNs = 0 } = this.unpaidOnBothSides ?? {};
    const firstOwed = toNs > settledNs - SAVED_NS ? this.#timesNs.findIndex((atNs) => atNs > fromNs) : -1;
    const usualFirst = Math.max(length - CHANGES_SAVED, firstRecent < 0 ? length : firstRecent);
    const first = firstOwed < 0 ? usualFirst : Math.min(usualFirst, firstOwed);
    return {
      knownSinceNs: this.#knownSinceWithout(first),
      offsetUntilNs: this.offsetUntilNs,
      timesNs: this.#timesNs.slice(first),
      agents: this.#agents.slice(first),
      changeLots: this.#changeLots.slice(first),
    };
  }

  restore(saved: PastHoldingsEntry): void {
    this.knownSinceNs = saved.knownSinceNs;
    this.offsetUntilNs = saved.offsetUntilNs;
    this.#timesNs = [...saved.timesNs];
    this.#agents = [...saved.agents];
    this.#changeLots = [...saved.changeLots];
  }

  #knownSinceWithout(oldestChanges: number): Nanos {
    return this.#timesNs.slice(0, oldestChanges).reduce((latest, atNs) => Math.max(latest, atNs), this.knownSinceNs);
  }
}

export function hasBothSides(heldLots: readonly Lots[]): boolean {
  return heldLots.some((lots) => lots > 0) && heldLots.some((lots) => lots < 0);
}
