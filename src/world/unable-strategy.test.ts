import { expect, test } from "vitest";
import { defineAgent } from "../agents/define-agent.ts";
import { onBarsOf } from "../agents/strategy/declared-agent.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import { type ScenarioSections, scenarioOf, VENUE } from "../testing/scenario-text.ts";
import { World } from "./world.ts";

const SEALED = VENUE.replace(
  "fees:",
  "rules: { auctions: { batch: { window: 1s } }, commitReveal: { reveal: 300ms, collateral: 100, penalty: 25 } }, fees:",
);

function start(sections: ScenarioSections): World {
  const strategy = onBarsOf(
    defineAgent(() => ({ onBar: () => undefined })),
    { interval: "1m" },
  );
  const scenario = scenarioOf({
    agents: ["{ name: a, file: a.ts, desk: desk }"],
    desks: ["{ name: desk, cash: { USD: 1000 } }"],
    ...sections,
  });
  return new World(scenario, { journal: discardingJournal, factories: new Map([["a.ts", strategy]]) });
}

test.each([
  [
    { venues: [SEALED], population: [] },
    "a.ts could never place an order: XSIM takes orders in ACME only after a commit",
  ],
  [{ population: [] }, "a.ts could never get a bar: nobody else trades at XSIM"],
])("a strategy that could do nothing is refused: %#", (sections, message) => {
  expect(() => start(sections)).toThrow(message);
});

test("a strategy in a market with others starts", () => {
  expect(start({}).desks).toHaveLength(1);
});

test("exitSlippageBps is refused at an order book", () => {
  const venues = [VENUE.replace("fees:", "exitSlippageBps: 30, fees:")];
  expect(() => scenarioOf({ venues })).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ path: "venues[0].exitSlippageBps" })] }),
  );
});
