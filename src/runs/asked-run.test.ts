import { afterAll, describe, expect, test } from "vitest";

import { defineAgent } from "../agents/define-agent.ts";
import type { Answer } from "../agents/port.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";
import { VirtualDriver } from "../kernel/virtual-driver.ts";
import { structuredRecords } from "../model/structured.ts";
import { RecordKind } from "../model/record.ts";
import { systemClock } from "../kernel/system-clock.ts";
import { RunsFolder, replay } from "../testing/recorded-run.ts";
import { scenarioOf } from "../testing/scenario-text.ts";
import { readOutline } from "./replay-run.ts";

const folder = new RunsFolder();
afterAll(() => folder[Symbol.dispose]());

const received: Answer[] = [];
const asker = defineAgent(() => ({
  onStart: (agent) => void agent.setTimer(1),
  onTimer: (agent) => {
    agent.ask("model", { prompt: "buy or sell?" }, { latencyNs: 3 * NS_PER_MILLISECOND });
    agent.ask("nobody", null, { latencyNs: 0 });
  },
  onAnswer: (_, answer) => void received.push(answer),
}));

describe.each([
  ["by itself", scenarioOf({ agents: ["{ file: asker, name: asker }"], population: [], duration: "10s" })],
  [
    "on a desk",
    scenarioOf({
      agents: ["{ file: asker, name: asker, desk: alpha }"],
      population: [],
      duration: "10s",
      desks: ["{ name: alpha, reports: USD }"],
    }),
  ],
])("an agent %s that asks services outside of the run", (_, scenario) => {
  test("gets answers and errors, which the journal holds, and its replay calls no service", async () => {
    received.length = 0;
    let calls = 0;
    const services = {
      model: async (request: unknown) => ({ text: `asked ${JSON.stringify(request)}`, calls: ++calls, cost: 5n }),
    };
    const { directory } = await folder.record(scenario, { factories: { asker }, services });
    const answers = [
      { question: 2, error: "there is no service nobody; there are model" },
      { question: 1, answer: { text: 'asked {"prompt":"buy or sell?"}', calls: 1, cost: 5n } },
    ];
    expect(received).toEqual(answers);
    expect(readOutline(directory.journal).inputs).toHaveLength(2);

    received.length = 0;
    const { proof } = await replay(directory.journal, { factories: { asker } });
    expect([proof, calls]).toEqual(["equal", 1]);
    expect(received).toEqual(answers);
  });
});

test("a program hands an agent any value while the run goes on, and the journal holds it", async () => {
  const inputs: unknown[] = [];
  const reader = defineAgent(() => ({ onInput: (agent, input) => void inputs.push([agent.nowNs, input]) }));
  const scenario = scenarioOf({ agents: ["{ file: reader, name: reader }"], population: [], duration: "10s" });
  const news = { headline: "ACME doubles its dividend", fillId: 2n ** 63n };
  const { directory } = await folder.record(scenario, {
    factories: { reader },
    createDriver: ({ kernel }) => {
      const driver = new VirtualDriver(kernel, { clock: systemClock });
      driver.hand(kernel.find("reader-1"), structuredRecords(RecordKind.structured, news));
      return driver;
    },
  });
  expect(inputs).toEqual([[expect.any(Number), news]]);
  await replay(directory.journal, { factories: { reader } });
  expect(inputs[1]).toEqual(inputs[0]);
});

describe("a run with a service that misbehaves still replays", () => {
  const scenario = scenarioOf({ agents: ["{ file: asker, name: asker }"], population: [], duration: "1s" });
  const nested = (levels: number): unknown => (levels === 0 ? 1n : [nested(levels - 1)]);

  test.each([
    ["the key that encodes bigints", { $bigint: "x" }, { error: expect.stringContaining("$bigint") as unknown }],
    ["the deepest nesting allowed", nested(59), { answer: nested(59) }],
    ["deeper nesting", nested(63), { error: expect.stringContaining("more than 60 levels") as unknown }],
  ])("an answer with %s", async (_, value, expected) => {
    const { directory } = await folder.record(scenario, { factories: { asker }, services: { model: () => value } });
    expect((await replay(directory.journal, { factories: { asker } })).proof).toBe("equal");
    expect(received.at(-1)).toEqual({ question: 1, ...expected });
  });
});
