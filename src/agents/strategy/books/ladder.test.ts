import { expect, test } from "vitest";
import { type Ladder, type Mobility, NO_LADDER, type Rung, afterLoss, stepsToLadder } from "./ladder.ts";

const rungs = (...prices: number[]) => prices.map((priceTicks) => ({ priceTicks, lots: 10 }));
const RESTING = { isLeaving: false, former: undefined, filledLots: 0, askedNs: undefined, untilNs: Infinity };
const orders = (...prices: number[]) => rungs(...prices).map((rung, id) => ({ ...rung, id, ...RESTING }));

function steps(ladder: Partial<Ladder>, resting: object, allowance = 99, mobility: Mobility = "never") {
  const { cancels, moves, places } = stepsToLadder({
    ladder: { ...NO_LADDER, ...ladder },
    orders: { buy: [], sell: [], ...resting },
    firstSide: "buy",
    leastLots: () => 1,
    allowance: () => allowance,
    mobilityOf: ({ former }) => (former === undefined ? mobility : "soon"),
  });
  return [
    ...cancels.map((each) => `cancel ${each.priceTicks}`),
    ...moves.map(({ order, to }) => `move ${order.priceTicks} to ${to.priceTicks}`),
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

const moving = (priceTicks: number, former: Rung, lots = 10) => [{ ...orders(priceTicks)[0], lots, former }];
const sized = (priceTicks: number, lots: number) => ({ priceTicks, lots });

test.each<[string, Partial<Ladder>, object, string[]]>([
  ["none moves while too much can fill", { buy: rungs(99) }, { buy: orders(96, 97) }, ["cancel 96", "cancel 97"]],
  ["the innermost goes first", { buy: rungs(99, 98) }, { buy: orders(96, 97) }, ["move 97 to 99", "move 96 to 98"]],
  ["one rung takes one request", { buy: rungs(99, 98) }, { buy: orders(98, 97) }, ["move 97 to 99"]],
  ["price and size change together", { buy: [sized(99, 15)] }, { buy: orders(97) }, ["move 97 to 99"]],
  ["a smaller size is a move too", { buy: [sized(99, 5)] }, { buy: orders(99) }, ["move 99 to 99"]],
  ["a newer wish waits for the answer", { buy: rungs(97) }, { buy: moving(99, sized(98, 10)) }, []],
  ["a stray without a rung does not wait", {}, { buy: moving(99, sized(98, 10)) }, ["cancel 99"]],
  ["the former size counts", { buy: [sized(99, 5), sized(97, 5)] }, { buy: moving(99, sized(98, 10), 5) }, []],
  ["the former price counts", { buy: rungs(101), sell: rungs(103) }, { sell: moving(103, sized(101, 10)) }, []],
  [
    "a bid waits for the ask in its way",
    { buy: rungs(101), sell: rungs(103) },
    { buy: orders(99), sell: orders(101) },
    ["move 101 to 103"],
  ],
])("where quotes are moved, %s", (_, ladder, resting, expected) => {
  expect(steps(ladder, resting, 99, "now")).toEqual(expected);
});

test("a move needs allowance", () => {
  expect(steps({ buy: rungs(99) }, { buy: orders(100) }, 0, "now")).toEqual(["cancel 100"]);
});

test("the late fill of a predecessor comes off the rung that waited for it", () => {
  const ladder = { ...NO_LADDER, buy: rungs(99, 98) };
  expect(afterLoss(ladder, { side: "buy", priceTicks: 97, lots: 10 }, orders(98)).buy).toEqual(rungs(98));
});
