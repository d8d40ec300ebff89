import type { MarketEvent } from "../../desk/model/market-event.ts";

/** Two of Binance's depth intervals. */
export const REORDER_MS = 200;

type Timing = Pick<MarketEvent, "kind" | "eventNs">;

/**
 * Delays a feed, so that a trade can overtake the depth change that already includes it. Played after that change, it
 * would shorten the queue a second time. Everything is delayed alike: otherwise trades would foretell the book.
 */
export class ReorderBuffer<Item> {
  readonly #held: (Timing & { readonly item: Item; readonly dueMs: number })[] = [];
  readonly #release: (item: Item) => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(release: (item: Item) => void) {
    this.#release = release;
  }

  add({ kind, eventNs }: Timing, item: Item): void {
    const at = kind === "trade" ? this.#placeOfTrade(eventNs) : this.#held.length;
    const dueMs = this.#held.at(at)?.dueMs ?? performance.now() + REORDER_MS;
    this.#held.splice(at, 0, { kind, eventNs, item, dueMs });
    this.#timer ??= setTimeout(() => this.#releaseUntil(performance.now()), REORDER_MS);
  }

  flush(): void {
    this.#releaseUntil(Infinity);
  }

  #placeOfTrade(tradeNs: number): number {
    let place = this.#held.length;
    for (let at = place - 1; at >= 0; at--) {
      const { kind, eventNs } = this.#held[at];
      if (kind === "trade" || kind === "bookSnapshot" || (kind === "bookDelta" && eventNs < tradeNs)) break;
      if (kind === "bookDelta") place = at;
    }
    return place;
  }

  #releaseUntil(nowMs: number): void {
    clearTimeout(this.#timer);
    const waiting = this.#held.findIndex(({ dueMs }) => dueMs > nowMs);
    const due = this.#held.splice(0, waiting < 0 ? Infinity : waiting);
    this.#timer =
      waiting < 0 ? undefined : setTimeout(() => this.#releaseUntil(performance.now()), this.#held[0].dueMs - nowMs);
    for (const { item } of due) this.#release(item);
  }
}
