/**
 * Most ids in a row that may be at or below the highest one although their time is later. More means that the highest id
 * itself was wrong, by one damaged digit, and everything after it would be lost. A repeated part has no later times.
 */
export const IDS_OUTDATED_IN_A_ROW_MAX = 500;

export type IdOrder = "new" | "repeated" | "outdated";

/** Distinguishes new messages from repeated ones by the venue's increasing ids. */
export class RisingIds {
  #highest: number | undefined;
  #highestTime = -Infinity;
  #outdatedInARow = 0;

  /** Ids left out between the highest so far and `id`; 0 for the first one and for ids that do not rise. */
  missingBefore(id: number): number {
    return this.#highest === undefined ? 0 : Math.max(0, id - this.#highest - 1);
  }

  /** How an id stands to the ones before. One that is new becomes the highest. */
  take(id: number, time: number): IdOrder {
    const highest = this.#highest;
    const isNew =
      highest === undefined ||
      id > highest ||
      (time > this.#highestTime && ++this.#outdatedInARow > IDS_OUTDATED_IN_A_ROW_MAX);
    if (!isNew) return id === highest ? "repeated" : "outdated";
    this.#highest = id;
    this.#highestTime = time;
    this.#outdatedInARow = 0;
    return "new";
  }
}
