import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { NamesakeOrder, UnknownPastEntry } from "../model/entries/unknown-past-entry.ts";
import type { AccountSyncOptions } from "./account-sync-options.ts";

const ORDERS_NAMED = 5;
/** A lost part of the journal may have used higher numbers than the exchange still shows. */
const LOST_ORDERS_MAX = 100_000;

/**
 * Remembers orders that an exchange has under the desk's name, and that its journal has not sent: the desk has run from
 * another folder, or this folder is an older copy. They block entries at that venue until a person accepts them.
 */
export class UnknownPast implements DurableStage {
  readonly #options: Pick<AccountSyncOptions, "risk" | "host">;
  /** By venue. */
  readonly #kept = new Map<number, UnknownPastEntry>();

  constructor(options: Pick<AccountSyncOptions, "risk" | "host">) {
    this.#options = options;
  }

  /** The highest number of another journal's orders that was found, accepted or not; 0 if none was. */
  lastNumber(venue: number, tag: string): number {
    return this.#kept.get(venue)?.lastNumbers.find(([each]) => each === tag)?.[1] ?? 0;
  }

  /** Names the orders that wait for a person; undefined if none does. */
  waitingText(venue: number): string | undefined {
    const { named = [], count = 0 } = this.#kept.get(venue) ?? {};
    if (count === 0) return undefined;
    return count > named.length ? `${named.join(", ")} and ${count - named.length} more` : named.join(", ");
  }

  onFound(venue: number, orders: readonly NamesakeOrder[]): void {
    const found = orders.filter(({ tag, number }) => number > this.lastNumber(venue, tag));
    if (found.length === 0) return;
    const { lastNumbers = [], named = [], count = 0 } = this.#kept.get(venue) ?? {};
    const highest = new Map(lastNumbers);
    for (const { tag, number } of found) highest.set(tag, Math.max(number, highest.get(tag) ?? 0));
    const waiting = found.filter(({ isAccepted }) => isAccepted !== true);
    this.#skipNumbersOf(found.filter(({ isOfThisJournal }) => isOfThisJournal));
    this.#keep({
      kind: "unknownPastKept",
      venue,
      lastNumbers: [...highest],
      named: [...named, ...waiting.map(({ text }) => text)].slice(0, ORDERS_NAMED),
      count: count + waiting.length,
    });
  }

  /** Lets entries pass again. The orders stay somebody else's, and later ones block anew. */
  accept(): void {
    for (const kept of this.#kept.values()) if (kept.count > 0) this.#keep({ ...kept, named: [], count: 0 });
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "unknownPastKept") return;
    this.#kept.set(entry.venue, entry);
    this.#options.risk.desk.health[entry.venue].hasUnknownPast = entry.count > 0;
  }

  remembered(): Iterable<DeskEntry> {
    return this.#kept.values();
  }

  /** An older copy of the journal would use these ids again, and take the lost orders for its own. */
  #skipNumbersOf(lost: readonly NamesakeOrder[]): void {
    if (lost.length === 0) return;
    const { risk, host } = this.#options;
    const lastNumber = lost.reduce((last, { number }) => Math.max(last, number), risk.state.nextOrder);
    const skipped = { ...risk.state, nextOrder: lastNumber + LOST_ORDERS_MAX };
    risk.restore(skipped);
    host.write(skipped);
  }

  #keep(entry: UnknownPastEntry): void {
    this.follow(entry);
    this.#options.host.write(entry);
  }
}
