import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";

const FOLDER = `${import.meta.dirname}/portfolios`;

const every = (count: number, weightsOf: (best: string[]) => Record<string, number>) =>
  defineAgent(() => {
    let bar = 0;
    return {
      onBars(agent, bars) {
        if (bar++ % count !== 0) return;
        const pasts = bars.map(({ market }) => agent.history(market, 11)).filter(({ length }) => length === 11);
        pasts.sort((a, b) => b[10].close / b[0].close - a[10].close / a[0].close);
        agent.target(weightsOf(pasts.map(([{ market }]) => market.symbol)));
      },
    };
  });

describe("portfolios that vectorbt and bt have computed", () => {
  test.each([
    ["weights", 0.001, every(10, () => ({ AAA: 0.5, BBB: 0.3, CCC: 0.19 }))],
    ["rotation", 0.001, every(10, (best) => Object.fromEntries(best.slice(0, 2).map((symbol) => [symbol, 0.49])))],
    ["actions", 0, every(Infinity, () => ({ AAA: 0.4, BBB: 0.4 }))],
  ])("%s has each day's equity to the cent", async (name, fee, strategy) => {
    const { equity } = await backtest({
      strategy,
      data: `${FOLDER}/${name}/data`,
      cash: 100_000,
      fee,
      slippage: 0,
      check: false,
    });
    const rows = readFileSync(`${FOLDER}/${name}/equity.csv`, "utf8").trim().split("\n").slice(1);
    expect(equity.slice(1).map((day) => day.equity)).toEqual(
      rows.map((row): unknown => expect.closeTo(Number(row.split(",")[1]), 2)),
    );
  });
});
