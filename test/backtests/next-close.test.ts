import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest, type BacktestCall, type BacktestResult, type BarRow } from "../../src/api/lab.ts";
import { RecordDays } from "../../src/results/performance/record-days.ts";
import type { TrackRecord } from "../../src/results/performance/track-record.ts";
import type { Step } from "../../src/testing/scripted-backtest.ts";
import { Workplace } from "../e2e/command-line.ts";
import { buy, cents, days, fillsOf, profitOf, said, scripted, sell, weekday } from "./markets.ts";

const place = new Workplace();
const at = "close";
const WIDE = [90, 150, 50, 100];
const closeAll: Step = (agent, market) => void agent.close(market, { at });
const gainsOf = ({ equity }: BacktestResult): number[] => equity.map((point) => cents(point.equity - equity[0].equity));

/** Takes `weights[n]` at close n, for the close after it. */
function rotating(data: BacktestCall["data"], weights: Record<string, number>[]): Promise<BacktestResult> {
  const strategy = defineAgent(() => {
    let close = 0;
    return { onBars: (agent) => void (close < weights.length && agent.target(weights[close++], { at })) };
  });
  return backtest({ strategy, bars: {}, data, cash: 10_000, fee: 0, slippage: 0, check: false });
}

/** Two hours a day, which end long before the day does. */
function hours(closes: readonly number[]): BarRow[] {
  return closes.flatMap((close, day) => [...days([close - 5], day, "T14:00Z"), ...days([close], day, "T15:00Z")]);
}

test.each([
  [buy, ["01-02 buy 10 at 101", "01-04 sell 10 at 118.8"], [0, 0, -11.01, 88.99, 175.8]],
  [sell, ["01-02 sell 10 at 99", "01-04 buy 10 at 121.2"], [0, 0, -10.99, -110.99, -224.2]],
])("fee and slippage count in the equity of that close: %#", async (enter, fills, gains) => {
  const data = { ACME: days([80, WIDE, 110, [111, 125, 105, 120]]) };
  const result = await scripted(data, [[enter(10, { at })], [], [closeAll]], { fee: 0.001, slippage: 0.01 });
  expect([fillsOf(result), gainsOf(result)]).toEqual([fills, gains]);
});

test("the equity before an order at the close is no peak", async () => {
  const data = { ACME: days([100, 100, 200, 200]) };
  const result = await scripted(data, [[buy(10, { at })], [closeAll]], { cash: 10_000, fee: 0.01 });
  expect(gainsOf(result)).toEqual([0, 0, -10, 970, 970]);
  expect(result.performance.maxDrawdown).toBeCloseTo(-10 / 10_000, 9);
});

test.each([
  [buy, [2, 4, -3]],
  [sell, [-2, 3, -4]],
])("the bar of the entry reaches no exit, and is no run-up or drawdown: %#", async (enter, percents) => {
  const exits = { stopLoss: "10%", takeProfit: "10%", trail: "10%" };
  const data = { ACME: days([100, WIDE, [100, 104, 97, 102], WIDE]) };
  const { trades } = await scripted(data, [[enter(10, { exits, at })], [closeAll]]);
  const shares = trades.map((trade) => [trade.return, trade.runUp, trade.drawdown]);
  expect(shares.flat().map((share = NaN) => cents(100 * share))).toEqual(percents);
});

test("Friday's close is on Friday", async () => {
  const data = { ACME: days([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]) };
  const script = [[], [], [], [buy(1, { at })], [], [], [], [], [closeAll]];
  const { fills, trades } = await scripted(data, script);
  expect(fills.map(({ tradingDay, price }) => [tradingDay, price])).toEqual([
    ["2024-01-05", 5],
    ["2024-01-12", 10],
  ]);
  expect(trades).toMatchObject([{ entryDay: "2024-01-05", exitDay: "2024-01-12" }]);
});

test("a weekly row's fill has the day of the equity that shows it", async () => {
  const rows = [0, 1, 2, 3].flatMap((week) => days([100 + week], 5 * week));
  const result = await scripted({ ACME: rows }, [[buy(1, { at })]], { fee: 0.01 });
  const { tradingDay } = result.equity[gainsOf(result).indexOf(-1.01)];
  expect(result.fills).toMatchObject([{ price: 101, tradingDay }]);
});

test("the close of a week of single trades is on its Friday", () => {
  const record = { calendar: { periodsPerYear: 252 }, daily: { timeMs: [] } } as unknown as TrackRecord;
  const fill = { instrument: "ACME", timeMs: Date.parse("2024-01-15") - 1 };
  expect(new RecordDays(record).ofFill(fill)).toBe("2024-01-12");
});

test.each([
  ["1d", 101, 1],
  ["1w", 109, 9],
])("a bar of %s that is gathered from hours trades at its last one", async (interval, price, day) => {
  const data = { ACME: hours(Array.from({ length: 12 }, (_, each) => 100 + each)) };
  const result = await scripted(data, [[buy(10, { at })]], { bars: { interval }, fee: 0.01 });
  expect(result.fills).toMatchObject([{ price, timeMs: Date.parse(`${weekday(day)}T16:00Z`) - 1 }]);
  const point = result.equity.findIndex(({ tradingDay }) => tradingDay === weekday(day));
  expect(gainsOf(result)[point]).toBe(cents(-0.1 * price));
});

test("it shares the row's volume, and the rest trades from the next opening", async () => {
  const data = { ACME: days([100, { close: 101, volume: 100 }, [102, 104, 102, 104]]) };
  expect(fillsOf(await scripted(data, [[buy(4), buy(10, { at })]]))).toEqual([
    "01-02 buy 4 at 101",
    "01-02 buy 6 at 101",
    "01-03 buy 4 at 102",
  ]);
});

