import type { Readable } from "node:stream";
import { crc32 } from "node:zlib";

import { type Entry, openPromise, type ZipFile } from "yauzl";

import { errorMessage, UserError } from "../../core/errors.ts";
import type { ReadOptions, TextSource } from "./line-reader.ts";

/** Entries that a zip may list. A LOBSTER zip has three. */
export const ZIP_ENTRIES_MAX = 1_000;

/** An open zip file and what it lists. Entries are read as streams; several at once. */
export class ZipArchive {
  readonly path: string;
  readonly entries: readonly Entry[];
  readonly #zip: ZipFile;

  private constructor(path: string, zip: ZipFile, entries: readonly Entry[]) {
    this.path = path;
    this.#zip = zip;
    this.entries = entries;
  }

  /** @throws {UserError} where the file is no zip that can be read. */
  static async open(path: string): Promise<ZipArchive> {
    let zip: ZipFile | undefined;
    try {
      zip = await openPromise(path, { lazyEntries: true, autoClose: false });
      const entries: Entry[] = [];
      for await (const entry of zip.eachEntry()) {
        if (entries.length === ZIP_ENTRIES_MAX) throw new Error(`it lists more than ${ZIP_ENTRIES_MAX} files`);
        entries.push(entry);
      }
      return new ZipArchive(path, zip, entries);
    } catch (error) {
      zip?.close();
      throw new UserError(`${path}: is no zip that can be read: ${errorMessage(error)}`);
    }
  }

  /** The entries as texts. */
  sources(): TextSource[] {
    return this.entries.map((entry) => ({
      name: entry.fileName,
      place: `${this.path}: ${entry.fileName}`,
      bytes: entry.uncompressedSize,
      pieces: (options) => this.#pieces(entry, options),
    }));
  }

  async *#pieces(entry: Entry, { signal, onBytesRead }: ReadOptions): AsyncGenerator<Buffer, string | undefined> {
    let stream: Readable;
    try {
      stream = await this.#zip.openReadStreamPromise(entry);
    } catch (error) {
      throw new UserError(`${this.path}: ${entry.fileName} cannot be read: ${errorMessage(error)}`);
    }
    const pieces = stream[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    try {
      for (let crc = 0; ;) {
        signal?.throwIfAborted();
        const piece = await pieces.next().catch(errorMessage);
        if (typeof piece === "string") return piece;
        if (piece.done === true) return crc === entry.crc32 ? undefined : "its checksum does not match";
        crc = crc32(piece.value, crc);
        yield piece.value;
        onBytesRead?.(piece.value.length);
      }
    } finally {
      stream.destroy();
    }
  }

  close(): void {
    this.#zip.close();
  }
}
