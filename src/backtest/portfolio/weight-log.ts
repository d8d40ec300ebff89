import type { WeightSeries } from "../../results/performance/track-record.ts";
import type { Holding } from "./holding.ts";
import type { VenueAccounts } from "./venue-accounts.ts";

/** A full series of weights drops every other row. */
const ROWS_MAX = 512;

/** Each instrument's share of the equity, at evenly spaced closes. */
export class WeightLog {
  readonly #holdings: readonly Holding[];
  readonly #account: VenueAccounts;
  #rows: { readonly timeMs: number; readonly weights: number[] }[] = [];
  #closesPerRow = 1;
  #closes = 0;

  constructor(holdings: readonly Holding[], account: VenueAccounts) {
    this.#holdings = holdings;
    this.#account = account;
  }

  onClose(closeMs: number): void {
    if (this.#closes++ % this.#closesPerRow === 0) this.#weigh(closeMs);
  }

  /** Orders have traded at that close. */
  correct(closeMs: number): void {
    if (this.#rows.at(-1)?.timeMs !== closeMs) return;
    this.#rows.pop();
    this.#weigh(closeMs);
  }

  /** The series always has the last close. */
  finish(closeMs: number): WeightSeries {
    if (this.#rows.at(-1)?.timeMs !== closeMs && this.#closes > 0) this.#weigh(closeMs);
    return {
      symbols: this.#holdings.map(({ sleeve }) => sleeve.terms.bars.symbol),
      timeMs: this.#rows.map(({ timeMs }) => timeMs),
      rows: this.#rows.map(({ weights }) => weights),
    };
  }

  #weigh(timeMs: number): void {
    const { equity } = this.#account;
    const weights = this.#holdings.map(({ value }) => (equity > 0 ? Math.round((1e6 * value) / equity) / 1e6 + 0 : 0));
    if (this.#rows.push({ timeMs, weights }) <= ROWS_MAX) return;
    this.#rows = this.#rows.filter((_, at) => at % 2 === 0);
    this.#closesPerRow *= 2;
  }
}
