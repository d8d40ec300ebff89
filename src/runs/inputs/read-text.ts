import { closeSync, openSync, readSync, statSync } from "node:fs";

const CHUNK_BYTES = 1 << 16;

/**
 * Reads a text as editors save it: UTF-8 or UTF-16, with or without a byte-order mark, with any line ends.
 * @returns the text, its lines ending in `\n`
 * @throws {Error} if it cannot be read, is too long, or is no text
 */
export function readText(file: string, charsMax: number): string {
  // A character takes up to four bytes, so a larger file is too long whatever is in it.
  const bytes = readUpTo(file, 4 * charsMax);
  if (bytes.length > 4 * charsMax)
    throw new Error(
      `expected at most ${charsMax} characters, found ${Math.max(statSync(file).size, bytes.length)} bytes`,
    );
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll(/\r\n?/g, "\n");
  if (text.includes("\0")) throw new Error("expected a text in UTF-8 or UTF-16, found binary data or UTF-32");
  if (text.length > charsMax) throw new Error(`expected at most ${charsMax} characters, found ${text.length}`);
  return text;
}

/** Stops just past the limit, because a pipe has no size and may have no end. */
function readUpTo(file: string, bytesMax: number): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    for (let total = 0, count = -1; count !== 0 && total <= bytesMax; total += count) {
      count = readSync(descriptor, chunk);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
    }
    return Buffer.concat(chunks);
  } finally {
    closeSync(descriptor);
  }
}

/** Without a mark, the zero byte of an ASCII character gives UTF-16 away. */
function encodingOf([first, second]: Buffer): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}
