import { expect, test } from "vitest";

import { CLIENT_SERVICE } from "../../src/agents/ai/client-loop.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { systemClock } from "../../src/kernel/system-clock.ts";
import { RecordKind } from "../../src/model/record.ts";
import { structuredRecords } from "../../src/model/structured.ts";
import { fly } from "../../src/runs/flight.ts";
import { withClient } from "../../src/live/mcp/client-seat.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";
import type { Call } from "./trader-flight.ts";
import { BUY, SELL, traderScenario } from "./trader-flight.ts";

const buy: Call = ["place_market_order", BUY];
const read: Call = ["get_current_price", { symbol: "ACME" }];

/** The rule or status of a client's calls, which are keyed by second. The price rises by 0.5% at second 15. */
async function verdictsOf(script: Readonly<Record<number, Call>>) {
  const scenario = withClient(parseScenario(traderScenario({ limits: { moveMax: "0.2%" } }), "ai.yaml"), { arm: true });
  const agents = { maker: scripted({ 1: quote(100_000), 15: quote(100_500) }), colleague: scripted({}) };
  const world = new World(scenario, { journal: discardingJournal, factories: new Map(Object.entries(agents)) });
  const verdicts: unknown[] = [];
  world.desks[0].decisions.listeners.add((event) => {
    if (event.kind === "call") verdicts.push(event.result["rule"] ?? event.result["status"] ?? "read");
  });
  let to = -1;
  world.kernel.questions.onAsked = ({ actor, service }) => {
    if (service === CLIENT_SERVICE) to = actor;
  };
  await fly(world, { clock: systemClock, untilNs: NS_PER_SECOND });
  const inputs = Object.entries(script).map(([second, [name, input]], index) => ({
    timeNs: Number(second) * NS_PER_SECOND,
    to,
    records: structuredRecords(RecordKind.answer, { question: index + 1, answer: { name, input } }),
  }));
  await fly(world, { clock: systemClock, inputs });
  return verdicts;
}

test("a client's identical order is a duplicate until the trader's timeout has passed", async () => {
  expect(await verdictsOf({ 2: buy, 9: buy, 11: buy })).toEqual(["accepted", "duplicateOrder", "accepted"]);
});

test("a client's entry is compared with the price that it read last", async () => {
  expect(await verdictsOf({ 2: read, 16: buy, 17: read, 18: buy })).toEqual([
    "read",
    "marketMoved",
    "read",
    "accepted",
  ]);
});

test("a client may repeat a reduction once the first has ended", async () => {
  const half = { ...SELL, base_quantity: "5" };
  const sell: Call = ["place_market_order", half];
  const rest: Call = ["place_limit_order", { ...half, limit_price: "1003", time_in_force: "GTC" }];
  expect(await verdictsOf({ 2: buy, 3: rest, 4: rest, 5: sell, 6: sell, 7: sell })).toEqual([
    "accepted",
    "accepted",
    "duplicateOrder",
    "accepted",
    "accepted",
    "noPosition",
  ]);
});

test("a client is not promised a wake-up", async () => {
  expect(await verdictsOf({ 2: ["set_wake", { after_s: 5 }] })).toEqual(["noted"]);
});