test("nothing fills in a row without a trade", async () => {
  const data = { ACME: days([100, { close: 101, volume: 0 }, [102, 104, 102, 104]]) };
  expect(fillsOf(await scripted(data, [[buy(10, { at })]]))).toEqual(["01-03 buy 10 at 102"]);
});

test("a split changes a waiting order and its stop", async () => {
  const data = { ACME: days([100, { close: 50, split: 2 }, [50, 50, 40, 40]]) };
  const result = await scripted(data, [[buy(10, { exits: { stopPrice: 90 }, at })]]);
  expect(fillsOf(result)).toEqual(["01-02 buy 20 at 50", "01-03 sell 20 at 45 stop"]);
});

test("a dividend goes to who held at the close before its day", async () => {
  const data = { ACME: days([100, 100, { close: 98, dividend: 2 }, 98]) };
  expect(profitOf(await scripted(data, [[buy(10, { at })], [closeAll]]))).toBe(0);
  expect((await scripted(data, [[buy(10, { at })], [closeAll]])).trades[0].dividends).toBe(20);
  expect(profitOf(await scripted(data, [[], [buy(10, { at })]]))).toBe(0);
});

test("the last close trades, and an order that is decided there does not", async () => {
  const result = await scripted({ ACME: days([100, 101]) }, [[buy(1, { at })], [closeAll]]);
  expect(fillsOf(result)).toEqual(["01-02 buy 1 at 101"]);
});

test("purchases are cut in proportion when prices have risen", async () => {
  const result = await rotating({ A: days([100, 125, 125]), B: days([50, 62.5, 62.5]) }, [{ A: 0.5, B: 0.5 }]);
  expect(fillsOf(result)).toEqual(["01-02 buy 40 at 125", "01-02 buy 80 at 62.5"]);
  expect(result.weights?.rows[1]).toEqual([0.5, 0.5]);
});

test("a target turns a position around at one close", async () => {
  const result = await rotating({ A: days([100, 100, 100, 90]), B: days([50, 50, 50, 50]) }, [{ A: 1 }, { A: -1 }]);
  expect(fillsOf(result)).toEqual(["01-02 buy 100 at 100", "01-03 sell 100 at 100", "01-03 sell 100 at 100"]);
  expect(profitOf(result)).toBe(1000);
});

test("one agent's sale pays for the purchase of another that comes before it", async () => {
  const only =
    (symbol: string, step: Step): Step =>
    (agent, market) => {
      if (market.symbol !== symbol) return;
      if (typeof step === "function") step(agent, market);
      else agent.submit(market, step);
    };
  const script = [[only("B", buy(100))], [only("A", buy(100, { at })), only("B", closeAll)]];
  const result = await scripted({ A: days([99, 99, 99]), B: days([100, 100, 100]) }, script, { cash: 10_000 });
  expect(fillsOf(result)).toEqual(["01-02 buy 100 at 100", "01-03 sell 100 at 100", "01-03 buy 100 at 99"]);
});

test("it never trades at a price from before its decision", async () => {
  // The day of EAST ends at 20:00 UTC, when WEST has stopped trading but has yet to close its bar.
  const instruments = { EAST: { timeZone: "Asia/Dubai" }, WEST: { timeZone: "America/New_York" } };
  const strategy = defineAgent(() => {
    let closes = 0;
    return { onBars: (agent) => void (++closes === 3 && agent.buy("WEST", { qty: 1, at })) };
  });
  const data = { EAST: hours([50, 50, 50, 50]), WEST: hours([100, 101, 102, 103]) };
  const result = await backtest({ strategy, bars: { interval: "1d" }, data, instruments, check: false });
  expect(fillsOf(result)).toEqual(["01-03 buy 1 at 102"]);
});

test("an order in a market whose data has ended does not wait for ever", async () => {
  const waiting: number[] = [];
  const step: Step = (agent) => void waiting.push(agent.orders.length);
  const strategy = defineAgent(({ markets }) => ({
    onBars(agent, bars) {
      step(agent, markets[0]);
      if (waiting.length === 2) agent.buy(bars[1].market, { qty: 1, at });
    },
  }));
  const data = { A: days([1, 1, 1, 1]), B: days([2, 2]) };
  const { fills } = await backtest({ strategy, bars: {}, data, check: false });
  expect([fills, waiting]).toEqual([[], [0, 0, 0, 0]]);
});

test("with a delay it trades one close later", async () => {
  const result = await scripted({ ACME: days([100, 101, 102, 103]) }, [[buy(1, { at })]], { delay: 1 });
  expect(fillsOf(result)).toEqual(["01-03 buy 1 at 102"]);
});

test("a strategy that reads the close at which it trades looks ahead", async () => {
  const data = place.file("ACME.csv");
  const rows = Array.from({ length: 30 }, (_, day) => `${weekday(day)},100,110,90,${100 + (day % 3)},1e6`);
  writeFileSync(data, ["date,open,high,low,close,volume", ...rows].join("\n"));
  const code = `import { readFileSync } from "node:fs";
export const bars = {};
export default ({ market }) => {
  const closes = readFileSync(${JSON.stringify(data)}, "utf8").split("\\n").slice(1).map((row) => row.split(",")[4]);
  let day = 0;
  return { onBar: (agent, { close }) => void (closes[++day] > close && agent.buy(market, { qty: 1, at: "close" })) };
};`;
  const strategy = place.file(place.write("peek.mjs", code));
  expect(said(await backtest({ strategy, data }), "look-ahead")).toContain("looks ahead");
});
