import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import { buy, cents, days, fillsOf, profitOf, said, scripted, sell, weekday } from "./markets.ts";

test("a split multiplies the position and divides its exits, and the trade stays one", async () => {
  const seen: unknown[] = [];
  const AAA = days([200, 200, { close: 50, split: 4 }, [50, 56, 50, 55]]);
  const result = await scripted({ AAA }, [
    [buy(10, { exits: { stopPrice: 180, profitPrice: 220 } })],
    [],
    [(agent, market) => void seen.push(agent.holding(market), agent.equity)],
  ]);
  expect(seen).toMatchObject([
    { qty: 40, entryPrice: 50, value: 2000, stopPrice: 45, stopQty: 40, profitPrice: 55 },
    10_000,
  ]);
  expect(fillsOf(result)).toEqual(["01-02 buy 10 at 200", "01-04 sell 40 at 55 takeProfit"]);
  expect(result.trades).toMatchObject([{ qty: 40, entryPrice: 50, profit: 200 }]);
  expect(result.benchmarkReturn).toBeCloseTo(0.1);
  expect(said(result, "splits")).toMatch(/^1 split .* AAA at 2024-01-03/);
});

test("resting orders and those of the evening before are split too", async () => {
  const seen: unknown[] = [];
  const AAA = days([200, 200, { close: 50, split: 4 }, [50, 50, 47, 48]]);
  const result = await scripted({ AAA }, [
    [{ side: "buy", qty: 5, price: 190 }],
    [buy(1)],
    [(agent) => void seen.push(...agent.orders)],
  ]);
  expect(seen).toMatchObject([{ qty: 20, price: 47.5 }]);
  expect(fillsOf(result)).toEqual(["01-03 buy 4 at 50", "01-04 buy 20 at 47.5"]);
});

test.each([buy, sell])("a reverse split pays what is less than a share in cash", async (order) => {
  const result = await scripted({ AAA: days([3, 3, { close: 9, split: 0.3333 }, 9]) }, [
    [order(100)],
    [order(2)],
    [(agent, market) => void agent.close(market)],
  ]);
  expect(result.fills.map(({ qty }) => cents(qty))).toEqual([100, 0.33, 33]);
  expect([profitOf(result), result.trades.length, result.openTrades.length]).toEqual([0, 1, 0]);
  expect(said(result, "adjusted orders")).toMatch(/^1 order was canceled/);
});

test("a dividend goes to who held before the ex-date, and does not fire a stop", async () => {
  const AAA = days([100, 100, { close: 95, dividend: 5 }, 95]);
  const long = await scripted({ AAA }, [[buy(10, { exits: { stopPrice: 97 } })]]);
  expect(long.openTrades).toMatchObject([{ dividends: 50, profit: 0 }]);
  const short = await scripted({ AAA }, [[sell(10)]]);
  expect(short.openTrades).toMatchObject([{ dividends: -50, profit: 0 }]);
  const late = await scripted({ AAA }, [[], [buy(10)]]);
  expect([long, short, late].map((result) => profitOf(result))).toEqual([0, 0, 0]);
});

test.each([0, 16, 17, 19])(
  "history, indicators and features are adjusted as far as is known, from bar %i on",
  async (from) => {
    const AAA = days([
      ...Array<number>(16).fill(200),
      { close: 50, split: 4 },
      { close: 45, dividend: 5 },
      45,
      45,
      45,
      45,
    ]);
    const gaps: number[] = [];
    const strategy = defineAgent(({ market, indicators }) => {
      const lines = [indicators.sma(4), indicators.ema(3), indicators.highest(2, { interval: "1w" })];
      return {
        onStart: (agent) => agent.desk?.declareFeature({ name: "mean", kind: "sma", everyNs: 86_400e9, length: 3 }),
        onBar(agent, { close }) {
          if (agent.isWarmingUp) return;
          const seen = [
            ...lines.map(({ value }) => value),
            lines[0].previous.value,
            (agent.desk?.feature(market, "mean") ?? NaN) / 100,
          ];
          gaps.push(
            ...[...seen, ...agent.history(market, 5).map((bar) => bar.close)].map((price) => cents(price - close)),
          );
        },
      };
    });
    await backtest({ strategy, data: { AAA }, from: weekday(from), check: false });
    expect(new Set(gaps)).toEqual(new Set([0]));
  },
);

