import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { Side } from "../../model/side.ts";
import { textOf, textOfBook } from "../../testing/desk/feed-venue.ts";
import { LevelBook } from "./level-book.ts";

test("it holds what a map of each side holds, best first, however far it grows", () => {
  const random = RandomStream.named(1, "test", "levels");
  const book = new LevelBook();
  const maps = [new Map<number, number>(), new Map<number, number>()] as const;
  for (let step = 1; step <= 20_000; step++) {
    const side = random.chance(0.5) ? Side.buy : Side.sell;
    const distance = Math.floor(random.exponential(300));
    const priceTicks = side === Side.buy ? 50_000 - distance : 50_001 + distance;
    const lots = random.chance(0.3) ? 0 : random.integer(1, 2 ** 40);
    book.set(side, priceTicks, lots);
    if (lots === 0) maps[side].delete(priceTicks);
    else maps[side].set(priceTicks, lots);
    if (step % 1_000 !== 0) continue;
    const [bids, asks] = [[...maps[0]].sort(([a], [b]) => b - a), [...maps[1]].sort(([a], [b]) => a - b)];
    expect(textOfBook(book)).toBe(textOf(bids, asks));
    if (step !== 10_000) continue;
    // A depth-limited feed never deletes levels beyond its depth.
    book.trim(100);
    expect(textOfBook(book)).toBe(textOf(bids.slice(0, 100), asks.slice(0, 100)));
    for (const [price] of bids.slice(100)) maps[0].delete(price);
    for (const [price] of asks.slice(100)) maps[1].delete(price);
  }
  expect(book.levelCount(Side.buy)).toBeGreaterThan(256);
});

test("taking costs what the levels make it, beyond the mid", () => {
  const book = new LevelBook();
  expect(book.takingCostMillionths(Side.buy, 1)).toBe(Infinity);
  for (const [side, ticks, lots] of [
    [Side.buy, 990, 5],
    [Side.sell, 1_010, 5],
    [Side.sell, 1_030, 5],
  ] as const) {
    book.set(side, ticks, lots);
  }
  expect(book.takingCostMillionths(Side.buy, 0)).toBe(0);
  expect(book.takingCostMillionths(Side.buy, 5)).toBeCloseTo(10_000, 6);
  expect(book.takingCostMillionths(Side.buy, 10)).toBeCloseTo(20_000, 6);
  expect(book.takingCostMillionths(Side.buy, 11)).toBe(Infinity);
  expect(book.takingCostMillionths(Side.sell, 5)).toBeCloseTo(10_000, 6);
});

test("bids above asks are crossed, equal ones are locked", () => {
  const book = new LevelBook();
  book.set(Side.buy, 100, 1);
  expect(book.isCrossed).toBe(false);
  book.set(Side.sell, 100, 1);
  expect(book.isCrossed).toBe(false);
  book.set(Side.buy, 101, 1);
  expect(book.isCrossed).toBe(true);
});
