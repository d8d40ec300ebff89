import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sum } from "../../../core/statistics/descriptive.ts";
import { Side } from "../../../model/side.ts";
import { checkedGains, checkedMarkoutBp, type ListedFill } from "../../../testing/maker-checker.ts";
import { makerParts } from "./maker-parts.ts";
import { isMaker, makerResultOf } from "./maker-result.ts";
import { MarketMeter } from "./market-meter.ts";

const MS = 1e6;
const NO_BOOKS = { profit: 0, netFees: 0, funding: 0, other: 0, rounding: 0 };
const BUY = { lots: 1, priceTicks: 99, isPassive: true, feeUnits: 0 };

/** A tick of a lot is worth two units, so no half tick is rounded. */
function readingOf(meter: MarketMeter, endMs: number, booked = {}) {
  const markets = [
    { name: "X", tick: 1, lot: 1, tickLotUnits: 2, valuationUnits: 0, state: meter.stateAt(endMs * MS) },
  ];
  return { reads: "events", decimals: 0, units: makerParts(markets, { ...NO_BOOKS, ...booked }), markets } as const;
}

const step = fc.record({
  afterMs: fc.constantFrom(0, 1, 50, 99, 100, 101, 900, 1_000, 9_000, 61_000),
  halfTicks: fc.integer({ min: 1_900, max: 2_100 }),
  lots: fc.integer({ min: -3, max: 3 }),
  priceTicks: fc.integer({ min: 950, max: 1_050 }),
  feeUnits: fc.integer({ min: -5, max: 5 }),
  lateMs: fc.constantFrom(0, 0, 30, 5_000),
});

test("parts and markouts are those of a checker that keeps everything, and the parts add up to the profit", async () => {
  const steps = fc.array(step, { maxLength: 150, size: "max" });
  const property = fc.property(steps, fc.integer({ min: -9, max: 9 }), (all, heldLots) => {
    const meter = new MarketMeter(0);
    const mids = [{ timeMs: 0, mid: 1_000 }];
    const fills: (ListedFill & { fee: number })[] = [];
    let nowMs = 6_000;
    meter.hold(0, heldLots, 1_000);
    meter.onMid(0, 2_000);
    for (const { afterMs, halfTicks, lateMs, ...fill } of all) {
      nowMs += afterMs;
      meter.onMid(nowMs * MS, halfTicks);
      mids.push({ timeMs: nowMs, mid: halfTicks / 2 });
      if (fill.lots === 0) continue;
      meter.onFill(nowMs * MS, { ...fill, timeNs: (nowMs - lateMs) * MS, isPassive: true });
      fills.push({ timeMs: nowMs - lateMs, qty: fill.lots, price: fill.priceTicks, fee: fill.feeUnits });
    }
    const lastMid = mids[mids.length - 1].mid;
    const netFees = sum(fills.map(({ fee }) => fee));
    const profit =
      2 * sum([...fills, { qty: heldLots, price: 1_000 }].map(({ qty, price }) => qty * (lastMid - price))) -
      netFees +
      0;
    const found = makerResultOf(readingOf(meter, nowMs, { profit, netFees }));
    const { spread, inventory } = checkedGains(mids, fills, heldLots);
    const rebates = sum(fills.map(({ fee }) => Math.max(0, -fee)));
    expect(found).toMatchObject({ spread: 2 * spread, inventory: 2 * inventory, rebates, unexplained: 0, profit });
    expect(found.markets[0].inventory).toBe(2 * inventory);
    for (const { seconds, buy, sell } of found.markets[0].markouts) {
      const ripe = fills.filter(({ timeMs }) => timeMs + 1_000 * seconds <= nowMs);
      const expected = [1, -1].map((sign) =>
        checkedMarkoutBp(
          mids,
          ripe.filter(({ qty }) => sign * qty > 0),
          1_000 * seconds,
        ),
      );
      expect([buy?.bp ?? NaN, sell?.bp ?? NaN]).toEqual(expected);
    }
  });
  await fc.assert(property);
});

test("only rounding is assigned to the inventory", () => {
  expect(readingOf(new MarketMeter(0), 1, { profit: 1 }).units).toMatchObject({ inventory: 1, unexplained: 0 });
  expect(readingOf(new MarketMeter(0), 1, { profit: 4 }).units).toMatchObject({ inventory: 0, unexplained: 4 });
});

test("while the book is lost, a fill earns no spread and none gets a markout", () => {
  const meter = new MarketMeter(0);
  meter.onMid(0, 200);
  meter.onFill(500 * MS, { ...BUY, timeNs: 500 * MS });
  meter.onMid(1_000 * MS, 0);
  meter.onFill(2_000 * MS, { ...BUY, timeNs: 2_000 * MS });
  meter.onMid(5_000 * MS, 220);
  const [market] = makerResultOf(readingOf(meter, 6_000)).markets;
  expect(market).toMatchObject({ spread: 2, inventory: 42, fillsWithoutMid: 1 });
  expect(market.markouts[0].both).toBeNull();
});

test("it counts orders, time on both sides and time unhedged", () => {
  const meter = new MarketMeter(0);
  meter.leg = "lead";
  for (const timeMs of [0, 1_000, 1_100, 1_900, 2_000]) meter.onOrder(timeMs * MS);
  meter.onResting(2_000 * MS, "bid", Side.buy, 1);
  meter.onResting(3_000 * MS, "ask", Side.sell, 3);
  meter.onFill(6_000 * MS, { ...BUY, timeNs: 6_000 * MS });
  meter.onEnded(6_000 * MS, "bid");
  meter.setUnhedged(6_000 * MS, true);
  meter.setUnhedged(6_500 * MS, false);
  expect(makerResultOf(readingOf(meter, 10_000)).markets[0]).toMatchObject({
    ordersPerSecondMax: 3,
    fillRatio: 0.25,
    quotedBothSides: 0.3,
    unhedgedSeconds: 0.5,
    position: { last: 1, meanSize: 0.4 },
  });
});

test("it finds the busiest ten minutes, and the orders that were canceled within five seconds then", () => {
  const meter = new MarketMeter(0);
  const rest = (atSeconds: number, forSeconds: number, end: "onCanceled" | "onEnded"): void => {
    meter.onOrder(atSeconds * 1_000 * MS);
    meter.onResting(atSeconds * 1_000 * MS, "bid", Side.buy, 1);
    meter[end]((atSeconds + forSeconds) * 1_000 * MS, "bid");
  };
  for (const atSeconds of [0, 610, 620]) rest(atSeconds, 4, "onCanceled");
  rest(630, 5, "onCanceled");
  rest(640, 1, "onEnded");
  rest(1_200, 1, "onCanceled");
  expect(makerResultOf(readingOf(meter, 1_300_000)).markets[0].busiest).toEqual({ orders: 4, quickCancelShare: 0.5 });
});

test("a month's state stays small, and one-sided limit orders on bars make no maker", () => {
  const meter = new MarketMeter(0);
  const endMs = 30 * 86_400_000;
  for (let timeMs = 0; timeMs < endMs; timeMs += 600_000) {
    meter.onMid(timeMs * MS, 200 + (timeMs % 7));
    meter.onFill(timeMs * MS, { ...BUY, timeNs: timeMs * MS });
  }
  const reading = readingOf(meter, endMs);
  expect(JSON.stringify(reading).length).toBeLessThan(20_000);
  expect([isMaker(reading), isMaker({ ...reading, reads: "bars" })]).toEqual([true, false]);
});
