import { exp } from "../../core/portable-math.ts";
import type { Nanos } from "../../core/units.ts";

/** Rates of decay from e³ down to e⁻³⁰, in units of 1 / τ. */
const LOG_RATES = Array.from({ length: 34 }, (_, at) => 3 - at);

/**
 * The sum of all pushes so far, each decayed by G(t) = (1 + t / τ)^-β (Bouchaud, Gefen, Potters and Wyart 2004).
 * G is a mixture of exponentials with gamma-distributed rates, so a few of them replace the history, to within 0.3%.
 */
export class Propagator {
  value = 0;
  readonly #ratesPerNs: Float64Array;
  readonly #weights: Float64Array;
  readonly #parts = new Float64Array(LOG_RATES.length);

  constructor({ exponent, halfLifeNs }: { readonly exponent: number; readonly halfLifeNs: Nanos }) {
    const tauNs = halfLifeNs / (exp(Math.LN2 / exponent) - 1);
    const weights = Float64Array.from(LOG_RATES, (logRate) => exp(exponent * logRate - exp(logRate)));
    // The last one stands for all slower ones, which form a geometric series.
    weights[weights.length - 1] /= 1 - exp(-exponent);
    const total = weights.reduce((sum, weight) => sum + weight);
    this.#weights = weights.map((weight) => weight / total);
    this.#ratesPerNs = Float64Array.from(LOG_RATES, (logRate) => exp(logRate) / tauNs);
  }

  copy(other: Propagator): void {
    this.#parts.set(other.#parts);
    this.value = other.value;
  }

  /** Adds a push, and then lets time pass. */
  advance(push: number, elapsedNs: Nanos): void {
    const parts = this.#parts;
    let sum = 0;
    for (let at = 0; at < parts.length; at++) {
      parts[at] = (parts[at] + push * this.#weights[at]) * exp(-this.#ratesPerNs[at] * elapsedNs);
      sum += parts[at];
    }
    this.value = sum;
  }
}
