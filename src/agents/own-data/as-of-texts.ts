import type { TextRow } from "../../desk/model/entries/own-texts-entry.ts";
import type { KnownText, OwnTexts } from "../strategy/own-column.ts";

function knownMsOf({ arrivalMs, dueMs }: TextRow): number {
  return arrivalMs ?? dueMs;
}

/** Rows with the same time and text are one event. */
export function textKey({ timeMs, text }: TextRow): string {
  return `${timeMs} ${text}`;
}

function byKnownTime(a: TextRow, b: TextRow): number {
  return knownMsOf(a) - knownMsOf(b) || a.dueMs - b.dueMs || a.timeMs - b.timeMs;
}

/** Each event once, in the order in which they count. Rows with equal times keep their order. */
export function distinctTexts(rows: readonly TextRow[]): TextRow[] {
  const byKey = new Map<string, TextRow>();
  for (const row of rows.toSorted(byKnownTime)) {
    const key = textKey(row);
    if (!byKey.has(key)) byKey.set(key, row);
  }
  return [...byKey.values()];
}

/** One column of text for one market, as events in the order in which they became known. */
export class AsOfTexts implements OwnTexts {
  readonly #rows: TextRow[];

  constructor(rows: readonly TextRow[] = []) {
    this.#rows = distinctTexts(rows);
  }

  get rows(): readonly TextRow[] {
    return this.#rows;
  }

  /** Takes events that it does not have yet, in any order. */
  add(added: readonly TextRow[]): void {
    const earliestMs = added.reduce((least, row) => Math.min(least, knownMsOf(row)), Infinity);
    const later = this.#rows.splice(this.countAt(earliestMs - 1));
    for (const row of later.concat(added).sort(byKnownTime)) this.#rows.push(row);
  }

  /** @returns the rows that it has dropped */
  forgetOldest(count: number): TextRow[] {
    return this.#rows.splice(0, count);
  }

  last(closeMs: number, count: number, withinMs: number): KnownText[] {
    const end = this.countAt(closeMs);
    const start = Math.max(end - count, this.countAt(closeMs - withinMs));
    return this.#rows.slice(start, end).map((row) => ({ text: row.text, ageMs: closeMs - knownMsOf(row) }));
  }

  /** How many texts were known at a time. */
  countAt(timeMs: number): number {
    let low = 0;
    let high = this.#rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (knownMsOf(this.#rows[middle]) <= timeMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
