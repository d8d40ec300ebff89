import { expect, test } from "vitest";
import { defineAgent } from "../../agents/define-agent.ts";
import { barsOf, type Row } from "../../testing/scripted-backtest.ts";
import { type BacktestOptions, type BacktestRecord, runBacktest } from "../run-backtest.ts";

/** Instruments A and B. The agent of each trades its signed lots, one entry before each bar. */
function run(
  rows: readonly Row[][],
  lots: readonly number[][],
  options: Partial<BacktestOptions> = {},
): BacktestRecord {
  const agent = defineAgent(({ market, number }) => {
    const left = [...lots[number - 1]];
    return {
      onBar(self) {
        const next = left.shift() ?? 0;
        if (next !== 0)
          self.submit(market, { side: next > 0 ? "buy" : "sell", qtyLots: Math.abs(next), orderType: "market" });
      },
    };
  });
  const [bars, ...others] = rows.map((each, at) => ({ ...barsOf(each), symbol: "AB"[at] }));
  return runBacktest({ agent, bars, others, tick: "1", lot: "1", fee: 0, slippage: 0, cash: 1_000, ...options });
}

const fillsOf = ({ fills }: BacktestRecord): string[] =>
  fills.map(({ side, qty, instrument, price }) => `${side} ${qty} ${instrument} ${price}`);

test("instruments share the cash, and a gain later in the bar buys nothing at its opening", () => {
  const record = run(
    [
      [10, [10, 20, 10, 20], 20],
      [50, 50, 40],
    ],
    [[60], [100]],
    { leverage: 2 },
  );
  expect(fillsOf(record)).toEqual(["buy 60 A 10", "buy 28 B 50"]);
  expect(record.daily.equity.at(-1)).toBe(1_000 + 600 - 280);
  expect(record.openTrades.map(({ profit }) => profit)).toEqual([600, -280]);
});

test("a sale pays for a purchase at the same opening", () => {
  expect(
    fillsOf(
      run(
        [
          [10, 10, 10],
          [50, 50, 60],
        ],
        [
          [0, 120],
          [20, -20],
        ],
      ),
    ),
  ).toEqual(["buy 20 B 50", "sell 20 B 60", "buy 120 A 10"]);
});

test("losses that neither position would be liquidated for alone end the run together", () => {
  const falling = [100, [100, 100, 70, 70], 100];
  const record = run([falling, falling], [[20], [20]], { leverage: 5 });
  expect(record.counts).toMatchObject({ isLiquidated: true, bars: 4 });
  expect(record.openTrades).toEqual([]);
});

test("a note from one instrument's agent reaches the other's before the next opening", () => {
  const agent = defineAgent(({ market }) => ({
    onStart: (self) => self.listen(1),
    onBar: (self, { close }) => self.publish(1, [close]),
    onNote: (self, { values }) => void self.submit(market, { side: "buy", qtyLots: values[0], orderType: "market" }),
  }));
  expect(
    fillsOf(
      run(
        [
          [2, 3],
          [5, 7],
        ],
        [],
        { agent },
      ),
    ),
  ).toEqual(["buy 5 A 3", "buy 2 B 7"]);
});

test("shorter candles are gathered, and those that do not fit are refused", () => {
  expect(run([[1, 1]], [[], []], { others: [barsOf([1, 1], 60_000)] }).barMs).toBe(3_600_000);
  expect(() => run([[1, 1]], [[], []], { others: [barsOf([1, 1], 420_000)] })).toThrow(
    "a multiple of TEST's 7m, found 1h",
  );
});
