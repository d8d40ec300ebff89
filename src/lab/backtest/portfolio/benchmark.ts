import { adjustmentOf, isMargined, isMemberAt, type MarketTerms } from "../instruments/market-terms.ts";
import type { Rate, Rates } from "../instruments/rates.ts";
import { BarCursor } from "../bar-cursor.ts";

/** Where the index begins. */
export const BENCHMARK_START = 100;

/** The same money in each of its instruments from their first opening on, held without costs, with dividends reinvested. */
export class Benchmark {
  readonly name: string;
  readonly #members: readonly MarketTerms[];
  #parts: readonly Part[] = [];
  #foreign: readonly Part[] = [];

  constructor(name: string, members: readonly MarketTerms[], rates: Rates, startMs: number) {
    this.name = name;
    this.#members = members;
    this.startAt(startMs, rates);
  }

  /** Buys anew. An instrument whose data has ended by then gets no money. */
  startAt(startMs: number, rates: Rates): void {
    const listed = this.#members.filter(({ bars }) => bars.lastMs >= startMs);
    const members = listed.length > 0 ? listed : this.#members;
    this.#parts = members.map((terms) => new Part(terms, isMargined(terms) ? undefined : rates.of(terms), startMs));
    this.#foreign = this.#parts.filter(({ rateAt }) => rateAt !== undefined);
  }

  onOpen(timeMs: number): void {
    for (const part of this.#foreign) part.onOpen(timeMs);
  }

  at(closeMs: number): number {
    let growth = 0;
    for (const part of this.#parts) growth += part.at(closeMs);
    return (BENCHMARK_START * growth) / this.#parts.length;
  }
}

class Part {
  readonly rateAt: Rate | undefined;
  readonly #terms: MarketTerms;
  readonly #cursor: BarCursor;
  #actions = 0;
  #growth = 1;
  /** The price, in the account's currency, that stands for a growth of 1; NaN while the money is idle. */
  #basis = NaN;
  #close = NaN;
  #openingRate = NaN;

  constructor(terms: MarketTerms, rateAt: Rate | undefined, startMs: number) {
    this.#terms = terms;
    this.rateAt = rateAt;
    this.#cursor = new BarCursor(terms.bars, startMs);
  }

  onOpen(timeMs: number): void {
    if (this.#cursor.openMs === timeMs) this.#openingRate = this.rateAt?.(timeMs, "open") ?? 1;
  }

  at(timeMs: number): number {
    const [cursor, terms] = [this.#cursor, this.#terms];
    for (; cursor.closeMs <= timeMs; cursor.next()) {
      const open = cursor.chunk.open[cursor.row];
      const rate = this.rateAt?.(timeMs, "close") ?? 1;
      for (
        ;
        this.#actions < terms.actions.length && terms.actions[this.#actions].timeMs <= cursor.openMs;
        this.#actions++
      ) {
        const { factor, shift } = adjustmentOf(terms.actions[this.#actions], this.#close);
        this.#basis *= shift === 0 ? factor : open / (open - shift);
      }
      this.#close = cursor.chunk.close[cursor.row];
      if (!isMemberAt(terms, cursor.openMs)) this.#basis = NaN;
      else if (!(this.#basis > 0)) this.#basis = (open * (this.#openingRate || rate)) / this.#growth;
      if (this.#basis > 0) this.#growth = (this.#close * rate) / this.#basis;
    }
    return this.#growth;
  }
}
