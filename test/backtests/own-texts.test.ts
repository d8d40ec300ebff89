import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { backtest, type BacktestCall } from "../../src/backtest/program/backtest.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { fileOf, START_MS } from "../data/files.ts";

const HOURS = Array.from({ length: 240 }, (_, hour) => {
  const price = 100 + (hour % 7);
  return { time: START_MS + hour * HOUR_MS, open: price, high: price, low: price, close: price, volume: 1e6 };
});

function at(hours: number): string {
  return new Date(START_MS + hours * HOUR_MS).toISOString();
}

type Sight = [closeHour: number, text: string, ageHours: number];

/** The texts that were new at each close, and the findings on own data. */
async function watch(options: Partial<BacktestCall>, count = 10): Promise<{ seen: Sight[]; said: string }> {
  const seen: Sight[] = [];
  const strategy = defineAgent(({ indicators }) => {
    const news = indicators.texts("headline");
    return {
      onBar(_, { closeMs }) {
        for (const { text, ageMs } of news.last(count, { within: "1h" }))
          seen.push([(closeMs - START_MS) / HOUR_MS, text, ageMs / HOUR_MS]);
      },
    };
  });
  const { findings } = await backtest({ strategy, data: { AUSDT: HOURS }, check: false, ...options });
  const own = findings.filter(({ check }) => check === "own data");
  return { seen, said: own.map(({ severity, sentence }) => `${severity}: ${sentence}`).join("\n") };
}

test("each text of an untidy file shows once, as it is written, from when it was known", async () => {
  const lines = [
    "\uFEFFtime,symbol,headline,score,known_at",
    `${at(9)},,007,1,`,
    `${at(2.5)},a/usdt,"Up, ""up""\r\n\r\n# and away 🚀",2,`,
    `${at(2.5)},,For all,3,`,
    `${at(2.5)},AUSDT,For all,4,${at(20)}`,
    `${at(4)},BUSDT,Not ours,5,`,
    `${at(1)},,Late,6,${at(11.75)}`,
    `${at(13)},,,7,`,
    `${at(14)},,${"x".repeat(3_999)}🚀,8,`,
    `${at(15)},,For all,9,`,
  ];
  const { seen, said } = await watch({ extraData: fileOf(lines.join("\r\n"), "news.csv") });
  expect(seen).toEqual([
    [3, 'Up, "up"\n\n# and away 🚀', 0.5],
    [3, "For all", 0.5],
    [9, "007", 0],
    [12, "Late", 0.25],
    [14, "x".repeat(3_999), 0],
    [15, "For all", 0],
  ]);
  expect(said).toContain("cut at 4,000 characters (1)");
  expect(said).toContain("the rows of BUSDT are not used");
  expect(said).toContain("note: Columns that were not used: score.");
});
