import { describe, expect, test } from "vitest";

import type { Call } from "./trader-flight.ts";
import { BUY, calls, flyTrader, inTurn, SELL } from "./trader-flight.ts";

describe.each([
  [1, "buy", "sell"],
  [-1, "sell", "buy"],
])("a position of sign %i from two entries", (sign, side, opposite) => {
  const price = (gain: number): string => (1000 + sign * gain).toFixed(2);
  const enter = (lots: number, stop: number, target: number): Call => [
    "place_market_order",
    { ...BUY, side, base_quantity: lots, stop_price: price(stop), take_profit_price: price(target) },
  ];
  const reduce = { ...SELL, side: opposite };

  test.each([
    [-2, 4],
    [-5, 0],
    [3, 2],
    [6, 0],
  ])("closes what its exits show after a reduction: a move of %i leaves %i", async (gain, left) => {
    const { results, lots } = await flyTrader({
      mids: { 15: 100 * Number(price(gain)) },
      model: inTurn(
        calls(
          enter(10, -3, 2),
          enter(2, -1, 4),
          ["place_market_order", { ...reduce, base_quantity: 6 }],
          ["get_positions", {}],
        ),
      ),
    });
    const exits = [
      { base_quantity: "4", take_profit_price: price(2) },
      { base_quantity: "2", take_profit_price: price(4) },
    ];
    expect(results[3]).toMatchObject({ positions: [{ base_quantity: "6", exits }] });
    expect(JSON.stringify(results[3])).not.toContain("take_profit_quantity");
    expect(lots).toBe(left && sign * left);
  });

  test("names the take-profit that cuts a limit order, and close_position displaces both", async () => {
    const close: Call = ["close_position", { reason: "out", symbol: "ACME" }];
    const limit = { ...reduce, base_quantity: 12, limit_price: price(3), time_in_force: "GTC" };
    const { results, lots } = await flyTrader({
      mids: { 15: 100 * Number(price(6)) },
      model: inTurn(
        calls(enter(10, -3, 4), enter(2, -1, 2), ["place_limit_order", limit], ["get_positions", {}], close, close),
      ),
    });
    expect(results[2]["next"]).toContain(`You hold 12, but the take-profit of 2 at ${price(2)} came first`);
    expect(results.slice(2)).toMatchObject([
      { allowed_quantity: "10" },
      { positions: [{ exits: [{ take_profit_quantity: "0" }, { base_quantity: "2" }] }] },
      { filled_quantity: "12" },
      { rule: "noPosition" },
    ]);
    expect(results[3]).not.toHaveProperty("positions.0.exits.1.take_profit_quantity");
    expect(lots).toBe(0);
  });
});