test("a target that a session gaps over gets the opening, and one in a market that never closes its limit", async () => {
  const GAP = days([100, 100, 100, 100, 100, [120, 122, 118, 121]]);
  const script = [[buy(10, { exits: { profitPrice: 105 } })]];
  expect(profitOf(await scripted({ GAP }, script))).toBe(200);
  expect(profitOf(await scripted({ GAP }, script, { instruments: { GAP: { calendar: "always" } } }))).toBe(50);
});

test.each([
  [{ perShare: 0.005 }, [1.5, 0.5]],
  [{ perShare: 0.005, minimum: 1.8 }, [1.8, 0.2]],
  [{ perOrder: 5 }, [5, 0]],
])("the fees %j are those of the whole order, however it fills", async (fees, expected) => {
  const result = await scripted({ AAA: days([10, { close: 10, volume: 3000 }, 10]) }, [[buy(400)]], {
    instruments: { "*": { fees } },
  });
  expect(result.fills.map(({ fee }) => fee)).toEqual(expected);
  expect(said(result, "volume")).toMatch(/^1 order was limited .*AAA at 2024-01-02.*--volume-share/);
});

test("fixed fees are paid from the cash too, and whole shares that cut an order are named", async () => {
  const instruments = { AAA: { kind: "share", fees: { perOrder: 150 } } } as const;
  const result = await scripted({ AAA: days([100, 100, 100]) }, [[buy(100)], [sell(1.5)]], { instruments });
  expect(fillsOf(result)).toEqual(["01-02 buy 98 at 100", "01-03 sell 1 at 100"]);
  expect(said(result, "orders")).toContain("in AAA at 2024-01-02");
  expect(said(result, "lots")).toMatch(/^1 order was made more than 5% smaller .*--lot/);
});

test("a symbol is seen and traded only while it is in the universe, and sold when it leaves", async () => {
  const seen: string[] = [];
  const strategy = defineAgent(() => ({
    onBars(agent, bars) {
      seen.push(bars.map(({ market }) => market.symbol).join(""));
      agent.target(Object.fromEntries(bars.map(({ market }) => [market.symbol, 0.4])), { tolerance: 0.2 });
    },
  }));
  const data = { A: days([10, 10, 10, 10, 10, 10]), B: days([1, 20, 20, 22, 25, 99]) };
  const result = await backtest({
    strategy,
    data,
    instruments: { B: { inUniverse: ["2024-01-02..2024-01-04"] } },
    check: false,
    fee: 0,
    slippage: 0,
  });
  expect(seen).toEqual(["A", "AB", "AB", "AB", "A", "A"]);
  expect(fillsOf(result).slice(1)).toEqual(["01-03 buy 200 at 20", "01-05 sell 200 at 25 universe"]);
  expect(result.benchmarkReturn).toBeCloseTo(0.05);
  expect(result.weights?.rows[2]).toEqual([0.4, 0.4]);
});

test("a holding whose data ends or pauses is named, but not one that only the period cuts off", async () => {
  const [LIVE, DEAD] = [days(Array<number>(20).fill(10)), days([10, 10, 8])];
  const HALTED = [...DEAD, ...days([4, 4], 18)];
  const result = await scripted({ LIVE, DEAD, HALTED }, [[buy(1)]]);
  expect(said(result, "universe")).toMatch(/^1 position was closed .* in DEAD at 2024-01-04|\(in DEAD at 2024-01-04/);
  expect(said(result, "stale prices")).toContain("HALTED");
  expect((await scripted({ LIVE, HALTED }, [[buy(1)]], { to: weekday(8) })).trades).toEqual([]);
});

test("the benchmark can be a symbol of the data, or one that is not traded", async () => {
  const data = { A: days([10, 11]), B: days([10, 13]) };
  const named = await scripted(data, [], { benchmark: "B" });
  const apart = await scripted(data, [], { benchmark: { SPY: days([10, { close: 7, split: 2 }]) } });
  expect(
    [named, apart].map((each) => [each.benchmark, cents(each.benchmarkReturn ?? NaN), each.instruments.length]),
  ).toEqual([
    ["B", 0.3, 2],
    ["SPY", 0.4, 2],
  ]);
  await expect(scripted(data, [], { benchmark: "SPY" })).rejects.toThrow("expected a file or one of A, B, found SPY");
});

test("an entry whose stop has the wrong sign is denied, and the next one trades", async () => {
  const result = await scripted(
    { A: days([100, 100, 100]) },
    [110, 90].map((stopPrice) => [buy(1, { exits: { stopPrice } })]),
  );
  expect([fillsOf(result), said(result, "exits")]).toEqual([
    ["01-03 buy 1 at 100"],
    expect.stringContaining("was denied"),
  ]);
});
