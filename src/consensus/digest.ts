import { sha256 } from "@noble/hashes/sha2.js";

/** A SHA-256 as 64 hexadecimal digits: the id of a block. */
export type Digest = string;

/** Words of a digest in a record. */
export const DIGEST_WORDS = 8;

const DIGITS_PER_WORD = 8;
const DIGIT_0 = 0x30;
const LETTER_A = 0x61;

/** Both are powers of two. */
const DIGESTS_REMEMBERED = 4096;
const HASHES_REMEMBERED = 1024;

/** A digest as text and as words. */
interface Spelling {
  readonly digest: Digest;
  readonly words: Int32Array;
}

/** By their first words: the digests that were read or written last, so that spelling one out is rare. */
const spellings = new Array<Spelling | undefined>(DIGESTS_REMEMBERED);

interface Hashed {
  readonly words: Int32Array;
  readonly digest: Digest;
}

/**
 * A cache of recent hashes. Replicas of one process hash the same blocks one after the other, and again from their
 * disks.
 */
const hashes = new Array<Hashed | undefined>(HASHES_REMEMBERED);

/** The SHA-256 of int32 words, each as four bytes, the lowest first, whatever the machine. */
export function digestOf(words: Int32Array): Digest {
  const place = placeOf(words);
  const known = hashes[place];
  if (known !== undefined && sameWords(known.words, words)) return known.digest;
  const bytes = sha256(bytesOf(words));
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const digest = readDigest(
    Int32Array.from({ length: DIGEST_WORDS }, (_, i) => view.getInt32(4 * i)),
    0,
  );
  hashes[place] = { words: words.slice(), digest };
  return digest;
}

/** Int32 words as bytes, the lowest of each word first. */
export function bytesOf(words: Int32Array): Uint8Array {
  const bytes = new Uint8Array(words.length * 4);
  for (let i = 0; i < words.length; i++) {
    const word = words[i];
    bytes[4 * i] = word;
    bytes[4 * i + 1] = word >>> 8;
    bytes[4 * i + 2] = word >>> 16;
    bytes[4 * i + 3] = word >>> 24;
  }
  return bytes;
}

/** Bytes, a multiple of four, as int32 words: the inverse of `bytesOf`. */
export function wordsOf(bytes: Uint8Array): Int32Array {
  const words = new Int32Array(bytes.length / 4);
  for (let i = 0; i < words.length; i++) {
    const at = 4 * i;
    words[i] = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
  }
  return words;
}

export function writeDigest(digest: Digest, words: Int32Array, at: number): void {
  const first = wordOf(digest, 0);
  const known = spellings[first & (DIGESTS_REMEMBERED - 1)];
  if (known?.digest === digest) {
    for (let i = 0; i < DIGEST_WORDS; i++) words[at + i] = known.words[i];
    return;
  }
  words[at] = first;
  for (let i = 1; i < DIGEST_WORDS; i++) words[at + i] = wordOf(digest, i);
}

export function readDigest(words: Int32Array, at: number): Digest {
  const place = words[at] & (DIGESTS_REMEMBERED - 1);
  const known = spellings[place];
  if (known !== undefined && isSpelt(known, words, at)) return known.digest;
  let digest = "";
  for (let i = 0; i < DIGEST_WORDS; i++) digest += (words[at + i] >>> 0).toString(16).padStart(DIGITS_PER_WORD, "0");
  spellings[place] = { digest, words: words.slice(at, at + DIGEST_WORDS) };
  return digest;
}

export function sameWords(a: Int32Array, b: Int32Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

function isSpelt(known: Spelling, words: Int32Array, at: number): boolean {
  for (let i = 0; i < DIGEST_WORDS; i++) if (known.words[i] !== words[at + i]) return false;
  return true;
}

/** One of the words that a digest's digits stand for. */
function wordOf(digest: Digest, place: number): number {
  let word = 0;
  for (let at = place * DIGITS_PER_WORD; at < (place + 1) * DIGITS_PER_WORD; at++) {
    const code = digest.charCodeAt(at);
    word = (word << 4) | (code < LETTER_A ? code - DIGIT_0 : code - LETTER_A + 10);
  }
  return word;
}

function placeOf(words: Int32Array): number {
  let hash = words.length;
  for (let i = 0; i < words.length; i++) hash = Math.imul(hash ^ words[i], 0x9e3779b1) ^ (hash >>> 15);
  return (hash ^ (hash >>> 16)) & (HASHES_REMEMBERED - 1);
}
