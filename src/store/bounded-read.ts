// Reads files, streams and lines up to a limit. docs/reference/input-limits.md lists the readers.
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { UserError } from "../core/errors.ts";
import { LineSplitter } from "./import/line-splitter.ts";

const MIB = 2 ** 20;
const CHUNK_BYTES = 1 << 16;

/** Limits by what is read. */
export const BytesMax = {
  /** Keys, certificates, checksums and settings. */
  note: MIB,
  /** Source code, or one line of a log. */
  text: 64 * MIB,
  /** What grows with a run or a venue: manifests, caches, a desk's state, a list of markets. */
  state: 256 * MIB,
  /** A table that has to be in memory at once. */
  table: 2_048 * MIB,
} as const;

type Chunks = AsyncIterable<Uint8Array>;

export class TooLarge extends UserError {
  readonly found: number | "more";

  constructor(place: string, bytesMax: number, found: number | "more" = "more") {
    super(`${place}: expected at most ${bytesMax} bytes, found ${found}`);
    this.found = found;
  }
}

/** Reads a file, or a pipe, which has no size and may have no end. @throws {TooLarge} */
export function boundedFile(path: string, bytesMax: number): Buffer {
  const descriptor = openSync(path, "r");
  try {
    const { size } = fstatSync(descriptor);
    if (size > bytesMax) throw new TooLarge(path, bytesMax, size);
    let bytes = Buffer.alloc(size + 1);
    for (let total = 0; total <= bytesMax;) {
      if (total === bytes.length) bytes = Buffer.concat([bytes], Math.min(bytesMax + 1, 2 * total + CHUNK_BYTES));
      const count = readSync(descriptor, bytes, total, Math.min(bytes.length - total, 64 * MIB), null);
      if (count === 0) return bytes.subarray(0, total);
      total += count;
    }
    throw new TooLarge(path, bytesMax);
  } finally {
    closeSync(descriptor);
  }
}

/** Reads a stream or a response's body as UTF-8. @throws {TooLarge} as soon as it passes the limit */
export async function boundedText(chunks: Chunks | null, bytesMax: number, place: string): Promise<string> {
  const kept: Uint8Array[] = [];
  let total = 0;
  for await (const chunk of chunks ?? []) {
    total += chunk.length;
    if (total > bytesMax) throw new TooLarge(place, bytesMax);
    kept.push(chunk);
  }
  return new TextDecoder().decode(Buffer.concat(kept));
}

/** The lines of a stream, the last one even without its end. @throws {TooLarge} as soon as a line passes the limit */
export async function* boundedLines(
  chunks: AsyncIterable<Buffer>,
  lineBytesMax: number,
  place: string,
): AsyncGenerator<string, void> {
  const ready: string[] = [];
  const refuse = (number: number): never => {
    throw new TooLarge(`${place}, line ${number}`, lineBytesMax);
  };
  const splitter = new LineSplitter(
    { onLine: (line) => void ready.push(line), onOverlongLine: (_start, number) => refuse(number) },
    { lineBytesMax },
  );
  for await (const chunk of chunks) {
    splitter.push(chunk);
    yield* ready.splice(0);
    if (splitter.isSkipping) refuse(splitter.lines + 1);
  }
  splitter.end();
  yield* ready;
}
