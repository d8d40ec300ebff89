import { expect, test } from "vitest";
import { defineAgent } from "../../agents/define-agent.ts";
import { barsOf } from "../../testing/scripted-backtest.ts";
import { serviceFindings } from "./answers.ts";
import { openBacktest, runBacktest, runWithServices } from "../run-backtest.ts";

const agent = defineAgent<{ latencyNs: number }>(({ market, parameters }) => ({
  onBar: (self) => void self.ask("lots", "now", parameters),
  onAnswer: (self, { answer }) =>
    void self.submit(market, { side: "buy", qtyLots: Number(answer ?? 1), orderType: "market" }),
}));
const OPTIONS = { agent, bars: barsOf([10, 11, 12]), lot: "1", slippage: 0 };

test.each([
  [2e9, ["1@11", "2@12"]],
  [3_600e9, ["1@12"]],
])("an answer after %i ns trades %j, and a rerun needs no service", async (latencyNs, expected) => {
  let calls = 0;
  const options = { ...OPTIONS, parameters: { latencyNs } };
  const { record, answers } = await runWithServices(options, { lots: () => Promise.resolve(++calls) });
  expect(record.fills.map(({ qty, price }) => `${qty}@${price}`)).toEqual(expected);
  expect(runBacktest({ ...options, answers }).fills).toEqual(record.fills);
  const { nextMs, step, finish } = openBacktest({ ...options, answers });
  while (nextMs() < Infinity) step();
  expect(finish().fills).toEqual(record.fills);
  expect(() => runBacktest(options)).toThrow("a new question for lots");
});

test("the report names a service that is missing", async () => {
  const { answers } = await runWithServices(OPTIONS, {});
  expect(serviceFindings(answers)[0].sentence).toContain("2 failed, the first with: there is no service lots");
});

test("a request that JSON cannot hold is refused by the service's name", () => {
  const asking = defineAgent(() => ({ onBar: (self) => void self.ask("lots", 1n) }));
  expect(() => runBacktest({ ...OPTIONS, agent: asking })).toThrow("the request for lots: expected a JSON value");
});
