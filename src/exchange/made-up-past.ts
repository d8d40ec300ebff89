import { DAY_MS } from "../core/bar-interval.ts";
import { hashParts } from "../core/hash.ts";

/** Of the part that all symbols share, and of each one's own: about 3% a day together. */
const DAILY_VOLATILITY = 0.021;
/** The walk is tied down every two years, so that prices stay plausible. */
const LONGEST_MS = 2 ** 26 * 1_000;
const SHORTEST_MS = 500;
const STEPS_A_CANDLE = 8;
const TURNOVER_A_MS = 2;

/** A random walk that depends on symbol and time alone, so that any page of any interval can be made by itself. */
export class MadeUpPast {
  readonly #seed: number;
  readonly #anchor: { readonly log: number; readonly price: number };

  /** @param through a point of the path */
  constructor(symbol: string, through: { readonly timeMs: number; readonly price: number }) {
    [this.#seed] = hashParts([symbol]);
    this.#anchor = { log: this.#logAt(through.timeMs), price: through.price };
  }

  /** @returns open, high, low and close, and what was traded in the quote asset */
  candle(fromMs: number, toMs: number): { readonly prices: readonly number[]; readonly turnover: number } {
    const { log, price } = this.#anchor;
    const path = Array.from(
      { length: STEPS_A_CANDLE + 1 },
      (_, step) => price * Math.exp(this.#logAt(fromMs + ((toMs - fromMs) * step) / STEPS_A_CANDLE) - log),
    );
    return {
      prices: [path[0], Math.max(...path), Math.min(...path), path[STEPS_A_CANDLE]],
      turnover: (toMs - fromMs) * TURNOVER_A_MS * Math.exp(draw(~this.#seed, fromMs / 1_000) / 2),
    };
  }

  /** Lévy's construction of a Brownian bridge: a random tent over each span, each half of it, and so on. */
  #logAt(timeMs: number): number {
    let sum = 0;
    for (let spanMs = LONGEST_MS, level = 1; spanMs >= SHORTEST_MS; spanMs /= 2, level++) {
      const index = Math.floor(timeMs / spanMs);
      const tent = 0.5 - Math.abs(timeMs / spanMs - index - 0.5);
      sum += tent * Math.sqrt(spanMs / DAY_MS) * (draw(level, index) + draw(this.#seed + level, index));
    }
    return DAILY_VOLATILITY * sum;
  }
}

/** Uniform, with mean 0 and variance 1, by MurmurHash3's finalizer. */
function draw(stream: number, index: number): number {
  let bits = Math.imul(stream, 0x9e_37_79_b1) ^ Math.imul(index, 0xcc_9e_2d_51);
  bits = Math.imul(bits ^ (bits >>> 16), 0x85_eb_ca_6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2_b2_ae_35);
  return ((bits ^ (bits >>> 16)) / 2 ** 31) * Math.sqrt(3);
}
