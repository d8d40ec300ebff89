/** Counts events in consecutive windows of time, against a limit. */
export class RateWindow {
  readonly #eventsMax: number;
  readonly #windowMs: number;
  #endMs = -Infinity;
  #events = 0;

  constructor({ eventsMax, windowMs = 1_000 }: { readonly eventsMax: number; readonly windowMs?: number }) {
    this.#eventsMax = eventsMax;
    this.#windowMs = windowMs;
  }

  /** Counts one event. @returns whether it is within the limit */
  admits(nowMs: number): boolean {
    if (nowMs >= this.#endMs) {
      this.#endMs = nowMs + this.#windowMs;
      this.#events = 0;
    }
    return ++this.#events <= this.#eventsMax;
  }
}
