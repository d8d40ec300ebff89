import type { Listed } from "../../model/listing.ts";
import { COLUMNS } from "../../results/events/columns.ts";

/**
 * One row of the log. It is used again for each: what a writer wants to keep, it copies.
 *
 * A `price` is in ticks, a `qty` in lots and `money` in units; `listed` gives their scales. They may also be
 * decimal text. All other values are as they are written.
 */
export class LogRow {
  /** The instrument that the row's amounts are of. */
  listed: Listed | undefined;
  readonly #values: (number | string)[] = COLUMNS.map(() => "");
  /** A bit for each column that has a value. A row fills about one in six. */
  readonly #filled = new Int32Array(Math.ceil(COLUMNS.length / 32));

  /** An undefined value empties its cell, and a place of -1 is no column. */
  set(place: number, value: number | string | undefined): void {
    if (place < 0) return;
    if (value === undefined) this.#filled[place >> 5] &= ~(1 << place);
    else {
      this.#filled[place >> 5] |= 1 << place;
      this.#values[place] = value;
    }
  }

  /** The next column that has a value, or -1. The first one comes after -1. */
  placeAfter(place: number): number {
    const filled = this.#filled;
    for (let word = (place + 1) >> 5, mask = -1 << (place + 1); word < filled.length; word++, mask = -1) {
      const bits = filled[word] & mask;
      if (bits !== 0) return 32 * word + 31 - Math.clz32(bits & -bits);
    }
    return -1;
  }

  /** Only of a column that has a value. */
  valueAt(place: number): number | string {
    return this.#values[place];
  }

  clear(): void {
    for (let word = 0; word < this.#filled.length; word++) this.#filled[word] = 0;
    this.listed = undefined;
  }
}

/** Takes the rows of a log. */
export interface LogWriter {
  /** The row is valid during the call only. */
  write(row: LogRow): void;
  /** Everything was written and proven. */
  commit(): void;
  /** What was written is worth nothing: whatever can be removed is. */
  discard(): void;
}
