import { UserError } from "../../core/errors.ts";
import { decoderFor } from "../text-encoding.ts";
import { LINE_BYTES_MAX, type LineHandler, LineSplitter } from "./line-splitter.ts";
import type { LineFault } from "./quarantine.ts";

/** A text on disk: a plain or compressed file, or an entry of a zip. It can be read many times. */
export interface TextSource {
  /** The file's or the entry's own name. */
  readonly name: string;
  /** How messages refer to it: the path, and the entry within a zip. */
  readonly place: string;
  /** What `onBytesRead` adds up to in one pass. */
  readonly bytes: number;
  /** Yields the unpacked bytes, and returns what is wrong with the packing, if anything. */
  pieces(options: ReadOptions): AsyncGenerator<Buffer, string | undefined>;
}

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onBytesRead?: (bytes: number) => void;
  /** Stops after about this many unpacked bytes. */
  readonly bytesMax?: number;
}

/** A line, or the start of one that was too long. */
export interface TextLine {
  readonly number: number;
  readonly text: string;
  readonly isOverlong: boolean;
}

export const OVERLONG: LineFault = { code: "line-too-long", reason: `the line is longer than ${LINE_BYTES_MAX} bytes` };

/** Lines by which a format is recognised. */
export const HEAD_LINES_MAX = 1_000;

/**
 * Hands out the lines of a text one by one, so that several texts can be read side by side. Reads UTF-8 and UTF-16, with
 * LF, CRLF or CR line ends. `reader.take() ?? (await reader.next())` awaits once per piece instead of once per line.
 */
export class LineReader {
  /** What is wrong with the packing; known after the last line. */
  damage: string | undefined;
  readonly #pieces: AsyncGenerator<Buffer, string | undefined>;
  readonly #splitter = new LineSplitter({
    // Files that were joined have byte-order marks in the middle.
    onLine: (text, number) =>
      void this.#ready.push({ text: text.startsWith("\uFEFF") ? text.slice(1) : text, number, isOverlong: false }),
    onOverlongLine: (text, number) => void this.#ready.push({ text, number, isOverlong: true }),
  });
  #transcode: ((piece: Buffer) => Buffer) | undefined;
  #ready: TextLine[] = [];
  #next = 0;
  #bytesLeft: number;

  constructor(source: TextSource, options: ReadOptions) {
    this.#pieces = source.pieces(options);
    this.#bytesLeft = options.bytesMax ?? Infinity;
  }

  /** The next line, if it is already in memory. */
  take(): TextLine | undefined {
    return this.#next < this.#ready.length ? this.#ready[this.#next++] : undefined;
  }

  /** The next line; undefined at the end. */
  async next(): Promise<TextLine | undefined> {
    while (this.#next === this.#ready.length && this.#bytesLeft > 0) {
      this.#ready = [];
      this.#next = 0;
      const piece = await this.#pieces.next();
      if (piece.done === true) {
        this.damage = piece.value;
        this.#bytesLeft = 0;
      } else {
        this.#transcode ??= transcoder(piece.value);
        this.#splitter.push(this.#transcode(piece.value));
        this.#bytesLeft -= piece.value.length;
        this.damage = this.#splitter.damage;
        if (this.damage !== undefined) this.#bytesLeft = 0;
      }
      if (this.#bytesLeft <= 0) this.#splitter.end();
    }
    return this.take();
  }

  async close(): Promise<void> {
    await this.#pieces.return(undefined);
  }
}

/** Gives every line to a handler, which is faster than taking them. @returns what is wrong with the packing */
export async function pushLines(
  source: TextSource,
  handler: LineHandler,
  options: ReadOptions,
): Promise<string | undefined> {
  const splitter = new LineSplitter(handler);
  const pieces = source.pieces(options);
  let transcode: ((piece: Buffer) => Buffer) | undefined;
  try {
    let piece = await pieces.next();
    for (; piece.done !== true; piece = await pieces.next()) {
      transcode ??= transcoder(piece.value);
      splitter.push(transcode(piece.value));
      if (splitter.damage !== undefined) return splitter.damage;
    }
    splitter.end();
    return piece.value;
  } finally {
    await pieces.return(undefined);
  }
}

/** The first lines of a text, at a cost that does not depend on its size. */
export async function readHead(source: TextSource): Promise<string[]> {
  const reader = new LineReader(source, { bytesMax: 2 * LINE_BYTES_MAX });
  const head: string[] = [];
  try {
    while (head.length < HEAD_LINES_MAX) {
      const line = reader.take() ?? (await reader.next());
      if (line === undefined) break;
      head.push(line.text);
    }
    // Read as text, it would lose the first line of each file.
    if (/^[^]{0,256}\0ustar/.test(head[0] ?? ""))
      throw new UserError(`${source.place}: is a tar archive, expected text or a zip: unpack it with tar -xf`);
    return head;
  } finally {
    await reader.close();
  }
}

/** Decides by the first piece how to turn a text into UTF-8 with line feeds. */
export function transcoder(first: Buffer): (piece: Buffer) => Buffer {
  const decoder = decoderFor(first);
  const endsWithReturns = !first.includes("\n") && first.subarray(0, -2).includes("\r");
  if (decoder.encoding === "utf-8" && !endsWithReturns) return (piece) => piece;
  return (piece) => {
    const text = decoder.decode(piece, { stream: true });
    return Buffer.from(endsWithReturns ? text.replaceAll("\r", "\n") : text);
  };
}
