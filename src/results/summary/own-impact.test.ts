import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { AgentFactory } from "../../agents/port.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { RunsFolder } from "../../testing/recorded-run.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { makerResultOf } from "../performance/maker/maker-result.ts";

/** Nothing but the agent moves this twin's value. */
const TWIN = readFileSync(new URL("../../../scenarios/markets/twin.yaml", import.meta.url), "utf8")
  .replace("duration: 4h", "duration: 5m")
  .replace(/dayScales: .*/, 'dayScales: "0"')
  .replaceAll(/Bps: \d/g, "Bps: 0");
const PRICE = 76_305.4;
const SEATS = {
  alone: "agents: [{ name: a, file: a.ts, account: { cash: 1000000000, inventoryCredit: 100000 } }]",
  "on a desk": `agents: [{ name: a, file: a.ts, desk: own }]
desks: [{ name: own, cash: { USDT: 1000000000 }, credit: { BTC: 100000 } }]`,
};

async function fly(seat: keyof typeof SEATS, side: "buy" | "sell", lotsAt: (second: number) => number) {
  const factory: AgentFactory = ({ market }) => ({
    onStart: (agent) => agent.subscribe(market, { mode: "snapshots", intervalNs: 1e9 }),
    onQuote(agent) {
      const qtyLots = lotsAt(Math.floor(agent.nowNs / 1e9));
      if (qtyLots > 0) agent.submit(market, { side, qtyLots, orderType: "market" });
    },
  });
  using folder = new RunsFolder();
  const scenario = parseScenario(TWIN + SEATS[seat], "twin.yaml");
  const { summary, results } = await folder.record(scenario, { factories: { "a.ts": factory } });
  const { record } = results ?? expect.unreachable();
  const profit = Number([...summary.groups, ...summary.desks][0].profit);
  const atUntouchedPrice = (side === "buy" ? 1 : -1) * sum(record.fills.map(({ qty, price }) => qty * (PRICE - price)));
  return { summary, record, profit, atUntouchedPrice };
}

test.each([
  ["alone", "buy"],
  ["alone", "sell"],
  ["on a desk", "buy"],
  ["on a desk", "sell"],
] as const)("%s, to %s blindly loses what the impact cost, in every view of the result", async (seat, side) => {
  const { summary, record, profit, atUntouchedPrice } = await fly(seat, side, (second) => (second < 280 ? 10_000 : 0));
  expect(profit).toBeLessThan(0);
  expect(Math.abs(profit / atUntouchedPrice - 1)).toBeLessThan(0.2);
  expect(Number(record.curve.equity.at(-1)) - record.startingCash).toBeCloseTo(profit, 2);
  expect(sum(record.openTrades.map((trade) => trade.profit))).toBeCloseTo(profit, 2);
  const maker = makerResultOf(record.maker ?? expect.unreachable());
  expect(maker.spread + maker.inventory + maker.rebates + maker.fees).toBeCloseTo(profit, 2);
  expect(maker.unexplained).toBe(0);
  for (const { agents, strategies, books } of summary.desks)
    expect([agents[0].profit, strategies[0].profit, books[0].unrealized].map(Number)).toEqual([profit, profit, profit]);
  expect(record.findings?.find(({ check }) => check === "impact")?.sentence).toContain("USDT higher");
});

test("a sweep just before the end does not mark the position up", async () => {
  const { profit, atUntouchedPrice } = await fly("alone", "buy", (second) => (second === 299 ? 200_000 : 0));
  expect(Math.abs(profit / atUntouchedPrice - 1)).toBeLessThan(0.2);
});
