import { createHash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { basename } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { createGunzip, createZstdDecompress, type Gunzip } from "node:zlib";

import { errorMessage, UserError } from "../../core/errors.ts";
import type { ReadOptions, TextSource } from "./line-reader.ts";

/** Bytes that are read from disk at a time. */
const READ_BYTES = 128 * 1024;
/** Bytes that are unpacked at a time. In gzip they expand 1,032-fold at most. */
const UNPACK_BYTES = 32 * 1024;

export type Packing = "plain" | "gzip" | "zstd" | "zip" | "parquet" | "feather" | "dataset";

/** By a file's first bytes, in hexadecimal. */
const PACKINGS = [
  ["1f8b", "gzip"],
  ["28b52ffd", "zstd"],
  // pzstd begins with a frame that is to be skipped.
  ["502a4d18", "zstd"],
  ["504b0304", "zip"],
  ["50415231", "parquet"],
  ["4152524f5731", "feather"],
  ["89545344", "dataset"],
] as const;
const UNSUPPORTED = [
  ["fd377a585a", "is packed with xz", "unpack it with xz -dk"],
  ["425a68", "is packed with bzip2", "unpack it with bzip2 -dk"],
  ["377abcaf", "is a 7z archive", "unpack it with 7z x"],
  ["52617221", "is a RAR archive", "unpack it"],
  ["04224d18", "is packed with LZ4", "unpack it with lz4 -d"],
  ["89484446", "is an HDF5 file", "export it as CSV"],
  ["fffe0000", "is encoded in UTF-32", "save it as UTF-8"],
  ["0000feff", "is encoded in UTF-32", "save it as UTF-8"],
  ["d0cf11e0", "is an Excel workbook", "save it as CSV"],
] as const;
const NOT_TEXT: Partial<Record<Packing, string>> = {
  parquet: "is a Parquet file, expected text: export it as CSV",
  feather: "is a Feather file, expected text: export it as CSV",
  dataset: "is a dataset already: give it to a run with --data",
};

/** A recording as it lies on disk. */
export interface InputFile {
  readonly path: string;
  readonly name: string;
  readonly bytes: number;
  readonly packing: Packing;
}

/** @throws {UserError} where the file cannot be read, is empty, or has an unsupported format. */
export function inspectInput(path: string): InputFile {
  const fd = openInput(path);
  try {
    const stat = fstatSync(fd);
    if (!stat.isFile()) throw new UserError(`${path}: is no file`);
    if (stat.size === 0) throw new UserError(`${path}: is empty`);
    const start = Buffer.alloc(8);
    readSync(fd, start, 0, start.length, 0);
    const hex = start.toString("hex");
    for (const [magic, what, remedy] of UNSUPPORTED) {
      if (hex.startsWith(magic))
        throw new UserError(`${path}: ${what}, expected text (plain, gzip, Zstandard or zip): ${remedy}`);
    }
    const packing = PACKINGS.find(([magic]) => hex.startsWith(magic))?.[1] ?? "plain";
    return { path, name: basename(path), bytes: stat.size, packing };
  } finally {
    closeSync(fd);
  }
}

/** SHA-256 of a file as it lies on disk, in hexadecimal. */
export async function hashInput(input: InputFile, options: ReadOptions): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of readPieces(input, options)) hash.update(piece);
  return hash.digest("hex");
}

export function isText(input: InputFile): boolean {
  return NOT_TEXT[input.packing] === undefined;
}

/** The text in a plain or compressed file. @throws {UserError} for a binary format */
export function fileSource(input: InputFile): TextSource {
  const { name, path, bytes, packing } = input;
  if (!isText(input)) throw new UserError(`${path}: ${NOT_TEXT[packing]}`);
  const pieces: TextSource["pieces"] = (options) =>
    packing === "plain" ? readPieces(input, options) : unpack(readPieces(input, options), packing);
  return { name, place: path, bytes, pieces };
}

/** Feeds the unpacker by hand: a pipeline would drop what it has unpacked but not delivered when it meets damage. */
export async function* unpack(
  packed: AsyncIterable<Buffer>,
  packing: Packing,
): AsyncGenerator<Buffer, string | undefined> {
  const ready: Buffer[] = [];
  const damages: string[] = [];
  let wake: (() => void) | undefined;
  const open = (): Gunzip =>
    (packing === "gzip" ? createGunzip() : createZstdDecompress())
      .on("data", (piece: Buffer) => void ready.push(piece))
      .on("error", (error) => void damages.push(error.message))
      .on("close", () => wake?.());
  let stream = open();
  const feed = (piece: Buffer | undefined): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
      if (stream.closed) resolve();
      else if (piece === undefined) stream.end();
      else stream.write(piece, () => resolve());
    });
  try {
    for await (const piece of packed) {
      for (let at = 0; at < piece.length;) {
        const [part, before] = [piece.subarray(at, at + UNPACK_BYTES), stream.bytesWritten];
        await feed(part);
        const taken = stream.bytesWritten - before;
        at += taken;
        if (taken < part.length) await feed(undefined);
        yield* ready.splice(0);
        if (taken === part.length) continue;
        if (packing === "gzip" || damages.length > 0 || stream.bytesWritten === 0)
          return damages.at(0) ?? "data follows the end of the packed stream";
        // Node's Zstandard stream ends with a frame, and a file may have many.
        stream = open();
      }
    }
    await feed(undefined);
    yield* ready;
    return damages.at(0);
  } finally {
    stream.destroy();
  }
}

async function* readPieces(input: InputFile, options: ReadOptions): AsyncGenerator<Buffer, undefined> {
  const fd = openInput(input.path);
  try {
    for (let position = 0; ;) {
      options.signal?.throwIfAborted();
      // Each piece is its own memory: the unpacker still reads it while the next one is read from disk.
      const piece = Buffer.allocUnsafe(READ_BYTES);
      const bytes = readSync(fd, piece, 0, READ_BYTES, position);
      if (bytes === 0) return;
      position += bytes;
      yield piece.subarray(0, bytes);
      options.onBytesRead?.(bytes);
      // Signals such as Ctrl-C and the progress bar get their turn.
      await nextTurn();
    }
  } finally {
    closeSync(fd);
  }
}

function openInput(path: string): number {
  try {
    return openSync(path, "r");
  } catch (error) {
    throw new UserError(`${path}: cannot be opened: ${errorMessage(error)}`);
  }
}
