import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import { buy, cents, days, fillsOf, profitOf, said, scripted, sell } from "./markets.ts";

const USDJPY = days([100, 100, 125, 125, 200]);

test("a pair earns in its quote currency, which another account converts", async () => {
  const data = { USDCAD: days([1.25, 1.25, 1.35]) };
  const [own, dollars] = [
    await scripted(data, [[buy(1000)]]),
    await scripted(data, [[buy(1000)]], { currency: "USD" }),
  ];
  expect([own.currency, profitOf(own), profitOf(dollars), cents(dollars.openTrades[0].profit)]).toEqual([
    "CAD",
    100,
    74.07,
    74.07,
  ]);
});

test("pairs convert each other, and a profit that was taken no longer moves with the rate", async () => {
  const result = await scripted({ EURUSD: days([1.1, 1.1, 1.2, 1.2, 1]), USDJPY }, [[buy(1000)], [], [sell(1000)]]);
  expect([result.currency, profitOf(result), ...result.trades.map(({ profit }) => cents(profit))]).toEqual([
    "USD",
    300,
    100,
    200,
  ]);
});

test("a foreign share is sized, valued and limited in the account's currency", async () => {
  const [data, account] = [{ "7203.T": days([2000, 2000, 2000]) }, { currency: "USD", rates: { USDJPY } }];
  let equity = NaN;
  const result = await scripted(
    data,
    [[(agent) => agent.target({ "7203.T": 0.5 })], [], [(agent) => void (equity = agent.equity)]],
    account,
  );
  expect([fillsOf(result), profitOf(result), cents(equity), cents(result.openTrades[0].profit)]).toEqual([
    ["01-02 buy 250 at 2000"],
    -1000,
    9000,
    -1000,
  ]);
  expect((await scripted(data, [[buy(9999)]], account)).fills[0].qty).toBe(500);
  // A purchase at the market counts 5% above the price.
  expect((await scripted(data, [[buy(9999)]], { ...account, limits: { grossExposureMax: 2100 } })).fills[0].qty).toBe(
    100,
  );
});

test("pence are hundredths, and a rate can go through a third currency", async () => {
  const rates = { GBPUSD: days([1.5, 1.5, 1.5]), "EURUSD=X": days([1.25, 1.25, 1.25]) };
  const result = await scripted({ "BARC.L": days([150, 150, 160]) }, [[buy(1000)]], { currency: "EUR", rates });
  expect(profitOf(result)).toBe(120);
  expect(said(result, "pence")).toContain("BARC.L:currency=GBp");
});

test("a missing rate is named, also where it ends too early", async () => {
  const data = { SPY: days(Array<number>(20).fill(5)), "^N225": days(Array<number>(20).fill(30_000)) };
  await expect(scripted(data, [])).rejects.toThrow(
    "^N225 is in JPY and the account in USD, but the rate USDJPY is missing",
  );
  await expect(scripted(data, [], { rates: { USDJPY } })).rejects.toThrow("the rate USDJPY is missing at 2024-01-17");
  expect((await scripted(data, [[buy(1)]], { fixedRates: { JPY: 0.01 } })).fills).toHaveLength(2);
});

test("days of two zones are merged by their closes, and no order gets an opening that has passed", async () => {
  const seen: string[] = [];
  const strategy = defineAgent(() => ({
    onBars(agent, [{ market }]) {
      if (seen.push(market.symbol + agent.late.join()) === 2) agent.target({ T: 0.1, N: 0.1 });
    },
  }));
  const prices = [10, 11, 12, 13, 14, 15, 16];
  const data = { N: days(prices, 0, " 00:00-05:00"), T: days(prices, 0, " 00:00+09:00") };
  const result = await backtest({ strategy, data, check: false, slippage: 0 });
  expect(seen.join("")).toBe("TN".repeat(7));
  expect(result.fills.map(({ instrument, price }) => instrument + price)).toEqual(["N11", "T12"]);
  expect(result.equity).toHaveLength(8);
  expect(said(result, "currency")).toContain("USD was assumed");
});

test.each([
  ["1w", 105],
  ["1mo", 123],
])("bars of %s are the market's, east of UTC too", async (interval, price) => {
  const SAP = days(
    Array.from({ length: 30 }, (_, at) => 100 + at),
    0,
    " 00:00+01:00",
  );
  expect((await scripted({ SAP }, [[buy(1)]], { interval })).fills[0].price).toBe(price);
});

test("Sunday evening belongs to Monday, for the statistics and for daily bars", async () => {
  const hours = Array.from({ length: 21 * 24 }, (_, hour) => hour).filter((hour) => hour % 168 < 120);
  const EURUSD = hours.map((hour) => ({ time: Date.UTC(2024, 0, 7, 22 + hour), close: 1.1 }));
  let bars = 0;
  const strategy = defineAgent(() => ({ onBar: () => void bars++ }));
  const { equity } = await backtest({ strategy, data: { EURUSD }, interval: "1d", check: false });
  // Days end at 22:00, when the week opens, so the last one is whole too.
  expect([equity.length - 1, bars]).toEqual([15, 15]);
});

test("a purchase waits for the sale that pays for it in another zone", async () => {
  let closes = 0;
  const strategy = defineAgent(() => ({
    onBars(agent) {
      if (++closes === 1 || closes === 4) agent.target(closes === 1 ? { T: 0.9 } : { N: 0.9 });
    },
  }));
  const prices = [10, 10, 10, 10, 10];
  const data = { N: days(prices, 0, " 00:00-05:00"), T: days(prices, 0, " 00:00+09:00") };
  const result = await backtest({ strategy, data, check: false, fee: 0, slippage: 0 });
  expect(fillsOf(result)).toEqual(["01-01 buy 900 at 10", "01-03 sell 900 at 10", "01-04 buy 900 at 10"]);
  expect(said(result, "postponed")).toMatch(/^1 purchase/);
});

test("FRED's names of rates are known, and one that names no pair is pointed out", async () => {
  const run = (name: string) =>
    scripted({ A: days([10, 10, 20]) }, [[buy(1)]], { currency: "EUR", rates: { [name]: days([2, 2, 2]) } });
  expect(profitOf(await run("DEXUSEU"))).toBe(5);
  await expect(run("euro")).rejects.toThrow("euro names no pair");
});
