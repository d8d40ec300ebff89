import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import type { MarketEvent } from "../model/market-event.ts";
import { MarketTouch } from "./market-touch.ts";

const HEAD = { market: 0, eventNs: 1, receiveNs: 2 } as const;
const SNAPSHOT: MarketEvent = {
  ...HEAD,
  kind: "bookSnapshot",
  sequence: 5,
  bids: [
    { priceTicks: 100, lots: 3 },
    { priceTicks: 99, lots: 8 },
  ],
  asks: [{ priceTicks: 102, lots: 4 }],
};

function change(sequence: number, side: Side, priceTicks: number, lots: number): MarketEvent {
  return { ...HEAD, kind: "bookDelta", sequence, updates: [{ side, priceTicks, lots }] };
}

test("a book's best levels are quotes, reported when they change", () => {
  const touch = new MarketTouch(0);
  const quoted = { kind: "quote", bidTicks: 100, bidLots: 3, askTicks: 102, askLots: 4, sequence: 5, receiveNs: 2 };
  expect(touch.quoteOf(SNAPSHOT)).toMatchObject(quoted);
  expect(touch.quoteOf(change(6, Side.buy, 99, 1))).toBeUndefined();
  expect(touch.quoteOf(change(7, Side.buy, 100, 0))).toMatchObject({ bidTicks: 99, bidLots: 1, sequence: 7 });
  expect(touch.quoteOf(change(8, Side.sell, 102, 0))).toMatchObject({ askTicks: 0, askLots: 0 });
  expect(touch.quoteOf(SNAPSHOT)).toMatchObject(quoted);
});

test("the book is ignored if the feed has quotes", () => {
  const touch = new MarketTouch(0);
  const quote: MarketEvent = { ...HEAD, kind: "quote", sequence: 1, bidTicks: 1, askTicks: 2, bidLots: 3, askLots: 4 };
  expect(touch.quoteOf(quote)).toBe(quote);
  expect(touch.quoteOf(SNAPSHOT)).toBeUndefined();
});
