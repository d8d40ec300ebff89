/** The rule of the ladder's benchmark. ladder.py has the same one for hftbacktest. */
export class LadderRule {
  readonly #everyMs: number;
  #lastMid = 0;
  #variance = 1;

  constructor(everyMs: number) {
    this.#everyMs = everyMs;
  }

  /**
   * Three even prices on each side of a fair price, which follows the book's imbalance and leans against the inventory.
   * @param imbalance from -1 to 1 @param held in orders
   */
  prices(bid: number, ask: number, imbalance: number, held: number): Record<"buy" | "sell", number[]> {
    const mid = (bid + ask) / 2;
    const move = mid - this.#lastMid;
    if (this.#lastMid > 0) this.#variance += 0.01 * ((move * move * 1000) / this.#everyMs - this.#variance);
    this.#lastMid = mid;
    const sigma = Math.sqrt(this.#variance);
    const fair = mid + (sigma * imbalance) / 2 - 0.3 * sigma * held;
    const highest = 2 * Math.floor(Math.min(fair - sigma, bid) / 2);
    const lowest = 2 * Math.ceil(Math.max(fair + sigma, ask) / 2);
    return {
      buy: held < 9.99 ? [highest, highest - 2, highest - 4] : [],
      sell: held > -9.99 ? [lowest, lowest + 2, lowest + 4] : [],
    };
  }
}
