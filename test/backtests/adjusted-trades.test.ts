// What `agent.holding` and `agent.trades` show of a trade that lives through a roll or a split.
import { describe, expect, test } from "vitest";
import type { BacktestCall } from "../../src/api/lab.ts";
import type { ClosedTrade } from "../../src/desk/model/entries/saved-strategy.ts";
import type { Step } from "../../src/testing/scripted-backtest.ts";
import { buy, cents, days, scripted, sell, weekday } from "./markets.ts";

/** A point is worth 50. The roll is at the open of the day before the old contract's last. */
const ES = { margin: { initial: 12_000 }, rollDays: 1 };
const ACCOUNT = { cash: 100_000, instruments: { ES } };

const close: Step = (agent, market) => void agent.close(market, { tag: "out" });
const dayMs = (day: number): number => Date.parse(weekday(day));

/** @returns what the strategy held at each close, and the trades that it knew at the last */
async function play(
  data: BacktestCall["data"],
  script: readonly Step[][],
  options: Partial<BacktestCall> = {},
): Promise<{ holdings: unknown[]; trades: ClosedTrade[] }> {
  const holdings: unknown[] = [];
  let trades: ClosedTrade[] = [];
  const look: Step = (agent, market) => {
    holdings.push(agent.holding(market));
    trades = agent.trades(market).map((trade) => Object.assign(trade, { net: cents(trade.net) }));
  };
  const steps = Array.from({ length: 10 }, (_, day) => [look, ...(script.at(day) ?? [])]);
  await scripted(data, steps, options);
  return { holdings, trades };
}

describe.each([
  { side: "long", sign: 1, enter: buy, leave: sell },
  { side: "short", sign: -1, enter: sell, leave: buy },
])("a $side trade", ({ side, sign, enter, leave }) => {
  const entry = (qty: number): Step => enter(qty, { tag: "in" });
  const story = { side, entryMs: dayMs(1), exitReason: "out", tag: "in" };

  describe.each([50, -30])("through a roll with a gap of %i", (gap) => {
    const contracts = {
      ESH4: days([4800, 4800, [4810, 4830, 4780, 4815], 4820, 4820]),
      ESM4: days([4800, 4800, 4815, 4820, 4820, 4840, 4860].map((price) => price + gap)),
    };

    test("stays one trade, whose prices move by the gap and whose profit does not", async () => {
      const { holdings, trades } = await play(contracts, [[entry(2)], [], [], [], [], [close]], ACCOUNT);
      const bestPrice = sign > 0 ? 4830 : 4780;
      const held = { qty: 2 * sign, entryMs: dayMs(1), entries: 1, tag: "in" };
      expect(holdings.slice(2, 4)).toMatchObject([
        { ...held, entryPrice: 4800, bestPrice, barsHeld: 2 },
        { ...held, entryPrice: 4800 + gap, bestPrice: bestPrice + gap, barsHeld: 3 },
      ]);
      expect(trades).toMatchObject([{ ...story, exitMs: dayMs(6), net: sign * 2 * 60 * 50 }]);
    });

    test("keeps what it has realized before, and averages an addition with the moved entry", async () => {
      const script = [[entry(2)], [leave(1)], [], [enter(1)], [], [close]];
      const { holdings, trades } = await play(contracts, script, ACCOUNT);
      expect(holdings[4]).toMatchObject({ qty: 2 * sign, entryPrice: 4810 + gap, entries: 2 });
      // The three contracts gain 10, 60 and 40 points.
      expect(trades).toMatchObject([{ ...story, exitMs: dayMs(6), net: sign * 110 * 50 }]);
    });

    test("that has closed before it stays as it was, and the next begins at the new prices", async () => {
      const { trades } = await play(contracts, [[entry(1)], [close], [], [entry(1)], [], [close]], ACCOUNT);
      expect(trades).toMatchObject([
        { ...story, exitMs: dayMs(2), net: sign * 10 * 50 },
        { ...story, entryMs: dayMs(4), exitMs: dayMs(6), net: sign * 40 * 50 },
      ]);
    });
  });

  describe.each([4, 1.5, 0.5])("through a split of %d for 1", (split) => {
    const later = [123, 126, 132].map((price) => price / split);
    const AAA = days([120, 120, [123, 150, 90, 123], { close: later[0], split }, ...later]);

    test("stays one trade, with other shares at other prices and the same profit", async () => {
      const { holdings, trades } = await play({ AAA }, [[entry(20)], [], [], [], [], [close]]);
      expect(holdings[3]).toMatchObject({
        qty: 20 * split * sign,
        entryPrice: 120 / split,
        bestPrice: (sign > 0 ? 150 : 90) / split,
        entryMs: dayMs(1),
        barsHeld: 3,
        entries: 1,
        tag: "in",
      });
      expect(trades).toMatchObject([{ ...story, exitMs: dayMs(6), net: sign * 20 * 12 }]);
    });

    test("keeps what it has realized before, and averages an addition with the divided entry", async () => {
      const script = [[entry(20)], [leave(10)], [], [], [enter(10 * split)], [close]];
      const { holdings, trades } = await play({ AAA }, script);
      expect(holdings[5]).toMatchObject({ qty: 20 * split * sign, entryPrice: 123 / split, entries: 2 });
      // In the old shares, three times ten gain 3, 12 and 6.
      expect(trades).toMatchObject([{ ...story, exitMs: dayMs(6), net: sign * 210 }]);
    });
  });

  test("keeps only whole shares through a reverse split", async () => {
    const AAA = days([10, 10, 12, { close: 48, split: 0.25 }, 52]);
    const { holdings } = await play({ AAA }, [[entry(10)]]);
    expect(holdings[3]).toMatchObject({ qty: 2 * sign, entryPrice: 40, entryMs: dayMs(1) });
  });

  test("hands nothing on to the next if a reverse split leaves no whole share", async () => {
    const AAA = days([10, 10, 12, { close: 48, split: 0.25 }, 52, 52, 55]);
    const { holdings, trades } = await play({ AAA }, [[enter(3, { tag: "old" })], [], [], [entry(2)], [], [close]]);
    expect(holdings.slice(3, 5)).toMatchObject([
      { qty: 0, entries: 0 },
      { qty: 2 * sign, entryPrice: 52, entries: 1, barsHeld: 1 },
    ]);
    expect(trades.at(-1)).toMatchObject({ ...story, entryMs: dayMs(4), exitMs: dayMs(6), net: sign * 6 });
  });

  test("keeps its entry through a dividend, which counts towards its net", async () => {
    const AAA = days([100, 100, [100, 120, 80, 100], { close: 95, dividend: 5 }, 97, 97]);
    const { holdings, trades } = await play({ AAA }, [[entry(10)], [], [], [close]]);
    expect(holdings[3]).toMatchObject({ qty: 10 * sign, entryPrice: 100, bestPrice: sign > 0 ? 114 : 76 });
    expect(trades).toMatchObject([{ ...story, exitMs: dayMs(4), dividends: sign * 50, net: sign * 20 }]);
  });
});
