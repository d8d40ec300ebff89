import { assert } from "../core/assert.ts";
import type { ByteSource } from "../store/journal/byte-source.ts";

/** A journal that is in memory. */
export class MemorySource implements ByteSource {
  readonly name: string;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array, name = "journal in memory") {
    this.#bytes = bytes;
    this.name = name;
  }

  get byteLength(): number {
    return this.#bytes.length;
  }

  read(into: Uint8Array, at: number, length: number, position: number): void {
    assert(position >= 0 && position + length <= this.#bytes.length, "a read outside the bytes");
    into.set(this.#bytes.subarray(position, position + length), at);
  }

  close(): void {
    // Nothing is held open.
  }
}
