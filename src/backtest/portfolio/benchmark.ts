import { adjustmentOf, isMargined, isMemberAt, type MarketTerms } from "../instruments/market-terms.ts";
import type { Rate, Rates } from "../instruments/rates.ts";
import { BarCursor } from "../engine/bar-cursor.ts";

/** Where the index begins. */
export const BENCHMARK_START = 100;
/** Each instrument is followed this many rows ahead at a time, so that a wide portfolio seldom visits its data. */
const ROWS_AHEAD = 64;

/** The same money in each of its instruments from their first opening on, held without costs, with dividends reinvested. */
export class Benchmark {
  readonly name: string;
  readonly #members: readonly MarketTerms[];
  #parts: readonly Part[] = [];
  #foreign: readonly Part[] = [];
  /** By part: its growth at the last close. */
  #growth = new Float64Array(0);
  /** By part: the place of its next row in the two lists below, each of which has `ROWS_AHEAD` places for each part. */
  #next = new Int32Array(0);
  #closesAheadMs = new Float64Array(0);
  #growthAhead = new Float64Array(0);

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
    this.#growth = new Float64Array(members.length).fill(1);
    this.#next = new Int32Array(members.length);
    this.#closesAheadMs = new Float64Array(ROWS_AHEAD * members.length);
    this.#growthAhead = new Float64Array(ROWS_AHEAD * members.length);
    for (const at of members.keys()) this.#readAhead(at);
  }

  onOpen(timeMs: number): void {
    for (const part of this.#foreign) part.onOpen(timeMs);
  }

  at(closeMs: number): number {
    const count = this.#parts.length;
    // A rate is known only in its time, so these parts are not followed ahead.
    if (this.#foreign.length > 0)
      for (const [at, part] of this.#parts.entries())
        if (part.rateAt !== undefined) this.#growth[at] = part.at(closeMs);
    let growth = 0;
    for (let at = 0; at < count; at++) {
      while (this.#closesAheadMs[this.#next[at]] <= closeMs) {
        this.#growth[at] = this.#growthAhead[this.#next[at]];
        this.#next[at] += count;
        if (this.#next[at] >= ROWS_AHEAD * count) this.#readAhead(at);
      }
      growth += this.#growth[at];
    }
    return (BENCHMARK_START * growth) / count;
  }

  #readAhead(at: number): void {
    const part = this.#parts[at];
    this.#next[at] = at;
    for (let place = at; place < this.#closesAheadMs.length; place += this.#parts.length) {
      const closeMs = part.rateAt === undefined ? part.nextCloseMs : Infinity;
      this.#closesAheadMs[place] = closeMs;
      if (closeMs === Infinity) return;
      this.#growthAhead[place] = part.at(closeMs);
    }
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

  /** Infinity after its last row. */
  get nextCloseMs(): number {
    return this.#cursor.closeMs;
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
