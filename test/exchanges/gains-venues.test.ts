import { expect, test } from "vitest";
import { SimulatedJournal } from "../../src/testing/desk/simulated-journal.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";

const ETHER = "[{ symbol: ETHUSDT, base: ETH, quote: USDT, tick: 0.01, lot: 0.0001 }]";

function deskWith(fields: string, journal: SimulatedJournal): UnattendedDesk {
  const text = `{ version: 1, name: two, desks: [{ name: alpha }], agents: [{ name: a, file: ${AGENT_FILE}, desk: alpha, ${fields} }],
    venues: [{ name: X, exchange: binance, instruments: ${ETHER} }, { name: Y, exchange: okx, instruments: ${ETHER} }] }`;
  return new UnattendedDesk({ scenario: parseScenario(text, "two.yaml"), journal });
}

test("a desk agrees with its checkpoint after an agent has been given `venues`", () => {
  const journal = new SimulatedJournal(() => undefined, []);
  const before = deskWith("", journal).start();
  before
    .act(() => before.desk.memory.keepNow())
    .run(1)
    .crash();
  expect(deskWith("venues: [X, Y]", journal).run(5).start().desk.memory.isFaithful).toBe(true);
});
