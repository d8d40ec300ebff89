import type { FillText } from "../../results/events/desk-fills.ts";

/**
 * Names a desk's fills for a book that is kept elsewhere. A key is made of what the fill is, and never of its place in a
 * file, so it stays the same after a crash, after a power cut, and on a standby's host.
 */
export class FillKeys {
  readonly #desk: string;
  /** How often each trade inside the desk has come at `#timeNs`. Such a trade has no id, and two may be alike. */
  readonly #innerCounts = new Map<string, number>();
  #timeNs = NaN;

  /** @param originMs when the desk first started, which tells it from other desks of that name */
  constructor(desk: string, originMs: number | undefined) {
    this.#desk = originMs === undefined ? desk : `${desk}@${originMs}`;
  }

  /** Call it once for each fill, in order. A reversal has the ids of the fill that it undoes, so the side is part of a key. */
  next({ timeNs, agent, venue, symbol, side, qty, clientOrderId, fillId }: FillText): string {
    const market = `${this.#desk}/${venue}/${symbol}`;
    if (clientOrderId !== "") return `${market}/${clientOrderId}/${fillId}/${side}`;

    if (timeNs !== this.#timeNs) this.#innerCounts.clear();
    this.#timeNs = timeNs;
    const trade = `${market}/${agent}/${Math.round(timeNs)}/${side}/${qty}`;
    const count = (this.#innerCounts.get(trade) ?? 0) + 1;
    this.#innerCounts.set(trade, count);
    return `${trade}/${count}`;
  }
}
