import { expect, test } from "vitest";
import { DAY_MS } from "../../core/bar-interval.ts";
import { tablePanel } from "../../results/report/results/panel-page.ts";
import { luckTables } from "./backtest-luck.ts";
import { type Achieved, type LuckOutcome, testLuck } from "./luck.ts";

const REAL = { score: 1, totalReturn: 0.5 };
const scored = (score: number | null, totalReturn = 0): Achieved => ({ score, totalReturn });

async function drawn(outcomes: LuckOutcome[], real: Achieved = REAL): Promise<string> {
  const luck = await testLuck({
    subject: "strategy",
    scoreName: "Sharpe ratio",
    real,
    comparesReturns: true,
    period: { startMs: 0, endMs: 100 * DAY_MS },
    barMs: DAY_MS,
    histories: outcomes.length,
    seed: 1,
    runAll: () => Promise.resolve(outcomes),
  });
  return String(tablePanel(luckTables(luck)[0]).html);
}

test("each history is drawn or counted, and a tie or as high a return does as well", async () => {
  const html = await drawn([
    scored(-2),
    scored(0.9),
    scored(0.6),
    scored(0.7, 0.6),
    scored(1),
    scored(2),
    scored(null),
    { failure: "no" },
  ]);
  expect(
    Array.from(html.matchAll(/class="bar (\w+)".*?<title>(.*?)</g), ([, tone, title]) => `${tone} ${title}`),
  ).toEqual([
    "market 1 from -2.00 to -1.50",
    "market 2 from 0.50 to 1.00",
    "loss 1 from 0.50 to 1.00",
    "loss 1 from 1.00 to 1.50",
    "loss 1 from 2.00 to 2.50",
  ]);
  expect(html).toMatch(
    /real history: 1\.00.* 3 did worse.* 3 did as well.*1 failed.*1 had no Sharpe ratio, of which 0/,
  );
});

test("equal figures, and a real history without one, still give a drawing", async () => {
  for (const real of [scored(0, 1), scored(null)]) {
    const html = await drawn([scored(0), scored(0)], real);
    expect(html).toContain("<title>2 from 0.00 to 0.13<");
    expect(html).not.toMatch(/NaN|Infinity/);
    expect(html.includes('class="own real"')).toBe(real.score !== null);
  }
});

test("histories without any figure leave only the table", async () => {
  expect(await drawn([scored(null)])).toMatch(/^<div class="scrolls"><table>/);
});
