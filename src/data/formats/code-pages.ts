import type { TextSource } from "../../store/import/line-reader.ts";
import type { BarOptions } from "../bar-types.ts";
import { isForeignWord } from "../columns/header-words.ts";

const CODE_PAGES = "windows-1252 gb18030 big5 shift_jis euc-kr windows-1251 windows-1250 windows-1254".split(" ");
const SAMPLE_BYTES = 2_000;

/** A text that is not UTF-8 is read in the code page in which its header has the most known words. */
export async function inOwnCodePage(source: TextSource, { columns = {} }: BarOptions): Promise<TextSource> {
  const named = new Set(Object.values(columns));
  const sample = await firstBytes(source);
  const knownWords = (encoding: string): number =>
    new TextDecoder(encoding)
      .decode(sample)
      .split(/[,;|"\t\r\n]/)
      .filter((word) => isForeignWord(word) || named.has(word.trim())).length;
  const best = CODE_PAGES.reduce((most, each) => (knownWords(each) > knownWords(most) ? each : most), "utf-8");
  return best === "utf-8" ? source : decoded(source, best);
}

async function firstBytes(source: TextSource): Promise<Buffer> {
  for await (const piece of source.pieces({})) return Buffer.from(piece.subarray(0, SAMPLE_BYTES));
  return Buffer.alloc(0);
}

function decoded(source: TextSource, encoding: string): TextSource {
  return {
    ...source,
    async *pieces(options) {
      const decoder = new TextDecoder(encoding);
      const pieces = source.pieces(options);
      try {
        let piece = await pieces.next();
        for (; piece.done !== true; piece = await pieces.next())
          yield Buffer.from(decoder.decode(piece.value, { stream: true }));
        return piece.value;
      } finally {
        await pieces.return(undefined);
      }
    },
  };
}
