import { hashParts } from "../core/hash.ts";
import { ln } from "../core/portable-math.ts";

const ROUNDS = 10;
const MULTIPLIER_A = 0xd2511f53n;
const MULTIPLIER_B = 0xcd9e8d57n;
const WEYL_A = 0x9e3779b9 | 0;
const WEYL_B = 0xbb67ae85 | 0;

/** Two products, and their lower and upper halves. V8 compiles a bigint product that is stored here to one multiply. */
const products = new BigUint64Array(2);
const halves = new Int32Array(products.buffer);

/**
 * Random numbers by number: the one called (a, b) is the same whenever it is asked for and whatever was asked before.
 * Philox4x32-10 (Salmon, Moraes, Dror and Shaw 2011, "Parallel random numbers: as easy as 1, 2, 3").
 */
export class CounterStream {
  readonly #keyA: number;
  readonly #keyB: number;
  /** The last block. */
  readonly #words = new Int32Array(4);

  constructor(keyA: number, keyB: number) {
    this.#keyA = keyA;
    this.#keyB = keyB;
  }

  /** The stream of (run seed, component name, purpose), as `RandomStream.named` has them. */
  static named(seed: number, component: string, purpose: string): CounterStream {
    const [keyA, keyB] = hashParts([String(seed), component, purpose]);
    return new CounterStream(keyA, keyB);
  }

  /** Number (a, b) of standard normal draws; a and b are int32. By Marsaglia's polar method. */
  normal(a: number, b: number): number {
    for (let attempt = 0; ; attempt++) {
      const words = this.block(a, b, attempt, 0);
      const u = 2 * uniform(words[0], words[1]) - 1;
      const v = 2 * uniform(words[2], words[3]) - 1;
      const square = u * u + v * v;
      if (square < 1 && square > 0) return u * Math.sqrt((-2 * ln(square)) / square);
    }
  }

  /** 128 random bits for a counter of four int32 words; valid until the next call. */
  block(a: number, b: number, c: number, d: number): Int32Array {
    let first = a | 0;
    let second = b | 0;
    let third = c | 0;
    let fourth = d | 0;
    let keyA = this.#keyA | 0;
    let keyB = this.#keyB | 0;
    for (let round = 0; round < ROUNDS; round++) {
      products[0] = BigInt(first >>> 0) * MULTIPLIER_A;
      products[1] = BigInt(third >>> 0) * MULTIPLIER_B;
      first = halves[3] ^ second ^ keyA;
      second = halves[2];
      third = halves[1] ^ fourth ^ keyB;
      fourth = halves[0];
      keyA = (keyA + WEYL_A) | 0;
      keyB = (keyB + WEYL_B) | 0;
    }
    const words = this.#words;
    words[0] = first;
    words[1] = second;
    words[2] = third;
    words[3] = fourth;
    return words;
  }
}

/** Uniform in [0, 1), with 53 random bits. */
function uniform(high: number, low: number): number {
  return ((high >>> 5) * 0x4000000 + (low >>> 6)) / 0x20000000000000;
}
