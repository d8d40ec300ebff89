import { exp } from "../core/portable-math.ts";
import type { Nanos } from "../core/units.ts";
import { NS_PER_SECOND } from "../core/units.ts";
import { CounterStream } from "./counter-stream.ts";

export interface HeadlineOptions {
  /** One headline comes in each stretch of this length, at a random time. */
  readonly every: Nanos;
  /** It moves the value up or down by this much. */
  readonly percent: number;
  /** The business time that it adds while the market takes it in. */
  readonly surge: Nanos;
}

/** The market takes this long to take a headline in. */
export const HEADLINE_NS: Nanos = 10 * NS_PER_SECOND;

/**
 * Rare news that makes the value jump and trading surge (Andersen, Bollerslev, Diebold and Vega 2003). Times and
 * directions depend on seed and name alone.
 */
export class Headlines {
  readonly #options: HeadlineOptions;
  readonly #noise: CounterStream;
  /** By stretch, as far as anybody has asked: when its headline begins, and the sum of all directions before it. */
  readonly #timesNs: Nanos[] = [];
  readonly #sums = [0];
  /** The last answer of `factorAt`, which rarely changes. */
  readonly #last = { sum: 0, factor: 1 };

  constructor(options: HeadlineOptions & { readonly seed: number; readonly name: string }) {
    this.#options = options;
    this.#noise = CounterStream.named(options.seed, options.name, "headlines");
  }

  /** What all headlines so far have multiplied the value by. */
  factorAt(timeNs: Nanos): number {
    const stretch = this.#stretchAt(timeNs);
    const before = this.#sums[stretch];
    const sum = before + (this.#sums[stretch + 1] - before) * this.#shareTakenIn(stretch, timeNs);
    const last = this.#last;
    if (sum !== last.sum) Object.assign(last, { sum, factor: exp((sum * this.#options.percent) / 100) });
    return last.factor;
  }

  /** The business time that all headlines so far have added. */
  surgeAt(timeNs: Nanos): Nanos {
    const stretch = this.#stretchAt(timeNs);
    return this.#options.surge * (stretch + this.#shareTakenIn(stretch, timeNs));
  }

  /** When the headline with this number, from 0, begins, and by what percentage it moves the value. */
  numbered(stretch: number): { readonly timeNs: Nanos; readonly percent: number } {
    this.#drawUpTo(stretch);
    const direction = this.#sums[stretch + 1] - this.#sums[stretch];
    return { timeNs: this.#timesNs[stretch], percent: direction * this.#options.percent };
  }

  #shareTakenIn(stretch: number, timeNs: Nanos): number {
    return Math.min(1, Math.max(0, (timeNs - this.#timesNs[stretch]) / HEADLINE_NS));
  }

  #stretchAt(timeNs: Nanos): number {
    const stretch = Math.floor(timeNs / this.#options.every);
    this.#drawUpTo(stretch);
    return stretch;
  }

  #drawUpTo(stretch: number): void {
    const { every } = this.#options;
    for (let next = this.#timesNs.length; next <= stretch; next++) {
      const [when, direction] = this.#noise.block(next, 0, 0, 0);
      this.#timesNs.push(next * every + ((when >>> 0) / 0x1_0000_0000) * (every - HEADLINE_NS));
      this.#sums.push(this.#sums[next] + (direction < 0 ? -1 : 1));
    }
  }
}
