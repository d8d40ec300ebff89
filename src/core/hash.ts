/** Words of one record: every command, report, book delta and message consists of one or more of these. */
export const RECORD_WORDS = 16;

const PRIME_A = 0x9e3779b1 | 0;
const PRIME_B = 0x85ebca77 | 0;
const PRIME_C = 0xc2b2ae3d | 0;
const PRIME_D = 0x27d4eb2f | 0;

/**
 * A rolling 128-bit hash in four parallel lanes, so that a 16-word record costs four steps and not sixteen. It proves
 * that two runs emitted the same words; it is not cryptographic, so collisions can be made on purpose. The primes are
 * those of xxHash (Yann Collet, BSD).
 */
export class RollingHash {
  #a = 0x243f6a88;
  #b = 0x85a308d3 | 0;
  #c = 0x13198a2e;
  #d = 0x03707344;

  /** Adds the 16 int32 words that start at `at`. */
  record(words: Int32Array, at: number): void {
    let a = this.#a;
    let b = this.#b;
    let c = this.#c;
    let d = this.#d;
    for (let i = at; i < at + RECORD_WORDS; i += 4) {
      a = Math.imul(a ^ words[i], PRIME_A);
      b = Math.imul(b ^ words[i + 1], PRIME_B);
      c = Math.imul(c ^ words[i + 2], PRIME_C);
      d = Math.imul(d ^ words[i + 3], PRIME_D);
      a = (((a << 13) | (a >>> 19)) + b) | 0;
      c = (((c << 15) | (c >>> 17)) + d) | 0;
      b = ((b ^ (b >>> 15)) + c) | 0;
      d = ((d ^ (d >>> 13)) + a) | 0;
    }
    this.#a = a;
    this.#b = b;
    this.#c = c;
    this.#d = d;
  }

  /** Adds four int32 words. */
  four(w0: number, w1: number, w2: number, w3: number): void {
    let a = Math.imul(this.#a ^ w0, PRIME_A);
    let b = Math.imul(this.#b ^ w1, PRIME_B);
    let c = Math.imul(this.#c ^ w2, PRIME_C);
    let d = Math.imul(this.#d ^ w3, PRIME_D);
    a = (((a << 13) | (a >>> 19)) + b) | 0;
    c = (((c << 15) | (c >>> 17)) + d) | 0;
    b = ((b ^ (b >>> 15)) + c) | 0;
    d = ((d ^ (d >>> 13)) + a) | 0;
    this.#a = a;
    this.#b = b;
    this.#c = c;
    this.#d = d;
  }

  /** Adds a text, by UTF-16 code unit and length, so that "ab","c" differs from "a","bc". */
  text(text: string): void {
    for (let i = 0; i < text.length; i++) this.four(text.charCodeAt(i), i, 0, 0);
    this.four(text.length, -1, -1, -1);
  }

  /** Adds a long text, eight UTF-16 code units at a time. The result differs from that of `text`. */
  longText(text: string): void {
    const whole = text.length & ~7;
    for (let i = 0; i < whole; i += 8) {
      this.four(
        text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16),
        text.charCodeAt(i + 2) | (text.charCodeAt(i + 3) << 16),
        text.charCodeAt(i + 4) | (text.charCodeAt(i + 5) << 16),
        text.charCodeAt(i + 6) | (text.charCodeAt(i + 7) << 16),
      );
    }
    // The remaining characters, and their number.
    this.text(text.slice(whole));
    this.four(text.length, -1, -1, -1);
  }

  /** One of the four finished words; the state does not change. */
  word(index: 0 | 1 | 2 | 3): number {
    let h = 0;
    // The lanes are mixed one after the other, because the same change in several lanes must not cancel out.
    for (let step = 0; step < 4; step++) {
      h ^= this.#lane((index + step) & 3);
      h = Math.imul(h ^ (h >>> 15), PRIME_B);
      h = Math.imul(h ^ (h >>> 13), PRIME_C);
    }
    return h ^ (h >>> 16);
  }

  #lane(place: number): number {
    if (place < 2) return place === 0 ? this.#a : this.#b;
    return place === 2 ? this.#c : this.#d;
  }

  /** 32 hexadecimal digits. */
  digest(): string {
    return ([0, 1, 2, 3] as const).map((i) => (this.word(i) >>> 0).toString(16).padStart(8, "0")).join("");
  }
}

/** Four int32 words that hash the given parts; parts with the same concatenation have different hashes. */
export function hashParts(parts: readonly string[]): readonly [number, number, number, number] {
  const hash = new RollingHash();
  for (const part of parts) hash.text(part);
  return [hash.word(0), hash.word(1), hash.word(2), hash.word(3)];
}
