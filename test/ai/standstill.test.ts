import { expect, test } from "vitest";
import { BUY, calls, type Flown, flyTrader, inTurn } from "./trader-flight.ts";

function secondsOf({ decisions }: Flown): number[] {
  return decisions.map(({ atNs }) => Math.floor(atNs / 1e9));
}

function killed(grade: string): object {
  return {
    kill: [
      { at: "15s", grade },
      { at: "44500ms", grade: "release" },
    ],
  };
}

test.each<[string, object]>([
  ["halted", killed("halt")],
  ["flattened", killed("flatten")],
  ["only reducing, with nothing to reduce", killed("reduceOnly")],
  [
    "switched off",
    {
      strategies: [
        {
          name: "trader",
          switches: [
            { at: "15s", to: "disabled" },
            { at: "44500ms", to: "enabled" },
          ],
        },
      ],
    },
  ],
])("a trader that is %s asks no model, and asks as soon as it may trade", async (_, desk) => {
  expect(secondsOf(await flyTrader({ seconds: 50, desk }))).toEqual([10, 45]);
});

test("a trader that may only reduce is asked while it has a position", async () => {
  const flown = await flyTrader({
    seconds: 45,
    desk: killed("reduceOnly"),
    model: inTurn(calls(["place_market_order", BUY])),
  });
  expect([flown.lots, secondsOf(flown)]).toEqual([10, [10, 20, 30, 40]]);
});

test("a trader that was stopped out beyond its daily loss limit asks no more", async () => {
  const flown = await flyTrader({
    seconds: 50,
    mids: { 15: 99_000 },
    limits: { dailyLossMax: 20, stopRequired: true },
    model: inTurn(calls(["place_market_order", BUY])),
  });
  expect([flown.lots, secondsOf(flown)]).toEqual([0, [10]]);
});

test("a trader with a budget is shown that, and sizes by it, in a larger account", async () => {
  const entry = { symbol: "ACME", side: "buy", entry_price: "1000.00", stop_price: "990.00", risk_bps: 100 };
  const { decisions, results } = await flyTrader({
    desk: { budget: 10_000 },
    model: inTurn(calls(["calculate_position_size", entry])),
  });
  expect(decisions[0].snapshot).toMatchObject({ account: { desk_equity: "10000.00", free: "10000.00" } });
  expect(results[0]).toMatchObject({ base_quantity: "9" });
});
