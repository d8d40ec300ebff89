import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { CandleDeskOptions } from "../../src/testing/desk/candle-desk.ts";
import { CandleDesk } from "../../src/testing/desk/candle-desk.ts";
import { extent } from "../../src/testing/extent.ts";
import type { Steps } from "./script.ts";
import { failuresOf, scripted } from "./script.ts";

const flat = (price: number): number[] => Array.from({ length: 6 }, () => price);
const BUY_ALL = { side: "buy", orderType: "market", qty: 9_000 } as const;

/** A budget of 1,000 in an account of 100,000. */
function start(steps: Steps, options: CandleDeskOptions, AAA = flat(10), BBB = flat(5)): CandleDesk {
  return new CandleDesk(
    scripted(steps),
    { closes: { AAA, BBB }, past: 0 },
    { desk: "budget: 1000", ...options },
  ).start();
}

const resting = ({ accounts }: CandleDesk): number[][] =>
  accounts.map(({ open }) => open.map(({ qtyLots }) => qtyLots));

describe.each(["spot", "contract"] as const)("a budget, %s", (kind) => {
  test("is the equity, for targets and sizes too", () => {
    let equity = 0;
    const desk = start(
      {
        1: (agent, a) => {
          ({ equity } = agent);
          agent.submit(a, { side: "buy", orderType: "market", size: { kind: "fixedFraction", fraction: 0.205 } });
        },
        2: (agent) => agent.target({ BBB: 1 }),
      },
      { kind },
    ).runTo();
    expect(equity).toBe(1_000);
    expect(desk.trades).toEqual([["1: buy 20", "2: sell 20"], ["2: buy 197"]]);
  });

  test("counts working orders of all symbols, over a crash, until they are canceled", () => {
    const desk = start(
      {
        1: (agent, a) => agent.submit(a, { side: "buy", qty: 100, price: 8 }),
        3: (agent, _, b) => agent.submit(b, { side: "buy", qty: 1_000, price: 4 }),
        4: (agent, a) => agent.cancelAll(a),
        5: (agent, _, b) => agent.submit(b, { side: "buy", qty: 1_000, price: 4 }),
      },
      { kind },
    );
    expect(resting(desk.runTo(2.2).crash().start().runTo(3.8))).toEqual([[100], [47]]);
    expect(resting(desk.runTo())).toEqual([[], [47, 200]]);
  });

  test("cannot be passed by replacing an order", () => {
    const desk = start(
      {
        1: (agent, a) => agent.submit(a, { side: "buy", qty: 900, price: 1 }),
        2: (agent, a) => agent.replace(a, agent.orders[0].id, { price: 9, qty: 900 }),
      },
      { kind },
    );
    expect(resting(desk.runTo())).toEqual([[110], []]);
  });

  test.each([
    ["a stop's loss", 5, 99],
    ["a profit", 20, 365],
  ])("keeps %s from a time when the desk was away", (_, price, lots) => {
    const desk = start(
      {
        1: (agent, a) => agent.submit(a, { ...BUY_ALL, exits: { stopPrice: 8 } }),
        4: (agent, a) => agent.close(a),
        5: (agent, _a, b) => agent.submit(b, BUY_ALL),
      },
      { kind },
      [10, 10, price, price, price, price],
    );
    desk.runTo(2.1).crash().runTo(3.2).start().runTo();
    expect([desk.trades[0][0], ...desk.accounts.map((account) => account.lots)]).toEqual(["1: buy 94", 0, lots]);
  });

  test("holds against any orders and crashes, by the exchange's own books", async () => {
    const order = fc.record({
      market: fc.nat(1),
      side: fc.constantFrom("buy" as const, "sell" as const),
      qty: fc.integer({ min: 1, max: 300 }),
      factor: fc.constantFrom(undefined, 0.5, 0.99, 1.01, 3),
    });
    let most = 0;
    const closes = fc.array(fc.array(order, { minLength: 1, maxLength: 5 }), { minLength: 5, maxLength: 5 });
    await fc.assert(
      fc.property(closes, fc.nat(120), (orders, diesAfter) => {
        const steps: Steps = {};
        for (const [at, some] of orders.entries())
          steps[at + 1] = (agent, ...markets) => {
            for (const { market, side, qty, factor } of some)
              agent.submit(
                markets[market],
                factor === undefined
                  ? { side, qty, orderType: "market" }
                  : { side, qty, price: factor * [10, 5][market] },
              );
          };
        const desk = start(steps, { kind, feeRate: 0.001, diesAfter });
        for (let bars = 1; bars < 6; bars += 0.05) {
          // What each position would have cost if all orders of one side were filled.
          const used = desk.runTo(bars).accounts.map(({ lots, bidTicks, open }) =>
            Math.max(
              ...[1, -1].map((sign, side) => {
                const prices = open
                  .filter((each) => each.side === side)
                  .flatMap((each) =>
                    Array.from({ length: each.qtyLots - each.filledLots }, () => each.limitTicks ?? bidTicks),
                  );
                return prices
                  .slice(Math.max(0, -sign * lots))
                  .reduce((sum, ticks) => sum + ticks, Math.max(0, sign * lots) * bidTicks);
              }),
            ),
          );
          most = Math.max(most, (used[0] + used[1]) / 1_000);
          expect((used[0] + used[1]) / 1_000).toBeLessThanOrEqual(1_000);
        }
        expect(failuresOf(desk)).toEqual([]);
      }),
      { numRuns: extent({ quick: 3, suite: 30 }) },
    );
    expect(most).toBeGreaterThan(900);
  });
});

test("a short uses the budget up, and all contracts are closed once it is lost", () => {
  const desk = start(
    {
      1: (agent, a) => agent.submit(a, { ...BUY_ALL, side: "sell" }),
      2: (agent, _, b) => agent.submit(b, { side: "buy", qty: 100, price: 5.2 }),
      5: (agent, _, b) => agent.submit(b, BUY_ALL),
    },
    { kind: "contract" },
    [10, 10, 25, 25, 25, 25],
  );
  expect(desk.runTo().trades).toEqual([
    ["1: sell 99", "2: buy 99"],
    ["2: buy 1", "2: sell 1"],
  ]);
});

test("agents share one budget", () => {
  const desk = start({ 1: (agent, a) => agent.submit(a, { side: "buy", qty: 100, price: 8 }) }, { group: "count: 3" });
  expect(resting(desk.runTo())).toEqual([[100, 23], []]);
});

test("an account that holds less is the equity, and the desk says so", () => {
  const desk = start({ 1: (agent) => agent.target({ AAA: 0.5 }) }, { desk: "budget: 400000" }).runTo();
  expect(desk.trades[0]).toEqual(["1: buy 5000"]);
  expect([...desk.desk.record.notices].join()).toContain("the account has only 100000 USD of the budget of 400000");
});

test("leverage is refused", () => {
  expect(() => start({}, { group: "leverage: 2" })).toThrow("1 problem");
});
