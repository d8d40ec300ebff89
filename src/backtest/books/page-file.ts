import { readSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { assert } from "../../core/assert.ts";
import { errorMessage, UserError } from "../../core/errors.ts";
import { openScratchFile } from "../../store/scratch-file.ts";

/** Unpacking costs a run more than reading does, so only the pages after these are packed. */
const PLAIN_PAGES = 2_048;
const FASTEST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** Pages of one size in a temporary file. */
export class PageFile {
  /** The first page needs no file, so that a program's many small books use up no descriptors. */
  #first: Int32Array | undefined;
  #fd = -1;
  /** By page: where it ends in the file. */
  readonly #ends: number[] = [0];
  readonly #plainPages: number;

  constructor(plainPages: number = PLAIN_PAGES) {
    this.#plainPages = plainPages;
  }

  /** @throws {UserError} if there is no room */
  add(page: Int32Array): void {
    if (this.#first === undefined) {
      this.#first = page.slice();
      return;
    }
    const number = this.#ends.length;
    const stored = number < this.#plainPages ? page : zstdCompressSync(page, FASTEST);
    try {
      if (number === 1) this.#fd = openScratchFile(this);
      writeFileSync(this.#fd, stored);
    } catch (error) {
      throw new UserError(
        `the order book cannot be kept in ${tmpdir()}: ${errorMessage(error)}; TMPDIR names another folder`,
      );
    }
    this.#ends.push(this.#ends[number - 1] + stored.byteLength);
  }

  read(number: number, into: Int32Array): void {
    if (number === 0) return into.set(this.#first ?? []);
    const start = this.#ends[number - 1];
    const length = this.#ends[number] - start;
    const stored = number < this.#plainPages ? into : Buffer.allocUnsafe(length);
    const found = readSync(this.#fd, stored, 0, length, start);
    assert(found === length, "a page is read whole");
    if (stored === into) return;
    const sizes = { chunkSize: into.byteLength + 1, maxOutputLength: into.byteLength };
    new Uint8Array(into.buffer).set(zstdDecompressSync(stored, sizes));
  }
}
