import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { DeskMetrics } from "../../src/live/metrics/desk-metrics.ts";
import { deskCharges } from "../../src/results/performance/sources/desk-details.ts";
import { modelLines } from "../../src/results/report/decision-rows.ts";
import { type DeskSummary, summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { continueSummary, type SessionSummary } from "../../src/results/summary/session-results.ts";
import { CandleDesk } from "../../src/testing/desk/candle-desk.ts";
import { advised, factsOf, MODEL, reply, RISK } from "./advised.ts";

/** After one bar, at which `good` has answered within its bounds, and `bad` has not. */
function deskAfterBar(advice: object): { summary: DeskSummary; metrics: DeskMetrics | undefined } {
  const create = defineAgent(() => ({
    onBar(agent) {
      agent.ask("good", { share: 1 });
      agent.ask("bad", { share: 2 });
    },
    onAnswer() {},
  }));
  let metrics: DeskMetrics | undefined;
  const rig = new CandleDesk(
    advised(create, { good: RISK, bad: RISK }),
    { closes: { A: Array<number>(9).fill(50) }, past: 4 },
    {
      group: `strategy: mine, advice: ${JSON.stringify(advice)}`,
      serve: (request) => reply(factsOf(request)),
      onDesk: (desk) => void (metrics = new DeskMetrics([desk], () => 0)),
    },
  );
  const { desk } = rig.start().runTo(1.9);
  return { summary: summarizeDesk(desk), metrics };
}

test("the status adds up each adviser and model over restarts", () => {
  const starts = [{}, { model: MODEL }, { model: MODEL }].map((advice) => deskAfterBar(advice).summary);
  expect(modelLines(starts.reduce((earlier, now) => continueSummary(earlier as SessionSummary, now)))).toEqual([
    "adviser good: no model; 1 got otherwise",
    "adviser bad: no model; 1 got otherwise",
    "adviser good: script; 2 answered, 0 got otherwise; 0.0024 USD",
    "adviser bad: script; 0 answered, 2 got otherwise; 0.0024 USD",
  ]);
});

test("the cost is charged in the desk's currency", () => {
  const { summary } = deskAfterBar({ model: MODEL, budget: { usdRate: 150 } });
  expect(deskCharges(summary)).toMatchObject([{ kind: "model", amount: 0.36 }]);
});

test("an answer out of bounds shows in the metrics", async () => {
  const text = await deskAfterBar({ model: MODEL }).metrics?.text();
  expect(text).toContain('adviser="bad",outcome="otherwise"} 1');
  expect(text).toContain('adviser="good",outcome="otherwise"} 0');
});
