/** The last so many values. */
export class LastValues {
  readonly #values: Float64Array;
  #next = 0;
  #count = 0;

  constructor(length: number) {
    this.#values = new Float64Array(length);
  }

  get isFull(): boolean {
    return this.#count === this.#values.length;
  }

  /** The one that the next push replaces, once it is full. */
  get oldest(): number {
    return this.#values[this.#next];
  }

  push(value: number): void {
    if (this.#values.length === 0) return;
    this.#values[this.#next] = value;
    this.#next = this.#next + 1 === this.#values.length ? 0 : this.#next + 1;
    if (this.#count < this.#values.length) this.#count++;
  }

  /** Recomputed oldest first, so that rounding errors do not accumulate. */
  sum(): number {
    let sum = 0;
    for (let place = 0; place < this.#count; place++) sum += this.#at(place);
    return sum;
  }

  /** Sum of the squares of their distances to a value. */
  squaresAround(center: number): number {
    let sum = 0;
    for (let place = 0; place < this.#count; place++) {
      const distance = this.#at(place) - center;
      sum += distance * distance;
    }
    return sum;
  }

  /** By age, from the oldest on. */
  #at(place: number): number {
    const length = this.#values.length;
    const index = (this.#count === length ? this.#next : 0) + place;
    return this.#values[index < length ? index : index - length];
  }
}
