import { describe, expect, test } from "vitest";

import { createInstrument } from "../../model/instrument.ts";
import type { Market } from "../market.ts";
import { checkWeights, cutToFit, planTargets } from "./targets.ts";
import type { OwnOrder } from "./working-orders.ts";

const INSTRUMENT = createInstrument({ symbol: "A", base: "A", quote: "USD", tick: "0.01", lot: "1" });
const marketOf = (symbol: string, limits = {}): Market =>
  ({ symbol, instrument: { ...INSTRUMENT, ...limits } }) as Market;

/** Written for a long position, at a price of 10. Lots are negative for a sale. */
interface Case {
  readonly what: string;
  readonly weight: number;
  readonly held: number;
  readonly equity?: number;
  readonly tolerance?: number;
  readonly limits?: object;
  readonly working?: readonly (readonly [lots: number, terms: object, state?: object])[];
  readonly reduces?: number;
  readonly adds?: number;
  /** Indexes of `working`. */
  readonly cancels?: readonly number[];
}

const MARKET = { orderType: "market" };
const CLOSE = { ...MARKET, reduceOnly: true };
const HALF = { weight: 0.5, held: 20 };
const FIVE_LOTS = [{ qtyLotsMin: 5 }, { notionalUnitsMin: 50 * Number(`1e${INSTRUMENT.quoteDecimals}`) }];

const CASES: readonly Case[] = [
  { what: "adds", ...HALF, adds: 30 },
  { what: "holds", weight: 0.5, held: 50 },
  { what: "reduces", weight: 0.5, held: 70, reduces: -20 },
  { what: "reverses", weight: 0.5, held: -20, reduces: 20, adds: 50 },
  { what: "closes once the equity is gone", ...HALF, equity: -1_000, reduces: -20 },
  { what: "tolerates a small gap", ...HALF, tolerance: 0.3 },
  { what: "tolerates no more", ...HALF, tolerance: 0.29, adds: 30 },
  { what: "closes whatever the tolerance", weight: 0, held: 1, tolerance: 0.3, reduces: -1 },
  {
    what: "counts orders on their way",
    ...HALF,
    working: [
      [10, MARKET],
      [5, {}],
    ],
    adds: 15,
  },
  { what: "keeps an order that fits exactly", ...HALF, working: [[30, MARKET]] },
  {
    what: "cancels what overshoots",
    ...HALF,
    working: [
      [20, MARKET],
      [11, MARKET],
    ],
    adds: 10,
    cancels: [1],
  },
  {
    what: "cancels the wrong way",
    ...HALF,
    working: [
      [-5, MARKET],
      [-5, {}],
    ],
    adds: 30,
    cancels: [0],
  },
  { what: "keeps a limit order that overshoots", ...HALF, working: [[40, {}]] },
  { what: "ignores an order being canceled", ...HALF, working: [[10, MARKET, { isUnwanted: true }]], adds: 30 },
  { what: "counts all of a close in parts", weight: 0, held: 20, working: [[-5, CLOSE, { goal: { leavesLots: 20 } }]] },
  {
    what: "counts closes up to the position",
    weight: 0.5,
    held: -20,
    working: [
      [15, CLOSE],
      [15, CLOSE],
    ],
    adds: 50,
  },
  { what: "closes the rest", weight: 0.5, held: -20, working: [[15, CLOSE]], reduces: 5, adds: 50 },
  ...[{ orderType: "stop" }, { reduceOnly: true }, { oco: {} }].map((terms): Case => ({
    what: `ignores ${JSON.stringify(terms)}`,
    weight: 0,
    held: 20,
    working: [[-20, terms]],
    reduces: -20,
  })),
  ...FIVE_LOTS.flatMap((limits): Case[] => [
    { what: "adds the minimum", limits, weight: 0.5, held: 45, adds: 5 },
    { what: "adds no less", limits, weight: 0.5, held: 46 },
    { what: "reduces by no less", limits, weight: 0.5, held: 54 },
    { what: "closes less", limits, weight: 0, held: 4, reduces: -4 },
    { what: "tries to open less", limits, weight: 0.04, held: 0, adds: 4 },
    { what: "tops up no entry by less", limits, weight: 0.5, held: 0, working: [[46, MARKET]] },
    { what: "reverses into no less", limits, weight: 0.04, held: -20, working: [[5, CLOSE]], reduces: 15 },
  ]),
];

describe.each([
  ["long", 1],
  ["short", -1],
])("a %s target", (_, sign) => {
  const orderOf = (lots: number, terms: object) => ({
    side: sign * lots > 0 ? "buy" : "sell",
    qtyLots: Math.abs(lots),
    ...terms,
  });

  test.each(CASES)(
    "$what",
    ({ weight, held, equity = 1_000, tolerance = 0, limits, working = [], reduces, adds, cancels = [] }) => {
      const own = working.map(
        ([lots, terms, state], id) =>
          ({ id, order: orderOf(lots, terms), leavesLots: Math.abs(lots), ...state }) as OwnOrder,
      );
      const market = marketOf("A", limits);
      const plan = planTargets(
        [{ market, weight: sign * weight, equity, price: 10, heldLots: sign * held, working: own }],
        tolerance,
      );
      expect(plan.orders.map(([, order]) => order)).toEqual([
        ...(reduces === undefined ? [] : [orderOf(reduces, CLOSE)]),
        ...(adds === undefined ? [] : [orderOf(adds, MARKET)]),
      ]);
      expect(plan.cancels.map(({ id }) => id)).toEqual(cancels);
    },
  );

  test("comes after all reductions, and says what whole lots leave of it", () => {
    const both = { equity: 1_000, price: 200, working: [] };
    const opened = { ...both, market: marketOf("A"), weight: sign * 0.5, heldLots: 0 };
    const closed = { ...both, market: marketOf("B"), weight: 0, heldLots: sign };
    const { orders, rounded } = planTargets([opened, closed], 0);
    expect(orders.map(([{ symbol }]) => symbol)).toEqual(["B", "A"]);
    expect(rounded).toEqual([[opened.market, 0.8]]);
  });
});

test.each([
  [900, [10, 20]],
  [260, [5, 10]],
  [-1, [0, 0]],
])("purchases for 500 are cut alike to fit into %i", (room, lots) => {
  expect(
    cutToFit(
      [10, 20].map((each) => ({ lots: each, lotCost: each })),
      room,
    ),
  ).toEqual(lots);
});

test.each([
  [{ AAPL: 0.6, B: -0.6 }, "at most 1 in all (the leverage), found 1.2"],
  [{ AAPL: NaN }, "a finite weight"],
  [{ APPL: 1 }, "APPL is not in the strategy's universe; did you mean AAPL?"],
  [{ UNHEARDOF: 1 }, /it begins with AAPL, B, C, D, E$/],
])("the weights %j are refused", (weights, message) => {
  const markets = ["AAPL", "B", "C", "D", "E", "F"].map((symbol) => marketOf(symbol));
  checkWeights(new Map([["B", -1 - 1e-12]]), markets, 1);
  expect(() => checkWeights(new Map(Object.entries(weights)), markets, 1)).toThrow(message);
});
