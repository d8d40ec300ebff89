import { expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { sweep } from "../../src/api/lab.ts";
import { Workplace } from "../e2e/command-line.ts";
import { days } from "./markets.ts";

const place = new Workplace();
/** Holds `qty`, and sells short below 0. Prices only rise, so no long position has a losing day. */
const strategy = defineAgent<{ qty: number }>(({ market, parameters: { qty } }) => ({
  onBar(agent) {
    if (qty === 0 || agent.position(market) !== 0) return;
    agent.submit(market, { side: qty > 0 ? "buy" : "sell", qty: Math.abs(qty), orderType: "market" });
  },
}));
const RISING = Array.from({ length: 12 }, (_, at) => 100 + at);
const HOURS = RISING.map((close, at) => ({
  time: Date.UTC(2024, 0, 2, at),
  open: close,
  high: close,
  low: close,
  close,
  volume: 1e6,
}));
const common = { strategy, vary: { qty: [-2, 3, 1] }, fee: 0, slippage: 0, runs: place.file("runs") };

test.for(["grid", "random", "direct"] as const)(
  "within one day, a %s search ranks by return and says so",
  async (search) => {
    const { best, objective, findings } = await sweep({ ...common, data: { AAA: HOURS }, search });
    expect([best.parameters, objective]).toEqual([{ qty: 3 }, "totalReturn"]);
    expect(findings.find(({ check }) => check === "objective")?.sentence).toContain(
      "Sharpe ratio is undefined for 3 of 3",
    );
  },
);

test("the only variant that loses does not win for having a Sortino ratio", async () => {
  const { best } = await sweep({ ...common, data: { AAA: days(RISING) }, objective: "sortino" });
  expect(best.parameters).toEqual({ qty: 3 });
});

test("a variant that never trades leaves the objective in force", async () => {
  expect((await sweep({ ...common, vary: { qty: [0, 1] }, data: { AAA: days(RISING) } })).objective).toBe("sharpe");
});

test("a training window without a score goes by return", async () => {
  const walkForward = { trainDays: 4, testDays: 4 };
  const found = await sweep({
    ...common,
    vary: { qty: [1, 3] },
    data: { AAA: days(RISING) },
    objective: "sortino",
    walkForward,
  });
  expect(new Set(found.walkForward?.folds.map(({ parameters }) => parameters["qty"]))).toEqual(new Set([3]));
  expect(found.findings.map(({ sentence }) => sentence).join()).toContain("training windows the choice went by return");
});
