import type { DecimalGrid } from "../../core/decimal.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { Side } from "../../model/side.ts";
import type { LevelBook } from "./level-book.ts";

/** How a venue writes prices and quantities of an instrument: its checksums are of text. */
export interface WireNumbers {
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
  /** Decimals that the venue writes, be they zeroes; Kraken's checksums contain them all. */
  readonly priceDecimals: number;
  readonly qtyDecimals: number;
  /** That of `node:zlib`. It is handed in because a desk also runs in a browser. */
  readonly crc32: (text: string) => number;
}

/** @returns the checksum of the book's best levels, an int32, as the venue makes it */
export function bookChecksum(kind: "okx" | "kraken", book: LevelBook, numbers: WireNumbers): number {
  return numbers.crc32(kind === "okx" ? okxText(book, numbers) : krakenText(book, numbers)) | 0;
}

const OKX_LEVELS = 25;
const KRAKEN_LEVELS = 10;

/** `bid:lots:ask:lots:…` of 25 levels; where one side ends the other goes on. */
function okxText(book: LevelBook, { tick, lot }: WireNumbers): string {
  const parts: string[] = [];
  for (let place = 0; place < OKX_LEVELS; place++) {
    for (const side of [Side.buy, Side.sell]) {
      if (place >= book.levelCount(side)) continue;
      parts.push(shortest(book.ticksAt(side, place), tick), shortest(book.lotsAt(side, place), lot));
    }
  }
  return parts.join(":");
}

/** The digits of price and quantity, from the first that is not 0: ten asks, then ten bids. */
function krakenText(book: LevelBook, { tick, lot, priceDecimals, qtyDecimals }: WireNumbers): string {
  let text = "";
  for (const side of [Side.sell, Side.buy]) {
    for (let place = 0; place < Math.min(KRAKEN_LEVELS, book.levelCount(side)); place++) {
      text +=
        digits(book.ticksAt(side, place), tick, priceDecimals) + digits(book.lotsAt(side, place), lot, qtyDecimals);
    }
  }
  return text;
}

/** Without zeroes at the end, as OKX writes numbers. */
function shortest(steps: number, grid: DecimalGrid): string {
  const text = formatOnGrid(steps, grid);
  return grid.scale === 0 ? text : text.replace(/\.?0+$/, "");
}

function digits(steps: number, grid: DecimalGrid, decimals: number): string {
  const text = formatOnGrid(steps, grid).replace(".", "").replace(/^0+/, "");
  return text + "0".repeat(Math.max(0, decimals - grid.scale));
}
