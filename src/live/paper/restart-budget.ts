/** The first pause; each further one is twice as long. */
const PAUSE_MS = 250;
const PAUSE_MS_MAX = 10_000;
/** Earlier failures are forgotten once a process has run this long. */
const FORGIVEN_MS = 60_000;
/** More failures than these in a row, and starting again does not help. */
export const RESTARTS_MAX = 6;

/** How long a process that fails waits until it is started again, and when it is given up. */
export class RestartBudget {
  #failures = 0;
  #startedMs = 0;

  onStart(nowMs: number): void {
    this.#startedMs = nowMs;
  }

  /** @returns the pause before the next start; undefined where there shall be none */
  onFailure(nowMs: number): number | undefined {
    if (nowMs - this.#startedMs > FORGIVEN_MS) this.#failures = 0;
    if (this.#failures === RESTARTS_MAX) return undefined;
    return Math.min(PAUSE_MS * 2 ** this.#failures++, PAUSE_MS_MAX);
  }
}
