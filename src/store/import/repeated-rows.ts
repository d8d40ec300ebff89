import { crc32 } from "node:zlib";

/** Rows of one time that are searched for the start of a repeated part, so that the cost stays linear. */
const TIES_SEARCHED_MAX = 1_000;

/**
 * Finds repeats among rows without ids, merged by time from several parts (files, or stretches of a file between steps
 * back in time). Equal rows within a part are distinct events, so a row counts as often as any one part has it.
 */
export class MergedRepeats {
  #time = Number.NaN;
  readonly #inPart = new Map<string, number>();
  readonly #kept = new Map<string, number>();

  isRepeated(row: string, { time, part }: { readonly time: number; readonly part: number }): boolean {
    if (time !== this.#time) {
      this.#time = time;
      this.#inPart.clear();
      this.#kept.clear();
    }
    const key = `${part} ${row}`;
    const count = (this.#inPart.get(key) ?? 0) + 1;
    this.#inPart.set(key, count);
    if (count <= (this.#kept.get(row) ?? 0)) return true;
    this.#kept.set(row, count);
    return false;
  }
}

/** Finds repeats in a file that is read in its own order: the time steps back, and earlier rows come again. */
export class RewoundRepeats {
  count = 0;
  readonly #times: number[] = [];
  readonly #hashes: number[] = [];
  /** The row with which the repeated part would continue. */
  #next: number | undefined;

  isRepeated(row: string, time: number): boolean {
    const hash = crc32(row);
    const isBack = time < (this.#times.at(-1) ?? -Infinity);
    const continues = this.#next !== undefined && this.#times[this.#next] === time && this.#hashes[this.#next] === hash;
    const earlier = continues ? this.#next : isBack ? this.#find(time, hash) : undefined;
    this.#next = earlier === undefined ? undefined : earlier + 1;
    if (earlier !== undefined) this.count++;
    else if (!isBack) {
      this.#times.push(time);
      this.#hashes.push(hash);
    }
    return earlier !== undefined;
  }

  #find(time: number, hash: number): number | undefined {
    let low = 0;
    for (let high = this.#times.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.#times[middle] < time) low = middle + 1;
      else high = middle;
    }
    for (let at = low; at < low + TIES_SEARCHED_MAX && this.#times[at] === time; at++)
      if (this.#hashes[at] === hash) return at;
    return undefined;
  }
}
