import { expect, test } from "vitest";

import type { NewOrder } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";

const TWAP: NewOrder = {
  side: "buy",
  qtyLots: 10,
  priceTicks: 99_900,
  algorithm: { kind: "twap", durationNs: 40 * NS_PER_SECOND, slices: 2 },
};

/** The last slice lasts from 22 to 42 s. */
function work(quotes: Parameters<typeof scripted>[0]): { heldLots: number; intents: number } {
  const ann = scripted({ 2: (agent, market) => void agent.submit(market, TWAP) });
  const world = deskWorld({ inside: { ann }, outside: { maker: scripted({ 1: quote(100_000), ...quotes }) } });
  world.kernel.run(60 * NS_PER_SECOND);
  const [{ path, record }] = world.desks;
  return { heldLots: path.risk.desk.exposure.held(1, 0), intents: record.intents[1] };
}

test("a last slice that misses its limit is tried again at once and then each quarter, and not at every round trip", () => {
  expect(work({})).toEqual({ heldLots: 0, intents: 1 + 2 + 3 });
});

test("it trades once the price is within its limit", () => {
  expect(work({ 30: quote(99_800) })).toEqual({ heldLots: 10, intents: 1 + 2 + 2 });
});
