import { expect, test } from "vitest";
import { type Ladder, NO_LADDER, afterLoss, stepsToLadder } from "./ladder.ts";

const rungs = (...prices: number[]) => prices.map((priceTicks) => ({ priceTicks, lots: 10 }));
const orders = (...prices: number[]) => rungs(...prices).map((rung, id) => ({ ...rung, id, isLeaving: false }));

function steps(ladder: Partial<Ladder>, resting: object, allowance = 99) {
  const { cancels, places } = stepsToLadder({
    ladder: { ...NO_LADDER, ...ladder },
    orders: { buy: [], sell: [], ...resting },
    firstSide: "buy",
    leastLots: () => 1,
    allowance: () => allowance,
  });
  return [
    ...cancels.map((each) => `cancel ${each.priceTicks}`),
    ...places.map((each) => `${each.side} ${each.priceTicks}`),
  ];
}

test("a successor waits until its predecessor is gone", () => {
  expect(steps({ buy: rungs(99) }, { buy: orders(98) })).toEqual(["cancel 98"]);
  expect(steps({ buy: rungs(99) }, { buy: [{ ...orders(98)[0], isLeaving: true }] })).toEqual([]);
  expect(steps({ buy: rungs(99) }, {})).toEqual(["buy 99"]);
});

test("a ladder that moves by one rung moves one order", () => {
  expect(steps({ buy: rungs(99, 98, 97), toleranceTicks: 1 }, { buy: orders(96, 97, 98) })).toEqual(["cancel 96"]);
});

test("without allowance, an aggressive order goes and a cautious one stays", () => {
  const resting = { buy: orders(100), sell: orders(103) };
  expect(steps({ buy: rungs(99), sell: rungs(102) }, resting, 0)).toEqual(["cancel 100"]);
});

test("a short allowance goes to the inner rungs, and first to a side without orders", () => {
  const ladder = { buy: rungs(99, 98), sell: rungs(101, 102) };
  expect(steps(ladder, {}, 3)).toEqual(["buy 99", "sell 101", "buy 98"]);
  expect(steps(ladder, { buy: orders(98) }, 1)).toEqual(["sell 101"]);
});

test("a bid never meets an ask of its own, even one within the tolerance", () => {
  const ladder = { buy: rungs(101), sell: rungs(102), toleranceTicks: 5 };
  expect(steps(ladder, { sell: orders(101) })).toEqual(["cancel 101"]);
});

test("the late fill of a predecessor comes off the rung that waited for it", () => {
  const ladder = { ...NO_LADDER, buy: rungs(99, 98) };
  expect(afterLoss(ladder, { side: "buy", priceTicks: 97, lots: 10 }, orders(98)).buy).toEqual(rungs(98));
});
