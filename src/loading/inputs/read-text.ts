import { boundedFile, TooLarge } from "../../store/bounded-read.ts";
import { decoderFor, UTF8_ADVICE } from "../../store/text-encoding.ts";

/**
 * Reads a text as editors save it: UTF-8, or UTF-16 with a byte-order mark, with any line ends.
 * @returns the text, its lines ending in `\n`
 * @throws {Error} if it cannot be read, is too long, or is no text
 */
export function readText(file: string, charsMax: number): string {
  const bytes = readBytes(file, charsMax);
  const text = decoderFor(bytes).decode(bytes).replaceAll(/\r\n?/g, "\n");
  if (text.includes("\0")) throw new Error(`expected a text, found binary data or another encoding: ${UTF8_ADVICE}`);
  if (text.length > charsMax) throw new Error(`expected at most ${charsMax} characters, found ${text.length}`);
  return text;
}

function readBytes(file: string, charsMax: number): Buffer {
  try {
    // A character takes up to four bytes, so a larger file is too long whatever is in it.
    return boundedFile(file, 4 * charsMax);
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    const found = error.found === "more" ? "more" : `${error.found} bytes`;
    throw new Error(`expected at most ${charsMax} characters, found ${found}`, { cause: error });
  }
}
