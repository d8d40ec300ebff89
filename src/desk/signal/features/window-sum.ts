import { LastValues } from "./last-values.ts";

/** A sum over a fixed number of recent steps, including the current one. */
export class WindowSum {
  readonly #ended: LastValues;
  #endedSum = 0;
  #atHand = 0;
  /** Steps that must end before the window has seen everything. The first may have begun before observation did. */
  #missing: number;

  constructor(length: number) {
    this.#ended = new LastValues(length - 1);
    this.#missing = length;
  }

  /** NaN until the window is full: a sum over a part of it looks like a calm market. */
  get value(): number {
    return this.#missing > 0 ? Number.NaN : this.#endedSum + this.#atHand;
  }

  add(value: number): void {
    this.#atHand += value;
  }

  onStepEnd(): void {
    this.#ended.push(this.#atHand);
    this.#endedSum = this.#ended.sum();
    this.#atHand = 0;
    if (this.#missing > 0) this.#missing--;
  }
}
