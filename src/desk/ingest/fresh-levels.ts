import { Side } from "../../model/side.ts";
import type { PriceLevel, QuoteEvent } from "../model/market-event.ts";
import type { LevelBook } from "./level-book.ts";

export type Top = Pick<QuoteEvent, "bidTicks" | "bidLots" | "askTicks" | "askLots">;

/** The best levels of one side. A `top` is newer than the book, so it replaces the levels at its price and before it. */
export function freshLevels(book: LevelBook, side: Side, count: number, top: Top | undefined): PriceLevel[] {
  const levels: PriceLevel[] = [];
  const size = book.levelCount(side);
  let place = 0;
  if (top !== undefined) {
    const isBid = side === Side.buy;
    const priceTicks = isBid ? top.bidTicks : top.askTicks;
    if (priceTicks === 0) return levels;
    levels.push({ priceTicks, lots: isBid ? top.bidLots : top.askLots });
    const sign = isBid ? 1 : -1;
    while (place < size && sign * book.ticksAt(side, place) >= sign * priceTicks) place++;
  }
  for (; place < size && levels.length < count; place++)
    levels.push({ priceTicks: book.ticksAt(side, place), lots: book.lotsAt(side, place) });
  return levels;
}
