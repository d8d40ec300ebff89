/** A slow network. Messages keep their order, also when the delay changes. */
export class DelayLine {
  oneWayMs = 0;
  readonly #waiting: { readonly dueMs: number; readonly deliver: () => void }[] = [];

  get isOff(): boolean {
    return this.oneWayMs === 0 && this.#waiting.length === 0;
  }

  pass(deliver: () => void): void {
    if (this.isOff) deliver();
    else this.#waiting.push({ dueMs: performance.now() + this.oneWayMs, deliver });
  }

  /** Delivers what is due. */
  release(nowMs: number): void {
    while (this.#waiting.length > 0 && this.#waiting[0].dueMs <= nowMs) this.#waiting.shift()?.deliver();
  }
}
