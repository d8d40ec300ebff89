import type { Drawdown } from "../track-record.ts";

const DEEPEST_KEPT = 5;

/**
 * Drawdown: equity / highest equity so far − 1, from the starting balance on, as in empyrical, but over every mark.
 * A drawdown lasts from its peak until the peak is regained, or until the end.
 */
export class DrawdownTracker {
  #deepest: Drawdown[] = [];
  #longestMs = 0;
  #peak = NaN;
  #peakMs = NaN;
  #bottomMs = NaN;
  #depth = 0;

  constructor(startMs: number, equity: number) {
    this.#peakMs = startMs;
    this.#peak = equity;
  }

  get peak(): number {
    return this.#peak;
  }

  /** @returns the current drawdown, zero or negative */
  add(timeMs: number, equity: number): number {
    if (equity >= this.#peak) {
      if (this.#depth < 0) this.#close(timeMs, timeMs);
      this.#peak = equity;
      this.#peakMs = timeMs;
      return 0;
    }
    const depth = this.depthOf(equity);
    if (depth < this.#depth) {
      this.#depth = depth;
      this.#bottomMs = timeMs;
    }
    return depth;
  }

  depthOf(equity: number): number {
    return this.#peak > 0 ? equity / this.#peak - 1 : 0;
  }

  finish(endMs: number): { drawdowns: readonly Drawdown[]; longestDrawdownMs: number } {
    if (this.#depth < 0) this.#close(endMs, null);
    return { drawdowns: this.#deepest, longestDrawdownMs: this.#longestMs };
  }

  #close(endMs: number, recoveredMs: number | null): void {
    const depth = this.#depth;
    this.#depth = 0;
    this.#longestMs = Math.max(this.#longestMs, endMs - this.#peakMs);
    if (depth >= (this.#deepest.at(DEEPEST_KEPT - 1)?.depth ?? 0)) return;
    this.#deepest.push({ depth, peakMs: this.#peakMs, bottomMs: this.#bottomMs, recoveredMs });
    this.#deepest = this.#deepest.toSorted((a, b) => a.depth - b.depth).slice(0, DEEPEST_KEPT);
  }
}
